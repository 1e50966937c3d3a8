// The page sends its choices to an engine, one at a time, and shows what comes back. The
// engine is the simulator in a worker, or the command that serves the page.
const engines = {
  worker() {
    const worker = startWorker();
    const broken = new Promise((resolve) => worker.addEventListener("error", (e) => resolve({ error: notLoaded(e.message) })));
    return (request) => Promise.race([broken, new Promise((resolve) => {
      worker.onmessage = ({ data }) => resolve(data.error ? { error: notLoaded(data.error) } : parse(data.answer));
      worker.postMessage(request);
    })]);
  },
  server() {
    return async (request) => parse(await (await post("answer", request)).text().catch(() => { throw stopped(); }));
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
    const isOffered = f.tagName === "SELECT" ? [...f.options].some((o) => o.value === c[name]) : Number.isFinite(parseFloat(c[name]));
    if (f.type === "checkbox") f.checked = c[name] === true || c[name] === "true";
    else if (isOffered) f.value = f.tagName === "SELECT" ? c[name] : parseFloat(c[name]);
  }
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

function changed(link) {
  label();
  remember(read(), link);
  play();
}

async function play() {
  wanted = JSON.stringify({ ...read(), columns: fits = columns() });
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
  out.className = a.error ? "unknown" : a.class;
  $("headline").textContent = a.error || a.headline;
  showDetails(a.details);
  $("hint").textContent = a.hint || "";
  $("pictures").classList.toggle("failed", Boolean(a.error));
  $("ladder").innerHTML = a.picture || ""; // drawn and escaped by holdfast
  $("lanes").textContent = a.lanes || "";
  $("scenario").textContent = a.scenario || "";
  $("command").textContent = a.command || "";
  $("sha256").textContent = a.sha256 ? "sha256 " + a.sha256 : "";
  document.body.dataset.sha256 = a.sha256 || "";
  performance.mark("shown");
}

form.addEventListener("input", () => changed());
$("another").addEventListener("click", () => {
  const seed = form.elements.seed;
  seed.value = seed.validity.valid ? Number(seed.value) % seed.max + 1 : 1;
  changed();
});
$("stories").addEventListener("click", (e) => {
  if (e.target.dataset.choices) { write(JSON.parse(e.target.dataset.choices)); changed(); }
});
addEventListener("hashchange", start);
addEventListener("resize", () => { if (columns() !== fits) play(); });

function start() {
  write(JSON.parse($("stories").querySelector("button").dataset.choices));
  const link = linked();
  write(Object.fromEntries(link));
  changed(link);
}
start();

// A static site has the first story as it was played when the site was written.
const opening = null;
if (opening && $("stories").querySelector("button").getAttribute("aria-pressed") === "true") {
  const a = fits < opening.slimBelow ? opening.slim : opening.wide;
  show({ ...a, sha256: "", details: ["Loading the simulator to run your changes..."] });
}
