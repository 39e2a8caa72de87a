// How the page starts, and the errors it shows when it cannot.
import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { download } from "./download.ts";
import { expect, long, test } from "./lab.ts";

/** Appends to a file as it is served, and sets its Cache-Control header. */
async function tamper(page: Page, glob: RegExp, add: string, keep: string) {
  await page.route(glob, async (route) => {
    const response = await route.fetch();
    const body = Buffer.concat([await response.body(), Buffer.from(add)]);
    await route.fulfill({ response, headers: { ...response.headers(), "cache-control": keep }, body });
  });
}

test("the page starts under a sub-path", long, async ({ page }) => {
  await page.goto("./");
  await expect(page.locator("#app > *").first()).toBeVisible();
  await expect(page.locator("[data-crash]")).toBeHidden();
  expect(new URL(page.url()).pathname).not.toBe("/");
});

test("WebAssembly file has the MIME type that streaming compilation needs", long, async ({ page }) => {
  const wasm = page.waitForResponse(/_bg\.wasm$/);
  await page.goto("./");
  expect((await wasm).headers()["content-type"]).toBe("application/wasm");
});

test("page has a link preview image that it never loads itself", long, async ({ page }) => {
  const asked: string[] = [];
  page.on("request", (request) => asked.push(request.url()));
  await page.goto("./");
  await expect(page.locator("#app > *").first()).toBeVisible();
  const named = async (name: string) => page.locator(`meta[property="${name}"]`).getAttribute("content");
  const picture = await page.request.get((await named("og:image")) ?? "");
  expect(picture.headers()["content-type"]).toBe("image/png");
  const png = await picture.body();
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([1200, 630]);
  expect([await named("og:image:width"), await named("og:image:height")]).toEqual(["1200", "630"]);
  expect(await named("og:title")).toBe(await page.title());
  expect(asked.filter((url) => url.includes("preview"))).toEqual([]);
});

test("page has no inline scripts, styles or event handlers", async ({ page }) => {
  const html = await (await page.request.get("./")).text();
  expect(html).not.toMatch(/<style|\sstyle=|\son\w+=|javascript:/i);
  expect(html.match(/<script(?![^>]*\ssrc=)/g)).toBeNull();
});

test("release build has the strict policy of the source", async ({ page }) => {
  const policyIn = (html: string) => /content="(default-src[^"]*)"/.exec(html)?.[1];
  const policy = policyIn(await (await page.request.get("./")).text());
  expect(policy).toContain("require-trusted-types-for");
  expect(policy).toBe(policyIn(await readFile(new URL("../../index.html", import.meta.url), "utf8")));
});

test("content security policy blocks eval and raw HTML", async ({ page, complaints }) => {
  complaints.expected = true;
  await page.goto("./");
  const blocked = await page.evaluate(async () => {
    const attempt = (act: () => void) => {
      try {
        act();
        return "ran";
      } catch (error) {
        return (error as Error).name;
      }
    };
    return {
      markup: attempt(() => {
        document.createElement("p").innerHTML = "<b>raw</b>";
      }),
      code: attempt(() => {
        setTimeout("1");
      }),
      // In a timeout, because code that the debugger calls directly may use eval.
      eval: await new Promise((resolve) => setTimeout(() => resolve(attempt(() => (0, eval)("1"))))),
    };
  });
  expect(blocked).toEqual({ markup: "TypeError", code: "TypeError", eval: "EvalError" });
});

const marks = '\nglobalThis.document?.documentElement.setAttribute("data-changed", "ran");';
const parts: [string, RegExp, string][] = [
  ["program", /_bg\.wasm$/, "\0"],
  ["glue", /raftarium-web-[0-9a-f]+\.js$/, marks],
  ["boot script", /boot-[0-9a-f]+\.js$/, marks],
];
// With `no-store` the browser fetches the file again for each request, so each request needs the integrity check.
for (const keep of ["no-cache", "no-store"])
  for (const [name, glob, add] of parts) {
    test(`modified ${name} (${keep}) does not run, and the page reports it`, keep === "no-store" ? {} : long, async ({ page, complaints }) => {
      complaints.expected = true;
      await tamper(page, glob, add, keep);
      await page.goto("./");
      await expect(page.locator("[data-crash]")).toBeVisible();
      await expect(page.locator("[data-crash-text]")).toContainText("did not arrive, or was changed on the way");
      await expect(page.locator("#app > *")).toHaveCount(0);
      await expect(page.locator("html")).not.toHaveAttribute("data-changed");
    });
  }

