// The page asks for a search, which answers with the verdict, then with each limit, and last with the region.

/**
 * @typedef {object} Answer
 * @property {string} [label]
 * @property {string} [class]
 * @property {string} [headline]
 * @property {Record<string, string>} [parts] HTML that holdfast has escaped
 * @property {string} [file]
 * @property {string} [command]
 * @property {string} [next]
 * @property {number} [runs]
 * @property {boolean} final
 * @property {string} [error]
 */

/**
 * The functions of common.js, which precedes this file in the page's script.
 * @typedef {object} Common
 * @property {(topic: string, show: (answer: Answer) => void) => (request: string, end: AbortSignal) => void} streamFrom
 */
const common = /** @type {Common} */ (/** @type {unknown} */ (globalThis));

/** @param {string} id */
const required = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

const lockChoice = /** @type {HTMLSelectElement} */ (required("lock"));
const boundSliders = [...required("choices").querySelectorAll("input")];
const search = common.streamFrom("bounds", showAnswer);

// A slider that is still being moved starts no search.
const settleMillis = 150;

let question = new AbortController();

/** The HTML that each part has, so that an unchanged one keeps its focus and its open details. */
const shownParts = new WeakMap();

/** @param {HTMLInputElement} slider */
function labelSlider(slider) {
  const { unit, zero } = slider.dataset;
  const words = slider.valueAsNumber === 0 && zero ? zero : `${slider.value} ${unit}`.trim();
  slider.setAttribute("aria-valuetext", words);
  /** @type {HTMLOutputElement} */ (slider.previousElementSibling).value = words;
}

/** @param {number} delayMillis */
function askAfter(delayMillis) {
  const lock = lockChoice.value;
  boundSliders.forEach(labelSlider);
  required("nodes").toggleAttribute("disabled", lock !== "redlock");
  const values = boundSliders.map((slider) => [slider.name, slider.value]);
  history.replaceState(null, "", "#" + new URLSearchParams([["lock", lock], ...values]));
  document.body.dataset.state = "stale";
  required("progress").textContent = "Searching for harm...";
  required("copied").textContent = "";

  question.abort();
  question = new AbortController();
  const { signal } = question;
  const numbers = Object.fromEntries(values.map(([name, value]) => [name, Number(value)]));
  setTimeout(() => signal.aborted || search(JSON.stringify({ lock, numbers }), signal), delayMillis);
}

/** @param {Answer} answer */
function showAnswer(answer) {
  const headline = answer.error ? `This cannot be run: ${answer.error}` : `${answer.label}: ${answer.headline}`;
  if (required("headline").textContent !== headline) required("headline").textContent = headline; // it is read aloud
  required("outcome").className = answer.class ?? "unknown";
  const runs = answer.runs ? `${answer.runs} runs.` : "";
  required("progress").textContent = answer.next ? `${runs} Searching for ${answer.next}...` : runs;
  for (const part of document.querySelectorAll("[data-part]")) {
    const html = answer.parts?.[part.getAttribute("data-part") ?? ""] ?? "";
    if (shownParts.get(part) !== html) part.innerHTML = html;
    shownParts.set(part, html);
  }
  required("file").textContent = answer.file ?? "";
  required("command").textContent = answer.command ?? "";
  document.body.dataset.state = answer.final ? "final" : "partial";
}

// A slider rounds a value from the link to one of its steps.
function followLink() {
  const link = new URLSearchParams(location.hash.slice(1));
  lockChoice.value = link.get("lock") ?? "";
  if (lockChoice.selectedIndex < 0) lockChoice.value = "redlock";
  for (const slider of boundSliders) {
    const value = parseFloat(link.get(slider.name) ?? "");
    slider.value = Number.isFinite(value) ? String(value) : slider.defaultValue;
  }
  askAfter(0);
}

required("choices").addEventListener("input", () => askAfter(settleMillis));
addEventListener("hashchange", followLink);
followLink();
