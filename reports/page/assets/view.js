// view.js: puts the lanes on the page and listens to pointer, wheel, keys and
// address. What is written into the page is always text, never markup.
(() => {
  const $ = (id) => document.getElementById(id);
  const root = document.documentElement;

  // The theme: the system's, until somebody chooses.
  const dark = window.matchMedia("(prefers-color-scheme: dark)");
  const isDark = () => (root.dataset.theme ? root.dataset.theme === "dark" : dark.matches);
  function theme(next) {
    if (next) root.dataset.theme = next;
    $("theme").textContent = isDark() ? "Light theme" : "Dark theme";
    if (repaint) repaint(true);
  }
  let repaint = null;
  $("theme").addEventListener("click", () => theme(isDark() ? "light" : "dark"));
  dark.addEventListener("change", () => theme());
  $("theme").hidden = false;
  theme();

  const copy = $("copy");
  if (copy && navigator.clipboard) {
    copy.hidden = false;
    copy.addEventListener("click", () => navigator.clipboard.writeText($("repeat").textContent).then(() => { copy.textContent = "Copied"; }));
  }

  // The first screen of each cause. The page comes with the first in place, and the others in templates.
  const screenIn = (parent) => [".subject", "h1", ".first"].map((part) => parent.querySelector(part));
  const screens = [document, ...[...document.querySelectorAll("#causes template")].map((t) => t.content)].map(screenIn);
  const causeRows = [...document.querySelectorAll("#causes tbody tr")];
  let shownCause = 0;
  function showScreen(k) {
    if (!screens[k] || k === shownCause) return;
    screens[shownCause].forEach((part, i) => part.replaceWith(screens[k][i]));
    shownCause = k;
    causeRows.forEach((row, i) => { row.ariaCurrent = i === k ? "true" : null; });
  }

  const source = $("data");
  const m = source && Logic.decode(JSON.parse(source.textContent));
  const places = { keys: causeRows.map((row) => row.dataset.key), violations: document.querySelectorAll("ol.violations li").length, ops: m ? m.n : 0 };
  const notice = $("misaddressed");
  document.querySelector("main").prepend(notice);
  // followCause shows the first screen of the address, and returns all that the address names.
  function followCause() {
    const at = Logic.place(location.hash, places);
    showScreen(Math.max(at.cause, 0));
    notice.hidden = at.unknown.length === 0;
    notice.textContent = notice.hidden ? "" : `This run has no ${at.unknown.join(" and no ").slice(0, 200)}. The link may be for another run: choose from the lists on this page.`;
    return at;
  }
  if (!m) {
    window.addEventListener("hashchange", followCause);
    followCause();
    return;
  }
  source.textContent = "";
  m.data.events = null; // kept as m.rows
  const box = $("lanes"), canvas = $("canvas"), strip = $("overview"), tip = $("tip"), detail = $("detail");
  const ctx = canvas.getContext("2d"), stripCtx = strip.getContext("2d");
  const state = { view: { from: 0, to: m.end }, op: -1, hover: -1, lane: -1, violation: -1, linked: [], messages: true };
  let lay, colours, width = 0, height = 0, pending = false, focused = false, back = null;

  function resize() {
    back = null;
    width = box.clientWidth;
    lay = Chart.layout(m, width < 600);
    height = Math.min(lay.height, Math.max(240, window.innerHeight - 8));
    box.style.height = lay.height + "px";
    for (const [cv, cx, h] of [[canvas, ctx, height], [strip, stripCtx, 40]]) {
      const dpr = Math.min(window.devicePixelRatio || 1, 3);
      cv.width = Math.round(width * dpr);
      cv.height = Math.round(h * dpr);
      cv.style.height = h + "px";
      cx.setTransform(dpr, 0, 0, dpr, 0, 0);
    }
  }
  function draw() {
    pending = false;
    const offset = canvas.offsetTop;
    new Chart.Painter(ctx, m, lay, state.view, width, height, offset, colours).frame(state);
    back = back || Chart.backdrop(m, width, 40, Math.min(window.devicePixelRatio || 1, 3), colours);
    Chart.overview(stripCtx, back, m, state.view, width, 40, colours);
    const span = state.view.to - state.view.from;
    $("range").textContent = Logic.time(state.view.from) + " to " + Logic.time(state.view.to);
    $("in").disabled = span <= 1000;
    $("out").disabled = $("fit").disabled = span >= m.end;
  }
  function redraw() { if (!pending) { pending = true; requestAnimationFrame(draw); } }
  repaint = (all) => { if (all) { colours = Chart.palette(root, m); back = null; } redraw(); };

  function show(view) { state.view = view; redraw(); }
  const middle = () => (state.view.from + state.view.to) / 2;
  const span = () => state.view.to - state.view.from;
  const perPixel = () => span() / (width - lay.gutter - 2 * lay.pad);
  const timeAt = (x) => state.view.from + (x - lay.gutter - lay.pad) * perPixel();

  // choose makes an event the chosen one: its fields, its address, its place.
  function choose(i, opts = {}) {
    state.op = i;
    if (i < 0) { detail.replaceChildren(hint()); redraw(); if (opts.address !== false) remember(); return; }
    if (m.lane[i] >= 0) state.lane = m.lane[i];
    const t = m.T[i];
    if (t < state.view.from || t > state.view.to) show(Logic.clamp({ from: t - span() / 2, to: t + span() / 2 }, m.end));
    if (opts.near) { const w = Math.min(span(), Math.max(m.ttl / 2, 1e6)); show(Logic.clamp({ from: t - w / 2, to: t + w / 2 }, m.end)); }
    describe(i);
    if (opts.address !== false) remember();
    redraw();
  }
  function hint() {
    const p = document.createElement("p");
    p.textContent = "No event is selected. Click a mark, or focus the timeline and press the arrow keys.";
    return p;
  }
  function describe(i) {
    const head = document.createElement("p"), strong = document.createElement("strong"), link = document.createElement("a");
    strong.textContent = Logic.sentence(m, i);
    link.href = "#op-" + i;
    link.textContent = "#op-" + i;
    head.append(strong, " ", link);
    const list = document.createElement("dl");
    for (const [name, value] of Logic.fields(m, i)) {
      const dt = document.createElement("dt"), dd = document.createElement("dd");
      dt.textContent = name;
      dd.textContent = value;
      list.append(dt, dd);
    }
    const line = document.createElement("p");
    line.className = "muted";
    line.textContent = "Line " + (i + 2) + " of history.jsonl.";
    detail.replaceChildren(head, list, line);
  }

  // accuse shows a violation: all its ops in view, linked and highlighted.
  function accuse(k, opts = {}) {
    const v = m.data.violations[k];
    if (!v) return;
    state.violation = k;
    state.linked = v.ops;
    $("violations").open = true;
    const ts = v.ops.filter((i) => i >= 0 && i < m.n).map((i) => m.T[i]);
    if (ts.length) show(Logic.around(Math.min(...ts), Math.max(...ts), m.ttl, m.end));
    markViolation();
    choose(v.ops.length ? v.ops[0] : -1, { address: false });
    if (opts.address !== false) remember();
    $("said").textContent = "Violation " + (k + 1) + " of " + m.data.violations.length + ": " + v.text;
  }

  function markViolation() {
    document.querySelectorAll("ol.violations li").forEach((li, k) => li.classList.toggle("chosen", k === state.violation));
  }
  // deselect leaves no violation and no event chosen, and links the given ops.
  function deselect(linked) {
    state.violation = -1;
    state.linked = linked;
    markViolation();
    $("said").textContent = "";
    choose(-1, { address: false });
  }

  // showIncident moves the timeline to the incident of a cause, and links its ops.
  function showIncident(k) {
    const incident = (m.data.incidents || [])[k] || { ops: [], focus: m.data.focus };
    deselect(incident.ops);
    showFocus(incident.focus);
  }
  function showFocus([from, to] = [0, m.end]) { show(Logic.clamp({ from, to }, m.end)); }

  function nextViolation(by) {
    const n = m.data.violations.length;
    if (n) accuse(state.violation < 0 ? (by > 0 ? 0 : n - 1) : (state.violation + by + n) % n);
  }

  // What lies under a point: an event close by, else a stretch of the lane.
  function under(x, y) {
    const row = lay.rows.find((r) => y >= r.y && y < r.y + r.h);
    if (!row || x < lay.gutter) return { lane: row ? row.lane : -1, op: -1 };
    return { lane: row.lane, op: Logic.nearest(m, row.lane, timeAt(x), 8 * perPixel()) };
  }
  function stretches(lane, t) {
    const l = m.lanes[lane], words = [];
    const inside = (list, say) => {
      for (let k = Logic.firstReaching(list, t); k < list.length && list[k].from <= t; k++) if (list[k].to > t) words.push(say(list[k]) + ", " + Logic.time(list[k].from) + " to " + Logic.time(list[k].to));
    };
    if (l.kind === "client") {
      inside(l.waits, () => "waiting for the lock");
      inside(l.holds, (s) => "holding the lock (acquisition " + s.acq + ")");
      inside(l.lease, (s) => "guaranteed lease (acquisition " + s.acq + ")");
      inside(l.over, () => "lease expired");
      inside(l.both, () => "another client's lease is also valid");
      inside(l.pauses, () => "paused");
    } else if (l.kind === "node") {
      inside(l.owners, (s) => "key owner: " + s.owner + (s.pttl < 0 ? " without expiry" : ", " + Logic.time(Math.max(0, s.pttl - (t - s.from))) + " of TTL left"));
      inside(l.down, (s) => s.words);
    }
    for (const f of m.data.faults) if (f.lanes.includes(lane) && f.from <= t && f.to > t) words.push("fault " + f.fault + ": " + f.what);
    return words;
  }
  // faultsUnder describes the faults at a point in the lane of a family, after that family's name.
  function faultsUnder({ x, y }) {
    const family = lay.families.find((lane) => y >= lane.y && y < lane.y + lane.h);
    if (!family || x < lay.gutter) return [];
    const t = timeAt(x), slack = 2 * perPixel();
    const words = family.rows.flat().filter((f) => f.from - slack <= t && t <= f.to + slack)
      .map((f) => f.what + ", " + Logic.time(f.from) + " to " + Logic.time(f.to));
    return words.length > 0 ? [family.name, ...words] : [];
  }
  function hover(event) {
    const at = event && point(event);
    const hit = at && at.y > canvas.offsetTop + Chart.AXIS ? under(at.x, at.y) : { lane: -1, op: -1 };
    state.hover = hit.op;
    const lines = at ? faultsUnder(at) : [];
    if (hit.op >= 0) lines.push(Logic.sentence(m, hit.op));
    if (hit.lane >= 0) { if (at.x >= lay.gutter) lines.push(...stretches(hit.lane, timeAt(at.x))); if (at.x < lay.gutter || lines.length) lines.unshift(m.lanes[hit.lane].name + (m.lanes[hit.lane].key ? " " + m.lanes[hit.lane].key : "")); }
    tip.hidden = lines.length === 0;
    if (lines.length) {
      tip.replaceChildren(...lines.map((s, i) => { const d = document.createElement(i ? "div" : "strong"); d.textContent = s.slice(0, 400); return d; }));
      const r = tip.getBoundingClientRect();
      tip.style.left = Math.max(4, Math.min(event.clientX + 14, window.innerWidth - r.width - 8)) + "px";
      tip.style.top = (event.clientY + 18 + r.height > window.innerHeight ? event.clientY - r.height - 10 : event.clientY + 18) + "px";
    }
    redraw();
  }
  const point = (e) => { const r = box.getBoundingClientRect(); return { x: e.clientX - r.left, y: e.clientY - r.top }; };

  // Pointers: one drags, two pinch.
  const fingers = new Map();
  let moved = 0;
  box.addEventListener("pointerdown", (e) => {
    fingers.set(e.pointerId, { x: e.clientX, y: e.clientY });
    moved = 0;
    if (e.pointerType === "mouse") box.setPointerCapture(e.pointerId);
  });
  box.addEventListener("pointermove", (e) => {
    const f = fingers.get(e.pointerId);
    if (!f) { if (e.pointerType === "mouse") hover(e); return; }
    const per = perPixel();
    if (fingers.size === 1) {
      moved += Math.abs(e.clientX - f.x) + Math.abs(e.clientY - f.y);
      show(Logic.pan(state.view, (f.x - e.clientX) * per, m.end));
    } else {
      const [a, b] = [...fingers.values()];
      const before = Math.max(20, Math.abs(a.x - b.x));
      const other = f === a ? b : a;
      const after = Math.max(20, Math.abs(e.clientX - other.x));
      moved += 10;
      show(Logic.zoom(state.view, before / after, timeAt((a.x + b.x) / 2 - box.getBoundingClientRect().left), m.end));
    }
    f.x = e.clientX;
    f.y = e.clientY;
  });
  const up = (e) => {
    if (!fingers.delete(e.pointerId) || e.type !== "pointerup" || moved > 6) return;
    const at = point(e), hit = under(at.x, at.y);
    box.focus({ preventScroll: true });
    if (hit.lane >= 0) state.lane = hit.lane;
    choose(hit.op);
    if (e.pointerType !== "mouse") hover(e);
  };
  box.addEventListener("pointerup", up);
  box.addEventListener("pointercancel", up);
  box.addEventListener("pointerleave", () => { if (fingers.size === 0) hover(null); });
  box.addEventListener("dblclick", (e) => show(Logic.zoom(state.view, 0.4, timeAt(point(e).x), m.end)));
  box.addEventListener("focus", () => { focused = true; });
  box.addEventListener("blur", () => { focused = false; });
  box.addEventListener("wheel", (e) => {
    const sideways = Math.abs(e.deltaX) > Math.abs(e.deltaY) || e.shiftKey;
    if (!sideways && !focused && !e.ctrlKey && !e.metaKey) return; // the page scrolls
    e.preventDefault();
    if (sideways) return show(Logic.pan(state.view, (e.deltaX || e.deltaY) * perPixel(), m.end));
    show(Logic.zoom(state.view, Math.exp(Math.max(-60, Math.min(60, e.deltaY)) * 0.006), timeAt(point(e).x), m.end));
  }, { passive: false });

  box.addEventListener("keydown", (e) => {
    if (e.ctrlKey || e.metaKey || e.altKey) return;
    const move = (by) => {
      if (state.lane < 0) state.lane = 0;
      if (state.op < 0 || m.lane[state.op] !== state.lane) return jump(state.lane);
      choose(Logic.step(m, state.op, state.lane, by));
      say();
    };
    const jump = (lane) => {
      state.lane = Math.min(Math.max(lane, 0), m.lanes.length - 1);
      const near = Logic.nearest(m, state.lane, state.op >= 0 ? m.T[state.op] : middle(), m.end);
      if (near >= 0) { choose(near); say(); }
    };
    const acts = {
      ArrowRight: () => (e.shiftKey ? show(Logic.pan(state.view, span() / 5, m.end)) : move(1)),
      ArrowLeft: () => (e.shiftKey ? show(Logic.pan(state.view, -span() / 5, m.end)) : move(-1)),
      ArrowDown: () => jump(state.lane + 1), ArrowUp: () => jump(Math.max(0, state.lane - 1)),
      "+": () => show(Logic.zoom(state.view, 0.5, focusTime(), m.end)), "=": () => show(Logic.zoom(state.view, 0.5, focusTime(), m.end)),
      "-": () => show(Logic.zoom(state.view, 2, focusTime(), m.end)), 0: () => show({ from: 0, to: m.end }),
      Home: () => show(Logic.pan(state.view, -m.end, m.end)), End: () => show(Logic.pan(state.view, m.end, m.end)),
      n: () => nextViolation(1), p: () => nextViolation(-1),
      Escape: () => { deselect([]); remember(); },
    };
    if (!acts[e.key]) return;
    e.preventDefault();
    acts[e.key]();
  });
  const focusTime = () => (state.op >= 0 && m.T[state.op] >= state.view.from && m.T[state.op] <= state.view.to ? m.T[state.op] : middle());
  function say() { if (state.op >= 0) $("said").textContent = Logic.sentence(m, state.op); }

  let dragging = false;
  const scrub = (e) => { const r = strip.getBoundingClientRect(); const t = ((e.clientX - r.left) / r.width) * m.end; show(Logic.clamp({ from: t - span() / 2, to: t + span() / 2 }, m.end)); };
  strip.addEventListener("pointerdown", (e) => { dragging = true; strip.setPointerCapture(e.pointerId); scrub(e); });
  strip.addEventListener("pointermove", (e) => { if (dragging) scrub(e); });
  strip.addEventListener("pointerup", () => { dragging = false; });
  strip.addEventListener("pointercancel", () => { dragging = false; });

  const button = (id, f) => { const b = $(id); if (b) b.addEventListener("click", f); };
  button("in", () => show(Logic.zoom(state.view, 0.5, focusTime(), m.end)));
  button("out", () => show(Logic.zoom(state.view, 2, focusTime(), m.end)));
  button("fit", () => show({ from: 0, to: m.end }));
  button("earlier", () => show(Logic.pan(state.view, -span() / 2, m.end)));
  button("later", () => show(Logic.pan(state.view, span() / 2, m.end)));
  button("next", () => nextViolation(1));
  button("previous", () => nextViolation(-1));
  $("messages").addEventListener("change", (e) => { state.messages = e.target.checked; redraw(); });

  // The address has the chosen cause, violation and event. A violation's first event goes without saying.
  function remember() {
    const isImplied = state.violation >= 0 && state.op === m.data.violations[state.violation].ops[0];
    history.replaceState(null, "", Logic.address({ cause: shownCause, violation: state.violation, op: isImplied ? -1 : state.op }));
    notice.hidden = true;
  }
  // follow shows what the address names, whatever was shown before. An op is shown close by.
  function follow() {
    const at = followCause();
    showIncident(shownCause);
    accuse(at.violation, { address: false });
    if (at.op >= 0) choose(at.op, { near: true, address: false });
    const isAnchor = $(location.hash.slice(1)) !== null; // the browser scrolls there
    if (!notice.hidden) notice.scrollIntoView();
    else if ((at.op >= 0 || at.violation >= 0) && !isAnchor) $("diagram").scrollIntoView();
  }
  window.addEventListener("hashchange", follow);
  // A click on the cause that the address names already must return to its incident too.
  document.querySelectorAll("#causes a").forEach((a, k) => a.addEventListener("click", () => showIncident(k)));
  // A link to an op keeps the cause and the violation. It is completed before the browser follows it.
  document.addEventListener("click", (e) => {
    const link = e.target.closest("a"), op = link && link.getAttribute("href").match(/^#(?:.*\/)?op-(\d+)$/);
    if (op) link.href = Logic.address({ cause: shownCause, violation: state.violation, op: Number(op[1]) });
  });
  document.querySelectorAll("a.see").forEach((a) => a.addEventListener("click", (e) => {
    e.preventDefault();
    accuse(Number(a.dataset.violation));
    $("diagram").scrollIntoView();
  }));

  // The list of events: the same story for those who cannot see the picture.
  const per = 100;
  let pages = [0];
  function list() {
    const { found, next } = Logic.search(m, $("query").value, pages[pages.length - 1], per);
    $("rows").replaceChildren(...found.map((i) => {
      const tr = document.createElement("tr");
      const cell = (s) => { const td = document.createElement("td"); td.textContent = s; tr.append(td); return td; };
      const a = document.createElement("a");
      a.href = "#op-" + i;
      a.textContent = String(i);
      cell("").append(a);
      cell(Logic.time(m.T[i]));
      cell(m.lane[i] >= 0 ? m.lanes[m.lane[i]].name : "");
      cell(Logic.sentence(m, i).slice(0, 600));
      return tr;
    }));
    $("count").textContent = found.length ? "Events " + found[0] + " to " + found[found.length - 1] + " of " + m.n : "No matching events.";
    $("back").disabled = pages.length === 1;
    $("forward").disabled = next >= m.n;
    $("forward").dataset.next = String(next);
  }
  let listed = false;
  $("events").addEventListener("toggle", () => { if (!listed && $("events").open) { listed = true; list(); } });
  let typing = 0;
  $("query").addEventListener("input", () => { clearTimeout(typing); typing = setTimeout(() => { pages = [0]; list(); }, 150); });
  button("forward", () => { pages.push(Number($("forward").dataset.next)); list(); });
  button("back", () => { pages.pop(); list(); });

  colours = Chart.palette(root, m);
  $("live").hidden = false;
  resize();
  new ResizeObserver(() => { if (box.clientWidth !== width) { resize(); redraw(); } }).observe(box);
  window.addEventListener("resize", () => { resize(); redraw(); });
  // The canvas sticks while the page scrolls: what it shows follows.
  window.addEventListener("scroll", () => { if (lay.height > height) redraw(); }, { passive: true });
  follow();
  draw();
  performance.mark("drawn");
  document.body.dataset.ready = "yes";
})();