for (const origin of ["secure", "insecure"])
  test(`program with one changed byte does not run on an origin that is ${origin}`, async ({ page, complaints }) => {
    complaints.expected = true;
    if (origin === "insecure") await page.addInitScript(() => Reflect.deleteProperty(Crypto.prototype, "subtle"));
    await page.goto("./");
    await expect(page.locator("#app > *").first()).toBeVisible();
    await page.route(/raftarium-web-\w+\.wasm$/, async (route) => {
      const response = await route.fetch();
      const body = await response.body();
      body.write("Nine", body.indexOf("Five computers"));
      await route.fulfill({ response, body });
    });
    await page.reload();
    await expect(page.locator("[data-crash-text]")).toContainText("did not arrive, or was changed on the way");
  });

for (const [name, glob] of parts) {
  test(`missing ${name} shows an error with a reload button`, long, async ({ page, complaints }) => {
    complaints.expected = true;
    await page.route(glob, (route) => route.fulfill({ status: 404, body: "gone" }));
    await page.goto("./");
    await expect(page.locator("[data-crash]")).toBeVisible();
    await expect(page.locator("[data-crash] [data-command=reload]")).toBeVisible();
  });
}

test("first crash report stays visible when another one follows", long, async ({ page }) => {
  await page.goto("./");
  await expect(page.locator("#app > *").first()).toBeVisible();
  await page.evaluate(() => {
    for (const text of ["the first", "the second"])
      dispatchEvent(new CustomEvent("raftarium:crash", { detail: { title: "Stopped", text, report: `report of ${text}` } }));
  });
  await expect(page.locator("[data-crash-text]")).toHaveText("the first");
  await page.locator("[data-crash] summary").click();
  await expect(page.locator("[data-crash-report]")).toContainText("report of the first");
});

test("recording can be saved from the error page after a panic", async ({ lab, page, complaints }) => {
  complaints.expected = true;
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  const { bytes } = await download(page, async () => {
    await page.evaluate(() => dispatchEvent(new CustomEvent("raftarium:panic")));
    await expect(page.locator("[data-crash]")).toBeVisible();
    await expect(page.locator("#app")).toBeHidden();
    await page.locator('[data-command="save-recording"]').click();
  });
  const recording = JSON.parse(bytes.toString());
  expect(Number.parseInt(recording.seed, 16)).toBe(0x2a);
});

test("page opened as a file explains why it cannot start", long, async ({ page, complaints, browserName }) => {
  complaints.expected = true;
  await page.goto(new URL("index.html", process.env.RAFTARIUM_FOLDER).href);
  // Firefox does not run the scripts of a page opened as a file, so the static text stays. Some test machines have settings
  // that allow it, and there the page starts.
  const lives = page.locator("[data-node]").first();
  if (browserName === "firefox") await expect(page.locator("[data-starting]", { hasText: "not as a file" }).or(lives)).toBeVisible();
  else await expect(page.locator("[data-crash-text]")).toContainText("was opened as a file");
});

test("page explains that it needs JavaScript when scripts are disabled", { tag: ["@chromium", ...long.tag] }, async ({ browser, baseURL }) => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  const page = await context.newPage();
  await page.goto(baseURL ?? "");
  // Playwright cannot read text in `noscript`, but it can check that the element is visible.
  await expect(page.locator("noscript > .crash")).toBeVisible();
  await context.close();
});

test("package-lock.json contains no registry URLs", async () => {
  const lock = await readFile(new URL("../../package-lock.json", import.meta.url), "utf8");
  expect(lock).not.toMatch(/"resolved"/);
});

test("page works when scripts added by proxies or extensions fail to load", long, async ({ lab, page, complaints }) => {
  complaints.expected = true;
  // Cloudflare adds both to the pages it proxies. The content security policy blocks the first.
  const foreign = ["https://static.invalid/beacon.min.js", "./cdn-cgi/scripts/email-decode.min.js"];
  await page.route(({ pathname }) => pathname.endsWith("/"), async (route) => {
    const response = await route.fetch();
    const scripts = foreign.map((address) => `<script src="${address}"></script>`);
    await route.fulfill({ response, body: (await response.text()) + scripts.join("") });
  });
  await lab.open({ speed: "1" });
  await expect(page.locator("script[src*=beacon], script[src*=email]")).toHaveCount(2);
  await lab.leader();
  await expect(page.locator("[data-crash]")).toBeHidden();
});

