// The page sends its choices to an engine, one at a time, and shows what comes back. The
// engine is the simulator in a worker, or the command that serves the page.
const engines = {
  worker() {
    const worker = startWorker();
    return (request) => new Promise((resolve, reject) => {
      worker.onmessage = (e) => e.data.error ? reject(new Error(e.data.error)) : resolve(JSON.parse(e.data.answer));
      worker.onerror = (e) => reject(new Error(e.message || "the simulator did not start"));
      worker.postMessage(request);
    });
  },
  server() {
    return async (request) => (await post("answer", request)).json();
  },
};
const ask = engines[document.documentElement.dataset.engine]();

const fields = ["lock", "ttl", "pause", "moment", "jump", "forgets", "lost", "resource", "seed"];

function read() {
  const c = {};
  for (const name of fields) {
    const f = form.elements[name];
    c[name] = f.type === "checkbox" ? f.checked : f.type === "range" || f.type === "number" ? Number(f.value) : f.value;
  }
  return c;
}

// write sets the controls; what a link or a story leaves out is as in the first story.
function write(c) {
  for (const name of fields) {
    const f = form.elements[name];
    if (c[name] === undefined) continue;
    if (f.type === "checkbox") f.checked = c[name] === true || c[name] === "true";
    else f.value = c[name];
    if (f.tagName === "SELECT" && f.selectedIndex < 0) f.selectedIndex = 0;
  }
  label();
}

function label() {
  for (const o of form.querySelectorAll("output")) {
    const n = Number($(o.htmlFor.value || o.getAttribute("for")).value);
    o.value = n === 0 ? "not at all" : n + " s";
  }
  for (const b of $("stories").querySelectorAll("button")) {
    const of = JSON.parse(b.dataset.choices), now = read();
    b.setAttribute("aria-pressed", Object.keys(of).every((k) => String(of[k]) === String(now[k])));
  }
}

let wanted = null, playing = false, fits = 0;

async function play() {
  const c = read();
  history.replaceState(null, "", "#" + new URLSearchParams(Object.entries(c)));
  wanted = JSON.stringify({ ...c, columns: fits = columns() });
  if (playing) return; // the last choice counts
  playing = true;
  while (wanted !== null) {
    const request = wanted;
    wanted = null;
    $("outcome").classList.add("busy");
    let a;
    try { a = await ask(request); } catch (e) { a = { error: e.message }; }
    if (wanted === null) show(a);
  }
  playing = false;
}

// columns is how many characters of the text picture fit.
function columns() {
  const pre = $("lanes"), probe = document.createElement("span");
  probe.textContent = "0".repeat(20);
  pre.append(probe);
  const width = probe.getBoundingClientRect().width / 20;
  probe.remove();
  return Math.floor((pre.clientWidth - 22) / (width || 8));
}

function show(a) {
  const out = $("outcome");
  out.className = a.error ? "unknown" : a.verdict;
  $("headline").textContent = a.error ? "This cannot be run: " + a.error : a.headline;
  $("details").replaceChildren(...(a.details || []).map((text) => element("p", text)));
  $("ladder").innerHTML = a.picture || ""; // drawn and escaped by holdfast
  $("lanes").textContent = a.lanes || "";
  $("scenario").textContent = a.scenario || "";
  $("command").textContent = a.command || "";
  $("sha256").textContent = a.sha256 ? "sha256 " + a.sha256 : "";
  document.body.dataset.sha256 = a.sha256 || "";
  performance.mark("shown");
}

form.addEventListener("input", () => { label(); play(); });
$("another").addEventListener("click", () => { form.elements.seed.value = Number(form.elements.seed.value) % 999999 + 1; label(); play(); });
$("stories").addEventListener("click", (e) => {
  if (e.target.dataset.choices) { write(JSON.parse(e.target.dataset.choices)); play(); }
});
addEventListener("hashchange", start);
addEventListener("resize", () => { if (columns() !== fits) play(); });

function start() {
  write(JSON.parse($("stories").querySelector("button").dataset.choices));
  write(Object.fromEntries(new URLSearchParams(location.hash.slice(1))));
  play();
}
start();

// A static site has the first story as it was played when the site was written.
const opening = null;
if (opening && $("stories").querySelector("button").getAttribute("aria-pressed") === "true") {
  const a = fits < opening.slimBelow ? opening.slim : opening.wide;
  show({ ...a, sha256: "", details: ["Loading the simulator to run your changes..."] });
}
