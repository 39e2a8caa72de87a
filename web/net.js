// Shows one calm message when the page cannot start, or stops: what happened, and what to do. It is a plain script that
// loads first, so that it works when nothing else does, and in browsers that are too old for the rest.
//
// The program reports a panic with
//   dispatchEvent(new CustomEvent("raftarium:crash", { detail: { title, text, report, recording } }))
// where every field is optional. boot.js reports an `error` that ended the start. Only the first failure is shown: later ones
// follow from it.
"use strict";
(() => {
  let hasFailed = false;

  const TOO_OLD =
    "This browser is too old for Raftarium, which needs Chrome or Edge 117, Firefox 126, Safari 16.5, or a later version.";
  const NO_WEBASSEMBLY =
    "WebAssembly is switched off in this browser, for example by a lockdown mode. Allow it for this page, or open the page in another browser.";
  const FORBIDDEN =
    "The server of this page forbids WebAssembly. Ask whoever published the page to add 'wasm-unsafe-eval' to script-src in the server's content security policy.";
  const FILE =
    "This page was opened as a file, and browsers do not load programs from files. Serve its directory with any web server and open the address of that server. Or make a page that needs none: raftarium site --single-file raft.html";
  const NOT_ARRIVED =
    "A part of the page did not arrive, or was changed on the way. Check the connection and reload the page. If that does not help, clear the browser's cache for this site.";
  const NO_MEMORY = "The browser has too little memory for this page. Close other tabs, then reload it.";
  const FAILED = "This page hit a bug and stopped.";
  const FAILED_AT_START = "This page hit a bug while it was starting. Start over. The report shows what went wrong.";

  // These texts and those of index.html in German.
  const german = {
    "Raftarium cannot start here": "Raftarium kann hier nicht starten",
    "Raftarium has crashed": "Raftarium ist abgestürzt",
    "Reload the page": "Seite neu laden",
    "Save the run": "Lauf sichern",
    "Start over": "Neu beginnen",
    "Copy the report": "Bericht kopieren",
    "Report": "Bericht",
    "Open the run again": "Lauf wieder öffnen",
    "Copied.": "Kopiert.",
    "This browser does not let the page copy text. The report is below.":
      "Dieser Browser erlaubt der Seite kein Kopieren. Der Bericht steht unten.",
    [TOO_OLD]:
      "Dieser Browser ist zu alt für Raftarium. Es braucht mindestens Chrome oder Edge 117, Firefox 126 oder Safari 16.5.",
    [NO_WEBASSEMBLY]:
      "WebAssembly ist in diesem Browser abgeschaltet, etwa durch einen Blockierungsmodus. Erlaube es für diese Seite oder öffne sie in einem anderen Browser.",
    [FORBIDDEN]:
      "Der Server dieser Seite verbietet WebAssembly. Bitte den Betreiber, in der Content Security Policy des Servers 'wasm-unsafe-eval' zu script-src hinzuzufügen.",
    [FILE]:
      "Diese Seite wurde als Datei geöffnet, und aus Dateien laden Browser keine Programme. Stelle ihr Verzeichnis mit einem Webserver bereit und öffne dessen Adresse. Oder erzeuge eine Seite, die keinen braucht: raftarium site --single-file raft.html",
    [NOT_ARRIVED]:
      "Ein Teil der Seite ist nicht angekommen oder wurde unterwegs verändert. Prüfe die Verbindung und lade die Seite neu. Hilft das nicht, leere den Browser-Cache für diese Seite.",
    [NO_MEMORY]:
      "Der Browser hat zu wenig Speicher für diese Seite. Schließe andere Tabs und lade diese Seite neu.",
    [FAILED]: "Diese Seite ist auf einen Fehler im Programm gestoßen und läuft nicht mehr.",
    [FAILED_AT_START]:
      "Diese Seite ist beim Start auf einen Fehler im Programm gestoßen. Beginne neu. Der Bericht zeigt, was schiefging.",
  };
  const translate = (words) => (document.documentElement.lang === "de" && german[words]) || words;

  // What an error that ended the start means. The digests and the server's policy have been checked: a program that does not
  // compile is too new for this browser.
  const reason = (error) => {
    const isA = (...kinds) => kinds.some((kind) => error instanceof kind);
    if (isA(WebAssembly.CompileError, WebAssembly.LinkError)) return TOO_OLD;
    if (isA(RangeError)) return NO_MEMORY;
    return isA(WebAssembly.RuntimeError) ? FAILED_AT_START : NOT_ARRIVED;
  };

  const fail = ({ title, text, report, recording, error }) => {
    if (hasFailed) return;
    hasFailed = true;
    if (error) {
      text = reason(error);
      report = String(error.stack || error);
    }
    document.documentElement.dataset.crashed = "true";
    const show = () => {
      const region = document.querySelector("[data-crash]");
      if (!region) return;
      const put = (name, words) => {
        const element = region.querySelector(`[data-crash-${name}]`);
        if (element && words) element.textContent = translate(words);
      };
      for (const element of region.querySelectorAll("h1, button, a, summary")) element.textContent = translate(element.textContent);
      put("title", title);
      put("text", text);
      put("report", [report || text, navigator.userAgent, location.href].join("\n\n"));
      // A single file has no directory to go to. Moodle may name the file in the query: see `with_file` in address.rs.
      const end = location.pathname.endsWith("/pluginfile.php") ? /[&#]/ : /[?#]/;
      region.querySelector('[data-command="start-afresh"]').href = location.href.split(end)[0];
      if (recording) offerRecording(region, recording);
      const app = document.getElementById("app");
      if (app) app.inert = true;
      region.hidden = false;
      listen(region);
    };
    if (document.readyState === "loading") addEventListener("DOMContentLoaded", show);
    else show();
  };

  // Offers the run as it was: to open it again, or to send it with the report.
  const offerRecording = (region, recording) => {
    const link = region.querySelector('[data-command="save-recording"]');
    if (!link) return;
    link.href = URL.createObjectURL(new Blob([recording], { type: "application/json" }));
    link.hidden = false;
    const again = document.createElement("button");
    again.type = "button";
    again.dataset.command = "reopen";
    again.textContent = translate("Open the run again");
    again.addEventListener("click", () => {
      try {
        // The program removes it when it reads it, so that a run that crashes the page does so only once.
        sessionStorage.setItem("raftarium.reopen", recording);
      } catch {
        // Without storage the page starts a new run; the run can still be saved.
      }
      location.reload();
    });
    link.before(again);
  };

  const listen = (region) => {
    const on = (command, act) => {
      const control = region.querySelector(`[data-command="${command}"]`);
      if (control) control.addEventListener("click", act);
    };
    on("reload", () => location.reload());
    on("copy-report", async () => {
      const feedback = region.querySelector("[data-crash-copied]");
      try {
        await navigator.clipboard.writeText(region.querySelector("[data-crash-report]").textContent);
        feedback.textContent = translate("Copied.");
      } catch {
        region.querySelector("details").open = true;
        feedback.textContent = translate("This browser does not let the page copy text. The report is below.");
      }
    });
  };

  addEventListener("raftarium:crash", (event) => fail(event.detail || {}));

  // Only the page's own scripts count, and they are directly in its directory. Proxies and extensions add scripts of their own, which
  // the policy in index.html blocks or which fail to load.
  const here = new URL("./", location.href).href;
  const isOurs = (address) => address.startsWith(here) && !address.slice(here.length).split(/[?#]/)[0].includes("/");

  // In the capturing phase: the error of a script that did not load does not bubble.
  addEventListener(
    "error",
    (event) => {
      if (!(event.target instanceof HTMLScriptElement)) return stopped(event.error);
      if (!isOurs(event.target.src)) return;
      fail({ text: location.protocol === "file:" ? FILE : NOT_ARRIVED, report: `could not load ${event.target.src}` });
    },
    true,
  );
  addEventListener("unhandledrejection", (event) => stopped(event.reason));

  // A trap of the program that did not report itself. An extension may run WebAssembly in this page, too: then the stack names
  // scripts, but none of ours.
  const stopped = (error) => {
    if (typeof WebAssembly !== "object" || !(error instanceof WebAssembly.RuntimeError)) return;
    const stack = String(error.stack || error);
    const scripts = stack.match(/[\w:-]+:\/\/[^\s)]+/g) || [];
    const named = scripts.filter((address) => !address.startsWith("wasm:"));
    if (named.length > 0 && !named.some(isOurs)) return;
    fail({ title: "Raftarium has crashed", text: FAILED, report: stack });
  };

  // Looks for what the page cannot do without: `:has()` (Firefox 121) and nested style rules (Chrome, Safari 16.5). The versions
  // that we name, as README.md does, also have `subgrid` for presentations and `zoom` for large screens.
  const isTooOld = () => !(CSS.supports("selector(:has(a))") && CSS.supports("selector(&)"));
  if (typeof WebAssembly !== "object") fail({ text: NO_WEBASSEMBLY });
  else if (isTooOld()) fail({ text: TOO_OLD });
  else
    try {
      // Every browser can compile the empty module, unless a content security policy forbids it.
      new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
    } catch (error) {
      fail({ text: FORBIDDEN, report: String(error) });
    }
})();
