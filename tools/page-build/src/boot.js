// Starts the page. `tools/page-build` fills in the names and digests of the built files, and removes these comments.
//
// The browser checks the digests. A file that was changed, or that belongs to another version of the page, does not
// run.
const glue = new URL("@GLUE@", import.meta.url).href;
const glueIntegrity = "@GLUE_INTEGRITY@";
const program = "@WASM@";
const integrity = "@WASM_INTEGRITY@";
const worker = new URL("@WORKER@", import.meta.url).href;
const finder = "@FINDER@";
// The later parts of the program: address, digest for the browser, digest for this script.
const parts = [@PARTS@];
const workerParts = { "@WORKER@": "@WORKER_INTEGRITY@", "@FINDER_GLUE@": "@FINDER_GLUE_INTEGRITY@", [finder]: "@FINDER_INTEGRITY@" };

// The only Trusted Types policy that the page allows. It is created first, so that no other script can use its name. It
// only allows these scripts: the worker, the program's glue, and the service worker for offline use.
const offline = "@OFFLINE@" && new URL("@OFFLINE@", import.meta.url).href;
const policy = globalThis.trustedTypes?.createPolicy("raftarium", {
  createScriptURL: (address) => {
    if (![worker, glue, offline].includes(address)) throw new TypeError(`no script is loaded from ${address}`);
    return address;
  },
});

// `import()` cannot check a digest: if a preloaded file fails its check, Chromium fetches it again without one. A
// script element does check its digest, and later imports of the same address reuse its module.
const loadGlue = async () => {
  await new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.type = "module";
    script.integrity = glueIntegrity;
    script.addEventListener("load", resolve);
    script.addEventListener("error", () => reject(new TypeError(`could not load ${glue}`)));
    script.src = policy ? policy.createScriptURL(glue) : glue;
    document.head.append(script);
  });
  return import(glue);
};

// The program has several parts (tools/splitter): one that shows the cluster, one for everything that can then happen
// on its own, and one for all that a visitor can do. They load in this order. If a function of a later part is called
// earlier, a synchronous request loads its part while the page waits. All parts need the same imports and options, but
// wasm-bindgen's glue does not export them. So `start` intercepts them on their way to the browser.
let join;
let joined = 0;
let waiting = new AbortController();
let instantiated;
const options = new Promise((resolve) => (instantiated = resolve));

const fetchPart = async ([address, integrity]) => {
  const response = await fetch(new URL(address, import.meta.url), { integrity, credentials: "same-origin", priority: "low", signal: waiting.signal });
  if (!response.ok) throw new Error(`${response.url} answered ${response.status} ${response.statusText}`);
  const bytes = await response.arrayBuffer();
  return WebAssembly.compile(bytes, ...(await options));
};

// Loads the next parts, until there are `count`.
const load = async (count) => {
  while (joined < count) join(joined, await fetchPart(parts[joined]));
};

const loadAtOnce = (count) => {
  if (joined >= count) return;
  waiting.abort();
  waiting = new AbortController();
  try {
    while (joined < count) {
      const [name, , digest] = parts[joined];
      const { href } = new URL(name, import.meta.url);
      const request = new XMLHttpRequest();
      request.open("GET", href, false);
      // A synchronous request can only return text. With this encoding, each character is a byte.
      request.overrideMimeType("text/plain; charset=x-user-defined");
      request.send();
      if (request.status !== 200) throw new Error(`${href} answered ${request.status} ${request.statusText}`);
      const bytes = Uint8Array.from(request.responseText, (letter) => letter.charCodeAt(0));
      if (sha256(bytes) !== digest) throw new TypeError(`${href} arrived changed`);
      join(joined, bytes);
    }
  } catch (error) {
    fall(error);
    throw error;
  }
};

