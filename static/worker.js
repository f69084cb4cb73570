// The Web Worker that runs experiments and the tests of the Build tab. It passes each
// request to the WebAssembly module and posts the responses back; web/src/labs/trial_worker.rs and
// web/src/build/worker.rs define them. The page terminates it.
const wasm = (async () => {
  const module = await import("./raftworks-web.js");
  const response = await fetch(new URL("raftworks-web_bg.wasm", import.meta.url));
  await module.default({ module_or_path: await response.arrayBuffer() });
  return module;
})();

// The page treats `null` as a failure.
onunhandledrejection = (event) => {
  event.preventDefault();
  postMessage(null);
};

onmessage = async ({ data }) => (await wasm).work(data, (response) => postMessage(response));
