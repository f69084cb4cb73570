// Runs the learner's code in QuickJS, which is compiled to WebAssembly. The only caller is
// web/src/build/sandbox.rs, inside a Web Worker.
//
// The code can reach nothing: QuickJS gets no host functions and no module loader, and its queue of
// promise jobs never runs. Only strings cross the boundary.
import { QuickJS } from "quickjs-wasi";

// The results of `invoke` other than a reply. sandbox.rs has the same numbers.
const INTERRUPTED = 0;
const STACK_OVERFLOW = 1;
const OUT_OF_MEMORY = 2;
const REPLY_TOO_LONG = 3;
const CRASHED = 4;

// Starts an engine from the compiled `quickjs.wasm`, and evaluates `runtime` in it.
export async function start(
  wasm,
  runtime,
  memoryLimit,
  maxStackSize,
  maxInterrupts,
  maxReplyChars,
) {
  let interrupts = 0;
  const interruptHandler = () => ++interrupts > maxInterrupts;
  const vm = await QuickJS.create({
    wasm,
    memoryLimit,
    maxStackSize,
    interruptHandler,
    timezoneOffset: 0,
  });

  const exported = vm.evalCode(runtime, "runtime.js");
  const functions = Object.fromEntries(
    exported.keys().map((name) => [name, exported.getProp(name)]),
  );
  const lengthKey = vm.newString("length");

  function call(name, text) {
    const argument = vm.newString(text);
    // `callFunction` would copy the message of an exception, whatever its size.
    const result = vm.callFunctionRaw(functions[name], vm.undefined, argument);
    const reply = read(result);
    argument.dispose();
    result.dispose();
    return interrupts > maxInterrupts ? INTERRUPTED : reply;
  }

  // The string's length is checked before it is copied out of QuickJS.
  function read(result) {
    if (!result.isString) {
      vm.getException().dispose();
      return OUT_OF_MEMORY;
    }

    const length = vm.getProp(result, lengthKey).consume((handle) => handle.toNumber());
    return length <= maxReplyChars ? result.toString() : REPLY_TOO_LONG;
  }

  // An exception of the browser unwinds QuickJS without its cleanup, so it must not run again.
  let fatal;
  return {
    invoke(name, text) {
      interrupts = 0;
      try {
        return fatal ?? call(name, text);
      } catch (error) {
        fatal = classify(error);
        return fatal;
      }
    },
  };
}

// Returns the result of `invoke` for an exception that has escaped from QuickJS.
function classify(error) {
  if (error instanceof WebAssembly.RuntimeError) return CRASHED;
  // Firefox reports a stack overflow as an `InternalError`. QuickJS's errors have a handle.
  const isOverflow = !error.handle && ["RangeError", "InternalError"].includes(error.name);
  return isOverflow ? STACK_OVERFLOW : OUT_OF_MEMORY;
}