const start = async (glue, response, early) => {
  const ways = { instantiate: WebAssembly.instantiate, instantiateStreaming: WebAssembly.instantiateStreaming };
  const loaders = Object.fromEntries(parts.map((_, part) => [part + 1, () => loadAtOnce(part + 1)]));
  for (const [name, way] of Object.entries(ways))
    WebAssembly[name] = async (program, imports, ...more) => {
      instantiated(more);
      const made = await way(program, { ...imports, parts: loaders }, ...more);
      // The fonts load after the program, so that they do not delay it.
      for (const font of ["1em Inter", '1em "JetBrains Mono"']) document.fonts.load(font).catch(() => {});
      join = (part, compiled) => {
        if (part !== joined) return;
        const module = compiled instanceof WebAssembly.Module ? compiled : new WebAssembly.Module(compiled, ...more);
        new WebAssembly.Instance(module, { ...imports, first: (made.instance ?? made).exports });
        joined += 1;
      };
      for (const part of await early) join(joined, part);
      return made;
    };
  await glue.default({ module_or_path: response });
  Object.assign(WebAssembly, ways);
};

// What an earlier visit has stored: a run to open again, or only that there was a visit.
const stored = () => {
  try {
    return { run: localStorage.getItem("raftarium.run") || sessionStorage.getItem("raftarium.reopen"), visit: localStorage.getItem("raftarium.newcomer") };
  } catch {
    // The browser may forbid storage.
    return {};
  }
};

// Resolves when the visitor begins to use the page: when the pointer reaches something that can be clicked, or with the
// first touch or key.
const used = new Promise((resolve) => {
  const targets = "a, button, input, select, summary, [tabindex], [data-node], [data-link]";
  const watch = (event) => {
    if (event.type === "pointerover" && !event.target.closest?.(targets)) return;
    for (const kind of kinds) removeEventListener(kind, watch, true);
    resolve();
  };
  const kinds = ["pointerover", "pointerdown", "keydown", "wheel", "focusin", "dragover"];
  for (const kind of kinds) addEventListener(kind, watch, { capture: true, passive: true });
});

// SHA-256 (FIPS 180-4), because the browser's own functions are asynchronous. The constants are the first 32 bits of
// the fractional parts of the square and cube roots of the first primes.
const sha256 = (bytes) => {
  const primes = [];
  for (let n = 2; primes.length < 64; n += 1) if (primes.every((prime) => n % prime)) primes.push(n);
  const fraction = (root) => ((root % 1) * 2 ** 32) | 0;
  const rounds = primes.map((prime) => fraction(Math.cbrt(prime)));
  const state = Int32Array.from(primes.slice(0, 8), (prime) => fraction(Math.sqrt(prime)));
  const message = new DataView(new ArrayBuffer((((bytes.length + 8) >> 6) + 1) << 6));
  new Uint8Array(message.buffer).set(bytes);
  message.setUint8(bytes.length, 128);
  message.setBigUint64(message.byteLength - 8, BigInt(bytes.length * 8));
  const turned = (word, by) => (word >>> by) | (word << (32 - by));
  const schedule = new Int32Array(64);
  for (let block = 0; block < message.byteLength; block += 64) {
    let [a, b, c, d, e, f, g, h] = state;
    for (let t = 0; t < 64; t += 1) {
      const [near, far] = [schedule[t - 2], schedule[t - 15]];
      schedule[t] = t < 16 ? message.getInt32(block + 4 * t) :
        schedule[t - 16] + (turned(far, 7) ^ turned(far, 18) ^ (far >>> 3)) +
        schedule[t - 7] + (turned(near, 17) ^ turned(near, 19) ^ (near >>> 10));
      const one = (h + (turned(e, 6) ^ turned(e, 11) ^ turned(e, 25)) + ((e & f) ^ (~e & g)) + rounds[t] + schedule[t]) | 0;
      const two = ((turned(a, 2) ^ turned(a, 13) ^ turned(a, 22)) + ((a & b) ^ (a & c) ^ (b & c))) | 0;
      [a, b, c, d, e, f, g, h] = [(one + two) | 0, a, b, c, (d + one) | 0, e, f, g];
    }
    [a, b, c, d, e, f, g, h].forEach((word, place) => (state[place] += word));
  }
  return Array.from(state, (word) => (word >>> 0).toString(16).padStart(8, "0")).join("");
};