test("only a WebAssembly trap in the page's own program stops the page", long, async ({ lab, page, complaints }) => {
  complaints.expected = true;
  await lab.open();
  const trap = (script: string) =>
    page.evaluate((script) => {
      const error = new WebAssembly.RuntimeError("unreachable");
      error.stack = `RuntimeError: unreachable\n    at wasm://wasm/0a1b:wasm-function[7]:0x2\n    at run (${script}:1:2)`;
      dispatchEvent(new ErrorEvent("error", { error }));
    }, script);
  await trap("chrome-extension://abcdef/content.js");
  await expect(page.locator("[data-crash]")).toBeHidden();
  await trap(new URL("raftarium-web-0.js", page.url()).href);
  await expect(page.locator("[data-crash-text]")).toHaveText("This page hit a bug and stopped.");
});

// Simulate older browsers by removing features from this one.
const older: [string, () => void][] = [
  [
    "has no nested style rules, as Safari 16.4",
    () => {
      const supports = CSS.supports.bind(CSS);
      CSS.supports = (condition: string) => !condition.includes("&") && supports(condition);
    },
  ],
  [
    "has no :has(), as Firefox 120",
    () => {
      const supports = CSS.supports.bind(CSS);
      CSS.supports = (condition: string) => !condition.includes(":has") && supports(condition);
    },
  ],
];
for (const [what, age] of older)
  test(`browser that ${what} is reported as too old`, long, async ({ page, complaints }) => {
    complaints.expected = true;
    await page.addInitScript(age);
    for (const [language, sentence] of [
      ["en", "This browser is too old for Raftarium, which needs Chrome or Edge 117, Firefox 126, Safari 16.5, or a later version."],
      ["de", "Dieser Browser ist zu alt für Raftarium. Es braucht mindestens Chrome oder Edge 117, Firefox 126 oder Safari 16.5."],
    ]) {
      await page.goto(`./?lang=${language}`);
      await expect(page.locator("[data-crash-text]")).toHaveText(sentence);
      await expect(page.locator("[data-starting]")).toBeHidden();
      await expect(page.locator("#app > *")).toHaveCount(0);
    }
  });

test("page reports that WebAssembly is disabled", long, async ({ page, complaints }) => {
  complaints.expected = true;
  await page.addInitScript(() => Reflect.deleteProperty(globalThis, "WebAssembly"));
  await page.goto("./?lang=en");
  await expect(page.locator("[data-crash-text]")).toContainText("WebAssembly is switched off in this browser");
});

test("browser that cannot compile the program is reported as too old", long, async ({ page, complaints }) => {
  complaints.expected = true;
  await page.addInitScript(() => {
    WebAssembly.instantiateStreaming = WebAssembly.instantiate = () => Promise.reject(new WebAssembly.CompileError("invalid opcode"));
  });
  await page.goto("./?lang=en");
  await expect(page.locator("[data-crash-text]")).toContainText("too old for Raftarium");
});

test("cluster keeps running while the browser translates the page", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.pause();
  // Replace translatable text nodes with elements, as browsers do.
  await page.evaluate(() => {
    const texts: Text[] = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) texts.push(walker.currentNode as Text);
    for (const text of texts) {
      if (!text.data.trim() || text.parentElement?.closest('[translate="no"], .notranslate, script')) continue;
      const font = document.createElement("font");
      font.textContent = text.data;
      text.replaceWith(font);
    }
  });
  await lab.command("play").click();
  await lab.leader();
  const clock = page.locator("[data-clock]").first();
  await expect(clock).not.toHaveText(await clock.innerText());
});

test("web app manifest identifies the app by the URL of the page", { tag: ["@chromium", ...long.tag] }, async ({ page }) => {
  await page.goto("./");
  const session = await page.context().newCDPSession(page);
  const { manifest } = await session.send("Page.getAppManifest");
  expect((manifest as { id?: string }).id).toBe(new URL("./", page.url()).href);
});
