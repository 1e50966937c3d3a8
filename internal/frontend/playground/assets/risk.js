// The engine gives narrower estimates until the last is final.
const ask = streamFrom("risk", show);

const sliders = [...form.querySelectorAll("input[type=range]")];
const steps = (s) => s.dataset.steps.trim().split(" ").map(Number);
const valueOf = (s) => steps(s)[s.value];

function time(s) {
  const [of, unit] = s >= 3600 ? [3600, "h"] : s >= 120 ? [60, "min"] : [1, "s"];
  return Number((s / of).toPrecision(3)) + " " + unit;
}

function inWords(x, unit) {
  return unit === "s" ? time(x) : `${x} ${x === 1 ? unit.replace(/s\b/, "") : unit}`.trim();
}

let asking = new AbortController(), curve = null;

// play waits for a slider that is still being moved.
function play(moved, link) {
  // No lock is held for longer than from one grant to the next: the other slider gives way.
  while (valueOf($("hold")) > valueOf($("every"))) {
    if (moved === $("every")) $("hold").stepDown();
    else $("every").stepUp();
  }
  const lock = form.elements.lock.value, numbers = {};
  for (const s of sliders) {
    numbers[s.name] = valueOf(s);
    s.setAttribute("aria-valuetext", s.previousElementSibling.value = inWords(valueOf(s), s.dataset.unit));
  }
  remember({ lock, ...numbers }, link);
  document.body.dataset.state = "stale";
  $("progress").textContent = "Running...";
  asking.abort();
  const { signal } = asking = new AbortController();
  setTimeout(() => signal.aborted || ask(JSON.stringify({ lock, numbers }), signal), moved ? 150 : 0);
}

function show(e) {
  $("outcome").className = e.error ? "unknown" : "";
  $("headline").setAttribute("aria-busy", !e.final); // only the last is read aloud
  $("headline").textContent = e.error || e.headline.join("\n");
  showDetails(e.details);
  $("pictures").classList.toggle("failed", Boolean(e.error));
  $("progress").textContent = e.error ? "" : e.final ? `From ${e.runs} runs, with 95 % intervals.`
    : `${e.runs} runs so far. ` + (e.settled ? "Now trying other TTLs and locks..." : "The confidence intervals are still narrowing...");
  for (const name of ["causes", "changes"]) {
    $(name).replaceChildren(...(e[name] || []).map((row, i) => element("tr", ...row.map((cell, j) => element(i && j ? "td" : "th", cell)))));
  }
  $("remarks").replaceChildren(...(e.remarks || []).map((text) => element("li", text)));
  $("command").textContent = e.command || "";
  curve = e.curve && { ...e.curve, asked: valueOf($("ttl")) };
  draw();
  document.body.dataset.state = e.final ? "final" : e.settled ? "settled" : "narrowing";
  performance.mark("shown");
}

// draw plots the curve in the page's own pixels, so that its letters keep their size. Both
// axes are logarithmic.
function draw() {
  const svg = $("curve"), { width, height } = svg.getBoundingClientRect();
  svg.replaceChildren();
  if (!curve) return;
  const add = (tag, attributes, text = "") => {
    const e = svg.appendChild(document.createElementNS(svg.namespaceURI, tag));
    for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
    e.textContent = text;
  };
  const left = 42, top = 48, bottom = height - 44, lowest = -3;
  const highest = Math.ceil(Math.log10(Math.max(1, ...curve.Points.flatMap((p) => [p.TwoHolders[2], p.LostWrite[2]]))));
  const doublings = Math.max(3, ...curve.Points.map((p) => Math.round(Math.log2(p.TTL / curve.asked))));
  const column = (width - left) / (doublings + 4), labelEvery = Math.ceil(40 / column);
  const x = (ttl) => left + column * (Math.log2(ttl / curve.asked) + 3.5);
  const y = (n) => bottom - (bottom - top) * (Math.max(Math.log10(n), lowest) - lowest) / (highest - lowest);
  add("text", { x: 0, y: top - 14 }, "times a year");
  for (let e = lowest; e <= highest; e++) {
    add("path", { class: "grid", d: `M${left} ${y(10 ** e)}H${width}` });
    add("text", { x: left - 6, y: y(10 ** e) + 4, "text-anchor": "end" }, (10 ** e).toLocaleString("en", { notation: "compact" }));
  }
  for (let n = -3; n <= doublings; n++) {
    const ttl = curve.asked * 2 ** n;
    const marks = [ttl === curve.asked && "yours", ttl === curve.Enough && "enough"].filter(Boolean).join(", ");
    const label = n % labelEvery === 0 ? time(ttl).replace(" ", "") : "";
    add("text", { x: x(ttl), y: bottom + 19, "text-anchor": "middle" }, label);
    if (!marks) continue;
    add("path", { class: "grid", d: `M${x(ttl)} ${top}V${bottom}` });
    add("text", { x: x(ttl), y: top - 3, "text-anchor": "middle" }, marks);
  }
  add("text", { x: width / 2, y: height - 5, "text-anchor": "middle" }, "TTL: the longest wait after a holder crashes");
  for (const [key, kind, name, aside, from] of [["TwoHolders", "two", "two holders at once", -3, 0], ["LostWrite", "lost", "lost write", 3, 160]]) {
    add("path", { class: kind + " line", d: `M${from} 10h24M` + curve.Points.map((p) => `${x(p.TTL) + aside} ${y(p[key][0])}`).join("L") });
    add("text", { class: kind, x: from + 30, y: 14 }, name);
    for (const p of curve.Points) {
      add("path", { class: kind, d: `M${x(p.TTL) + aside} ${y(p[key][1])}V${y(p[key][2])}` });
      add("circle", { class: kind, cx: x(p.TTL) + aside, cy: y(p[key][0]), r: 3 });
    }
  }
}

// start sets the controls as the link says, each slider to its nearest step.
function start() {
  const link = linked(), lock = form.elements.lock;
  lock.value = link.get("lock");
  if (lock.selectedIndex < 0) lock.selectedIndex = 0;
  for (const s of sliders) {
    const said = parseFloat(link.get(s.name));
    const off = steps(s).map((x) => Math.abs(x - (Number.isFinite(said) ? said : s.dataset.usual)));
    s.max = off.length - 1;
    s.value = off.indexOf(Math.min(...off));
  }
  play(null, link);
}

form.addEventListener("input", (e) => play(e.target));
addEventListener("hashchange", start);
addEventListener("resize", draw);
start();
