// The Web Worker that runs experiments and searches. It passes each request to the WebAssembly
// module and posts the responses back; labs/src/worker.rs defines both. The page terminates it.
const wasm = (async () => {
  const module = await import("./raftworks-web.js");
  await module.default({ module_or_path: new URL("raftworks-web_bg.wasm", import.meta.url) });
  return module;
})();

onmessage = async ({ data }) => (await wasm).work(data, (response) => postMessage(response));
