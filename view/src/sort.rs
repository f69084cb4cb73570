//! Sorts short lists without the standard library's sort, which adds about a kilobyte to the first
//! download for each element and key type.

/// Sorts `items` by `key`, keeping the order of equal items. This is an insertion sort, so use it
/// only for lists with a small upper bound, such as one item per server.
pub(crate) fn sort_short<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    for end in 1..items.len() {
        let mut at = end;
        while at > 0 && key(&items[at - 1]) > key(&items[at]) {
            items.swap(at - 1, at);
            at -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agrees_with_the_stable_sort() {
        for length in 0..12 {
            let mut items: Vec<(u32, u32)> = (0..length).map(|it| ((it * 7 + 3) % 5, it)).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|(key, _)| *key);
            sort_short(&mut items, |(key, _)| *key);
            assert_eq!(items, expected);
        }
    }
}
