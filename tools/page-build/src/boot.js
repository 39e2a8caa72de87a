// Loads the page's files, and starts its program. `tools/page-build` fills in the built files, and removes these comments.

/** @typedef {{ name: string, integrity: string, size: number }} PageFile */
/** @type {Record<"program" | "worker" | "finder" | "cards" | "tour", PageFile>} */
const files = JSON.parse('@FILES@');
/** @type {string} The address of the service worker, or "" if this build has none. */
const serviceWorker = "@OFFLINE@";

// The only Trusted Types policy that the page allows. It is created first, so that no other script can use its name.
const policy = globalThis.trustedTypes?.createPolicy("raftarium", { createScriptURL: (address) => address });
/** @param {string} address */
const trusted = (address) => policy?.createScriptURL(address) ?? address;

// This script is asynchronous, so that the download does not wait for the stylesheet. When the document is parsed, net.js
// and wasm-bindgen's glue have run.
const parsed = new Promise((resolve) => {
  if (document.readyState === "loading") addEventListener("DOMContentLoaded", resolve);
  else resolve(undefined);
});

// `raftarium site --single-file` inlines this script, and puts the files into the document.
const isSingleFile = !document.querySelector("script[src*=boot-]");

/** @param {PageFile} file */
const unpack = async ({ name }) => {
  await parsed;
  const text = atob(document.querySelector(`script[data-file="${name}"]`)?.textContent ?? "");
  const packed = new Blob([Uint8Array.from(text, (character) => character.charCodeAt(0))]);
  return new Response(packed.stream().pipeThrough(new DecompressionStream("deflate"))).arrayBuffer();
};

/** @param {PageFile} file */
const download = async ({ name, integrity }) => {
  const response = await fetch(new URL(name, import.meta.url), { integrity });
  if (!response.ok) throw new Error(`${response.url} answered ${response.status} ${response.statusText}`);
  return response.arrayBuffer();
};

/** @type {Map<PageFile, Promise<ArrayBuffer>>} */
const loaded = new Map();

// Loads a file once, or again after a failure. A file that was changed, or that belongs to another version, is refused.
/** @param {PageFile} file */
const load = (file) => {
  const bytes = loaded.get(file) ?? (isSingleFile ? unpack(file) : download(file));
  loaded.set(file, bytes);
  bytes.catch(() => loaded.delete(file));
  return bytes;
};

// With `integrity`, fetch shows nothing before the last byte, so this compares the digest itself. Browsers offer that only
// on HTTPS and localhost. Elsewhere the progress bar has no value.
/** @param {PageFile} file */
const loadWithProgress = async (file) => {
  if (isSingleFile || !crypto.subtle) return load(file);
  const request = new XMLHttpRequest();
  request.open("GET", new URL(file.name, import.meta.url));
  request.responseType = "arraybuffer";
  // For a compressed response, some browsers count unpacked bytes, and then give no total.
  request.onprogress = ({ loaded, total }) =>
    document.querySelector("[data-starting] progress")?.setAttribute("value", String(loaded / (total || file.size)));
  request.send();
  await new Promise((resolve) => (request.onloadend = resolve));
  if (request.status !== 200) throw new Error(`${file.name} answered ${request.status} ${request.statusText}`);
  /** @type {ArrayBuffer} */
  const bytes = request.response;
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-384", bytes));
  if (`sha384-${btoa(String.fromCharCode(...digest))}` !== file.integrity) throw new TypeError(`${file.name} arrived changed`);
  return bytes;
};

/** @type {string | undefined} */
let workerAddress;

// `new Worker` cannot check a digest, so the worker starts from bytes that have been checked.
const startWorker = async () => {
  const [script, program] = await Promise.all([load(files.worker), load(files.finder).then((bytes) => WebAssembly.compile(bytes))]);
  workerAddress ??= URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  const worker = new Worker(trusted(workerAddress));
  worker.postMessage(program);
  return worker;
};

/** @param {PageFile} file */
const loadText = async (file) => new TextDecoder().decode(await load(file));

