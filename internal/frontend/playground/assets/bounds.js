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
 * @property {() => URLSearchParams} linked
 * @property {(values: Record<string, string | number>, link?: URLSearchParams) => void} remember
 */
const common = /** @type {Common} */ (/** @type {unknown} */ (globalThis));

/** @param {string} id */
const required = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

const lockChoice = /** @type {HTMLSelectElement} */ (required("lock"));
const resourceChoice = /** @type {HTMLSelectElement} */ (required("resource"));
const boundFields = [...required("choices").querySelectorAll("input")].filter((input) => input.type === "number");
const search = common.streamFrom("bounds", showAnswer);

// A control that is still being changed starts no search.
const settleMillis = 150;

let question = new AbortController();

/** The HTML that each part has, so that an unchanged one keeps its focus and its open details. */
const shownParts = new WeakMap();

/**
 * The field has the value. Its slider shows the nearest step, and grows for a value beyond its end.
 * @param {HTMLInputElement} field
 * @param {EventTarget | null} changed
 */
function syncSlider(field, changed) {
  const slider = /** @type {HTMLInputElement} */ (required(`${field.name}-slider`));
  if (slider === changed) {
    field.value = slider.value;
  } else if (field.validity.valid && field.value !== "") {
    slider.max = String(Math.max(Number(slider.dataset.max), Math.ceil(field.valueAsNumber)));
    slider.value = field.value;
  }
  slider.disabled = field.disabled = field.name === "nodes" && lockChoice.value !== "redlock";
  const { unit = "", zero } = field.dataset;
  const isAbsent = field.valueAsNumber === 0 && zero;
  slider.setAttribute("aria-valuetext", isAbsent ? zero : `${field.value} ${unit}`.trim());
  /** @type {HTMLElement} */ (field.nextElementSibling).textContent = isAbsent ? zero : unit;
}

/**
 * @param {EventTarget | null} changed the control that the visitor has changed
 * @param {URLSearchParams} [link] the link that has set the controls
 */
function askAgain(changed, link) {
  const lock = lockChoice.value;
  const resource = resourceChoice.value;
  for (const field of boundFields) syncSlider(field, changed);
  const numbers = Object.fromEntries(boundFields.map((field) => [field.name, field.valueAsNumber]));
  const entered = Object.entries(numbers).filter(([, value]) => Number.isFinite(value));
  common.remember({ lock, resource, ...Object.fromEntries(entered) }, link);
  document.body.dataset.state = "stale";
  required("progress").textContent = "Searching for harm...";

  question.abort();
  question = new AbortController();
  const { signal } = question;
  const request = JSON.stringify({ lock, guarded: resource === "guarded", numbers });
  setTimeout(() => signal.aborted || search(request, signal), changed ? settleMillis : 0);
}

/** @param {Answer} answer */
function showAnswer(answer) {
  const separator = answer.class === "pass" ? " " : ": "; // that headline continues its label
  const headline = answer.error ?? answer.label + separator + answer.headline;
  if (required("headline").textContent !== headline) required("headline").textContent = headline; // it is read aloud
  required("outcome").className = answer.class ?? "unknown";
  required("pictures").classList.toggle("failed", Boolean(answer.error));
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

function followLink() {
  const link = common.linked();
  lockChoice.value = link.get("lock") ?? "";
  if (lockChoice.selectedIndex < 0) lockChoice.value = "redlock";
  resourceChoice.value = link.get("resource") === "guarded" ? "guarded" : "plain";
  for (const field of boundFields) {
    const value = parseFloat(link.get(field.name) ?? "");
    field.value = Number.isFinite(value) ? String(value) : field.defaultValue;
  }
  askAgain(null, link);
}

required("choices").addEventListener("input", ({ target }) => askAgain(target));
addEventListener("hashchange", followLink);
followLink();
