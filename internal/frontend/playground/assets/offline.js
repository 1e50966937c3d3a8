"use strict";
// After the first visit the page needs no network. A new version has a new name, and the
// old one's files go.
const version = "{{.Version}}";
const files = ["./", "index.html", "play.js", "risk.html", "risk.js", "bounds.html", "bounds.js", "worker.js", "wasm_exec.js", "holdfast.wasm.gz"];
addEventListener("install", (e) => e.waitUntil(caches.open(version).then((c) => c.addAll(files)).then(() => skipWaiting())));
addEventListener("activate", (e) => e.waitUntil((async () => {
  for (const name of await caches.keys()) if (name.startsWith("holdfast-") && name !== version) await caches.delete(name);
  await clients.claim();
})()));
// Some hosts send index.html on to ./ and risk.html to risk. Browsers refuse a kept answer that
// came that way, and take a copy of it.
addEventListener("fetch", (e) => e.respondWith(caches.match(e.request, { ignoreSearch: true }).then((hit) => hit ? new Response(hit.body, hit) : fetch(e.request))));
