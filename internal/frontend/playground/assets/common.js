"use strict";
// What all pages have. It stands at the head of the script of each.
const $ = (id) => document.getElementById(id);
const form = $("choices");
const file = (name) => new URL(name, document.baseURI).href;

function startWorker() {
  const worker = new Worker(file("worker.js"));
  // The copy for later visits waits for the first answer, or the simulator would come twice.
  worker.addEventListener("message", () => navigator.serviceWorker?.register(file("offline.js")).catch(() => {}), { once: true }); // it works without
  return worker;
}

async function post(name, body, signal) {
  const r = await fetch(file(name), { method: "POST", headers: { "Content-Type": "application/json" }, body, signal });
  if (!r.ok) throw new Error((await r.text()).trim() || r.statusText);
  return r;
}

// streamFrom returns a function that asks the page's engine a question, and passes each answer to show until
// one is final. A question ends when its signal is aborted.
function streamFrom(topic, show) {
  const fail = (error) => show({ error, final: true });
  const engines = {
    worker() {
      const worker = startWorker();
      let last = 0, broken = null;
      worker.addEventListener("error", (e) => fail(broken = e.message || "the simulator did not start"));
      return (request, signal) => {
        if (broken) return fail(broken);
        const id = ++last;
        worker.onmessage = ({ data }) => {
          if (data.id !== id || signal.aborted) return;
          if (data.error) fail(data.error);
          else show(JSON.parse(data.answer));
        };
        worker.postMessage({ id, topic, request });
      };
    },
    server() {
      return async (request, signal) => {
        try {
          const reader = (await post(topic, request, signal)).body.pipeThrough(new TextDecoderStream()).getReader();
          for (let rest = "", e = {}; !e.final;) {
            const { value, done } = await reader.read();
            signal.throwIfAborted();
            if (done) throw new Error("holdfast serve has stopped");
            const lines = (rest + value).split("\n");
            rest = lines.pop();
            for (const line of lines) show(e = JSON.parse(line));
          }
        } catch (problem) {
          if (!signal.aborted) fail(problem.message);
        }
      };
    },
  };
  return engines[document.documentElement.dataset.engine]();
}

function element(tag, ...children) {
  const e = document.createElement(tag);
  e.append(...children);
  return e;
}

form.addEventListener("submit", (e) => e.preventDefault());
$("link").addEventListener("click", async () => {
  try { await navigator.clipboard.writeText(location.href); $("copied").textContent = "Copied."; }
  catch { $("copied").textContent = "Copy the link from the address bar."; }
});

