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

// Each failure says what to do next. The address has the choices, so reloading loses nothing.
const stopped = () => new Error("holdfast serve does not answer. Start it again, and then reload this page.");
const notLoaded = (why) => `The simulator did not load or has failed (${why || "no reason given"}). Check your connection, and then reload this page.`;
const refused = (why) => `This cannot be run: ${why}.`;

async function post(name, body, signal) {
  const r = await fetch(file(name), { method: "POST", headers: { "Content-Type": "application/json" }, body, signal }).catch(() => { throw stopped(); });
  if (!r.ok) throw new Error(`The server refused the request (${r.status} ${r.statusText}). Open the address that holdfast serve prints.`);
  return r;
}

// parse reads an answer of either engine.
function parse(text) {
  const answer = JSON.parse(text);
  return answer.error ? { ...answer, error: refused(answer.error) } : answer;
}

// linked returns the values in the address. A plus stays one, because a lock's name may have it.
function linked() {
  return new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B"));
}

// remember puts the values of the controls into the address. If they were set from a link, it reports each value
// of the link that the page does not use, so that nobody takes the answer for that of another question.
function remember(values, link = []) {
  const problems = [];
  for (const [name, wanted] of link) {
    const said = `${name}=${wanted}`.slice(0, 60), used = values[name];
    if (!Object.hasOwn(values, name)) problems.push(`ignores ${said}`);
    else if (String(used) !== wanted && (wanted === "" || used !== Number(wanted))) problems.push(`uses ${name}=${used} instead of ${said}`);
  }
  $("notice").hidden = problems.length === 0;
  $("notice").textContent = problems.length === 0 ? "" : `This page cannot follow the whole link: it ${problems.join(", and ")}. Choose with the controls, or edit the command under "Run it in a terminal".`;
  $("copied").textContent = "";
  history.replaceState(null, "", "#" + new URLSearchParams(values));
}

// streamFrom returns a function that asks the page's engine a question, and passes each answer to show until
// one is final. A question ends when its signal is aborted.
function streamFrom(topic, show) {
  const fail = (error) => show({ error, final: true });
  const engines = {
    worker() {
      const worker = startWorker();
      let last = 0, broken = null;
      worker.addEventListener("error", (e) => fail(broken = notLoaded(e.message)));
      return (request, signal) => {
        if (broken) return fail(broken);
        const id = ++last;
        worker.onmessage = ({ data }) => {
          if (data.id !== id || signal.aborted) return;
          if (data.error) fail(notLoaded(data.error));
          else show(parse(data.answer));
        };
        worker.postMessage({ id, topic, request });
      };
    },
    server() {
      return async (request, signal) => {
        try {
          const reader = (await post(topic, request, signal)).body.pipeThrough(new TextDecoderStream()).getReader();
          for (let rest = "", e = {}; !e.final;) {
            const { value, done } = await reader.read().catch(() => ({ done: true }));
            signal.throwIfAborted();
            if (done) throw stopped();
            const lines = (rest + value).split("\n");
            rest = lines.pop();
            for (const line of lines) show(e = parse(line));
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

function showDetails(texts = []) {
  $("details").replaceChildren(...texts.map((text) => element("p", text)));
}

form.addEventListener("submit", (e) => e.preventDefault());
$("link").addEventListener("click", async () => {
  try { await navigator.clipboard.writeText(location.href); $("copied").textContent = "Copied."; }
  catch { $("copied").textContent = "Copy the link from the address bar."; }
});