// The program asks for these with an event: see `request_boot_resource`.
const resources = { worker: startWorker, cards: () => loadText(files.cards), tour: () => loadText(files.tour) };
for (const [name, get] of Object.entries(resources))
  addEventListener(`raftarium:${name}`, (event) => {
    if (event instanceof CustomEvent) event.detail[name] = get();
  });

// After the first visit, the page also works without a network. If there is a new version, the page offers it, and
// loads it only if the user accepts. So a running cluster is never interrupted.
const storeForOfflineUse = async () => {
  try {
    const registration = await navigator.serviceWorker.register(trusted(serviceWorker), { updateViaCache: "none" });
    const ready = () => {
      if (registration.waiting && navigator.serviceWorker.controller) dispatchEvent(new CustomEvent("raftarium:version"));
    };
    const watch = () => registration.installing?.addEventListener("statechange", ready);
    registration.addEventListener("updatefound", watch);
    // The browser may have found the new version before this page started.
    watch();
    ready();
    addEventListener("raftarium:take-version", () => {
      // The new version was accepted in another tab.
      if (!registration.waiting) return location.reload();
      navigator.serviceWorker.addEventListener("controllerchange", () => location.reload(), { once: true });
      registration.waiting.postMessage("take over");
    });
    navigator.serviceWorker.controller?.postMessage("started");
  } catch {
    // The browser has no service workers, or does not allow them here.
  }
};

// A reload must bring the newest version, and a link may need it. The stored page would otherwise run until the user
// accepts the offer. Resolves to true if a new version has taken over, so that the page must be loaded again.
const takeNewVersion = async () => {
  const [navigation] = performance.getEntriesByType("navigation");
  const isReload = navigation instanceof PerformanceNavigationTiming && navigation.type === "reload";
  if (!serviceWorker || !navigator.serviceWorker?.controller || self !== top || !(isReload || location.hash)) return false;
  // Servers that disagree about the version must not cause one reload after the other.
  const mark = "raftarium.updated";
  if (sessionStorage.getItem(mark)) return sessionStorage.removeItem(mark), false;
  const registration = await navigator.serviceWorker.getRegistration();
  if (!registration) return false;
  /** @param {number} ms @param {Promise<unknown>} promise */
  const within = (ms, promise) => Promise.race([promise.then(() => true, () => false), new Promise((resolve) => setTimeout(resolve, ms, false))]);
  /** @param {EventTarget} target @param {string} type */
  const next = (target, type) => new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));
  // A network that does not answer must not keep the stored page from starting.
  await within(1000, registration.update());
  if (registration.installing) await within(15_000, next(registration.installing, "statechange"));
  if (!registration.waiting) return false;
  registration.waiting.postMessage("take over");
  if (!(await within(3000, next(navigator.serviceWorker, "controllerchange")))) return false;
  sessionStorage.setItem(mark, "yes");
  return true;
};

try {
  const query = new URLSearchParams(location.search);
  // An address such as #tour cannot be shown without its text.
  if (location.hash.startsWith("#tour")) void load(files.tour);
  // The program does not start before this is known, because it would change an address that it cannot read.
  const [program, isOutdated] = await Promise.all([loadWithProgress(files.program), takeNewVersion().catch(() => false), parsed]);
  if (isOutdated) await new Promise(() => location.reload());
  // net.js has already reported that this browser is too old, or that a script is missing.
  if (document.documentElement.dataset.crashed) throw new TypeError("this browser cannot run the page");
  // The fonts load after the program, so that they do not delay it.
  for (const font of ["1em Inter", '1em "JetBrains Mono"']) document.fonts.load(font).catch(() => {});
  await wasm_bindgen({ module_or_path: program });
  if (!isSingleFile && query.get("embed") !== "1") {
    // No later click waits for the network. If a file fails here, the click that needs it tries again.
    await Promise.allSettled([files.tour, files.cards, files.worker, files.finder].map(load));
    // A page that watches a cluster must have the version of the program that serves it.
    if (serviceWorker && self === top && !query.has("live")) void storeForOfflineUse();
  }
} catch (error) {
  await parsed;
  // net.js explains the error to the user.
  dispatchEvent(new CustomEvent("raftarium:crash", { detail: { error } }));
}
