"use strict";
// The simulator, off the page's thread. It comes packed, since not every host packs what
// it sends.
importScripts("wasm_exec.js");
const go = new Go();
const ready = (async () => {
  const packed = await fetch("holdfast.wasm.gz");
  if (!packed.ok) throw new Error("status " + packed.status);
  const unpacked = new Response(packed.body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": "application/wasm" } });
  const { instance } = await WebAssembly.instantiateStreaming(unpacked, go.importObject);
  go.run(instance);
})();

// Go has this thread to itself while it plays. Between runs it lets messages in, by a way
// that browsers do not slow down in hidden tabs as they do timers.
function breathe() {
  return new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => { port1.close(); done(); };
    port2.postMessage(null);
  });
}

// A message is the choices of one run, or a question on a topic that takes many runs, with a
// number that its answers carry.
let newest;
onmessage = async ({ data }) => {
  const id = newest = data.id, send = (answer) => postMessage({ id, answer });
  try {
    await ready;
    const stream = { risk: holdfastRisk, bounds: holdfastBounds }[data.topic];
    if (!stream) send(await holdfastAnswer(data));
    else if (id === newest) stream(data.request, send, (goOn) => breathe().then(() => goOn(id === newest)));
  } catch (problem) {
    postMessage({ id, error: String(problem.message || problem) });
  }
};