// `new Worker` cannot check digests. So this fetches the worker's files with their digests first, compiles the program,
// and sends it to the worker.
const startWorker = async () => {
  let program;
  for (const [part, integrity] of Object.entries(workerParts)) {
    const response = await fetch(new URL(part, import.meta.url), { integrity, credentials: "same-origin" });
    if (!response.ok) throw new Error(`${response.url} answered ${response.status} ${response.statusText}`);
    if (part === finder) program = await WebAssembly.compile(await response.arrayBuffer());
  }
  const started = new Worker(policy ? policy.createScriptURL(worker) : worker, { type: "module" });
  started.postMessage(program);
  return started;
};
addEventListener("raftarium:worker", ({ detail }) => {
  detail.worker = startWorker();
});

// The gallery's cards and the tour's chapters load when the user opens them.
const fetchText = async (address, integrity) => {
  const response = await fetch(new URL(address, import.meta.url), { integrity, credentials: "same-origin" });
  if (!response.ok) throw new Error(`${response.url} answered ${response.status} ${response.statusText}`);
  return response.text();
};
addEventListener("raftarium:gallery", ({ detail }) => {
  detail.gallery = fetchText("@GALLERY@", "@GALLERY_INTEGRITY@");
});
addEventListener("raftarium:tour", ({ detail }) => {
  detail.tour = fetchText("@TOUR@", "@TOUR_INTEGRITY@");
});

// After the first visit, the page also works without a network. If there is a new version, the page offers it, and
// loads it only if the user accepts. So a running cluster is never interrupted.
const keepForLater = async () => {
  try {
    const script = policy ? policy.createScriptURL(offline) : offline;
    const registration = await navigator.serviceWorker.register(script, { updateViaCache: "none" });
    const ready = () => {
      if (registration.waiting && navigator.serviceWorker.controller) dispatchEvent(new CustomEvent("raftarium:version"));
    };
    registration.addEventListener("updatefound", () => registration.installing?.addEventListener("statechange", ready));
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

// net.js explains the error to the user.
const fall = (error) => dispatchEvent(new CustomEvent("raftarium:crash", { detail: { error } }));

try {
  // net.js has already reported that this browser is too old.
  if (document.documentElement.dataset.crashed) throw new TypeError("this browser cannot run the page");
  const query = new URLSearchParams(location.search);
  const embedded = self !== top || query.get("embed") === "1";
  const live = query.has("live");
  // These need the whole program at the start: links to a run or into the tour, embedded pages, running clusters, and
  // saved runs. So do pages that work offline, because Chromium does not pass synchronous requests to their service worker.
  // On a second visit, the page has more controls, which need the second part.
  const { run, visit } = stored();
  const isWhole = embedded || live || location.hash || run || navigator.serviceWorker?.controller;
  const needed = parts.slice(0, isWhole ? parts.length : Number(Boolean(visit)));
  const early = Promise.all(needed.map(fetchPart));
  const [module, response] = await Promise.all([
    loadGlue(),
    fetch(new URL(program, import.meta.url), { integrity, credentials: "same-origin" }),
  ]);
  if (!response.ok) throw new Error(`${response.url} answered ${response.status} ${response.statusText}`);
  await start(module, response, early);
  // If a part does not load here, the first call that needs it tries again, and reports the error.
  await load(Math.min(1, parts.length)).catch(() => {});
  if (!isWhole) await used;
  await load(parts.length).catch(() => {});
  // A page that watches a cluster must have the version of the program that serves it.
  if (offline && !embedded && !live && location.protocol !== "file:") keepForLater();
} catch (error) {
  fall(error);
}
