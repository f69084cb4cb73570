// An overlay adds this file to package internal/runtime/maps.
//
// The order of a map with more than eight entries follows the hashes of its keys. Addresses differ between
// processes, so a loop over pointers or channels takes its order from package sim instead.

package maps

import (
	"internal/abi"
	"unsafe"
)

// RwKeyOrder, if set, orders the keys that are addresses.
var RwKeyOrder interface {
	// Record is called for each assignment to a map.
	Record(key unsafe.Pointer)
	Sort(keys []unsafe.Pointer)
}

// rwSorted is the dirIdx of an iterator whose group.data points to the slice of its remaining keys.
const rwSorted = -2

// rwIsCollecting is set while rwSort iterates, so that Next takes the usual order.
var rwIsCollecting bool

// rwNext advances an iterator over addresses, and returns false for any other.
func (it *Iter) rwNext() bool {
	if it.dirIdx != rwSorted {
		if !it.rwStartsOnAddresses() {
			return false
		}
		it.rwSort()
	}

	remaining := (*[]unsafe.Pointer)(it.group.data)
	it.key, it.elem = nil, nil
	// The loop's body may have deleted keys.
	for it.key == nil && len(*remaining) > 0 {
		it.key, it.elem, _ = it.m.getWithKey(it.typ, unsafe.Pointer(&(*remaining)[0]))
		*remaining = (*remaining)[1:]
	}
	return true
}

// rwStartsOnAddresses returns whether the keys must be sorted now. That is needed at the start of a
// loop over a large map whose keys are pointers or channels.
func (it *Iter) rwStartsOnAddresses() bool {
	if RwKeyOrder == nil || rwIsCollecting || it.key != nil || it.m == nil || it.m.dirLen == 0 {
		return false
	}
	kind := it.typ.Key.Kind()
	return kind == abi.Pointer || kind == abi.Chan
}

func (it *Iter) rwSort() {
	keys := new([]unsafe.Pointer)
	rwIsCollecting = true
	for it.Next(); it.key != nil; it.Next() {
		*keys = append(*keys, *(*unsafe.Pointer)(it.key))
	}
	rwIsCollecting = false

	RwKeyOrder.Sort(*keys)
	it.dirIdx = rwSorted
	it.group.data = unsafe.Pointer(keys)
}
