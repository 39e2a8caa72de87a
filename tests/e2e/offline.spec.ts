// The page works offline after it was used once, and a new version is offered instead of replacing the running one.
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import { expect, Lab, longAlone, test } from "./lab.ts";

test.use({ serviceWorkers: "allow" });

/** Waits until the page is stored. */
const ready = (page: Page) => page.evaluate(async () => Boolean((await navigator.serviceWorker.ready).active));

test("the page opens and runs offline after it was used once", async ({ lab, page, context }) => {
  await lab.open({ speed: "1" });
  expect(await ready(page)).toBe(true);
  await context.setOffline(true);
  await page.reload();
  await expect(lab.nodes()).toHaveCount(5);
  await lab.leader();
  await page.goto("./?nodes=3&speed=1");
  await expect(lab.nodes()).toHaveCount(3);
  await lab.leader();
  await context.setOffline(false);
});

test("the offline cache contains only the files that the page needs", longAlone, async ({ lab, page }) => {
  await lab.open();
  await ready(page);
  const cached = await page.evaluate(async () => {
    const names = await caches.keys();
    const keys = await (await caches.open(names[0])).keys();
    return { names, files: keys.map(({ url }) => new URL(url).pathname.split("/").pop()) };
  });
  expect(cached.names).toHaveLength(1);
  expect(cached.files).toContain("");
  expect(cached.files).not.toContain("offline.js");
  expect(cached.files).not.toContain("preview.png");
  expect(cached.files.filter((name) => /\.woff2$/.test(name ?? ""))).toHaveLength(2);
  // One for the page, and one for its worker.
  expect(cached.files.filter((name) => /_bg\.wasm$/.test(name ?? ""))).toHaveLength(2);
});

/** Reads a file of the published page. */
const read = (name: string) => readFile(new URL(name, process.env.RAFTARIUM_FOLDER)).catch(() => undefined);
type Read = (name: string) => Promise<Buffer | string | undefined>;

const CARDS = /cards-[0-9a-f]{16}\.txt/;
const NEW_CARDS = "cards-0000000000000000.txt";

/** A new version with the same files. */
const rebuilt: Read = async (name) =>
  name === "offline.js" ? String(await read(name)).replace('const version = "', 'const version = "x') : read(name);

/** A new version, in which the file of the cards has a new name and the old name is missing. */
const newVersion: Read = async (name) => {
  const keeper = (await read("offline.js"))?.toString() ?? "";
  if (name === "offline.js") return keeper.replace('const version = "', 'const version = "x').replace(CARDS, NEW_CARDS);
  if (name === NEW_CARDS) return read(CARDS.exec(keeper)?.[0] ?? "");
  return CARDS.test(name) ? undefined : read(name);
};

/** Serves the published page on its own port. After `change()`, the answers come from `later`. */
async function serve(later: Read, { first = read as Read, laterStatus = 200 } = {}) {
  let changed = false;
  const kinds: Record<string, string> = { html: "text/html", js: "text/javascript", css: "text/css", wasm: "application/wasm", svg: "image/svg+xml" };
  const server = createServer(async (request, response) => {
    const name = new URL(request.url ?? "/", "http://here").pathname.slice(1) || "index.html";
    const body = await (changed ? later : first)(name);
    if (body === undefined) return response.writeHead(404).end();
    const ending = body.toString().startsWith("<!doctype") ? "html" : (name.split(".").pop() ?? "");
    response.writeHead(changed ? laterStatus : 200, { "content-type": kinds[ending] ?? "application/octet-stream", "cache-control": "no-store" }).end(body);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, change: () => (changed = true), close: () => server.close() };
}

/** Makes the browser check for a new version immediately. */
const update = (page: Page) => page.evaluate(async () => void (await (await navigator.serviceWorker.getRegistration())?.update()));

/** Stops the service workers. A new one may wait for the old one to stop, and Chromium stops no idle worker that a debugger watches. */
async function stopWorkers(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send("ServiceWorker.enable");
  await session.send("ServiceWorker.stopAllWorkers");
  await session.detach();
}

/** Opens the page on that server, waits until it is cached, and pauses it, because Chromium fetches new versions only when idle. */
async function keep(lab: Lab, url: string): Promise<void> {
  // The simulation does not run in a background tab.
  await lab.page.bringToFront();
  await lab.page.goto(`${url}?speed=1`);
  expect(await ready(lab.page)).toBe(true);
  await lab.page.reload();
  await lab.leader();
  await lab.pause();
}

test("a new version is offered, and the cluster keeps running until the offer is accepted", longAlone, async ({ lab, page }) => {
  const site = await serve(rebuilt);
  await keep(lab, site.url);
  site.change();
  await page.evaluate(() => void Object.assign(window, { here: true }));
  await update(page);
  await expect(page.locator("[data-notice]")).toContainText("new version");
  await lab.command("play").click();
  const clock = page.locator("[data-clock]").first();
  await expect(clock, "time runs while the offer is shown").not.toHaveText(await clock.innerText());
  expect(await page.evaluate(() => (window as unknown as { here?: boolean }).here)).toBe(true);
  await Promise.all([page.waitForEvent("load"), page.locator('[data-notice] [data-command="take-version"]').click()]);
  await expect(lab.nodes()).toHaveCount(5);
  await expect.poll(() => page.evaluate(() => caches.keys())).toEqual([expect.stringContaining(" x")]);
  site.close();
});

for (const [what, options, address] of [["a reload", {}, ""], ["a link", longAlone, "?speed=1/2#gallery"]] as const)
  test(`${what} brings the new version without a question`, options, async ({ lab, page, browserName }) => {
    const site = await serve(rebuilt);
    await keep(lab, site.url);
    site.change();
    // On a busy machine the host's answer may come too late. The page then starts, and the next attempt finds the version ready.
    let attempts = 0;
    await expect(async () => {
      if (attempts++ > 0 && browserName === "chromium") await stopWorkers(page);
      await (address ? page.goto("about:blank").then(() => page.goto(site.url + address)) : page.reload()).catch(() => undefined);
      // As in `keep`: a run that plays can take all the time that Chromium would use for the download.
      if (!address) await lab.nodes().first().waitFor().then(() => lab.pause());
      await expect.poll(() => page.evaluate(() => caches.keys()).catch(() => []), { timeout: 5_000 }).toEqual([expect.stringContaining(" x")]);
    }).toPass({ timeout: 45_000 });
    await expect(address ? page.locator("[data-card]").first() : lab.nodes().first()).toBeVisible();
    await expect(page.locator('[data-command="take-version"]')).toHaveCount(0);
    site.close();
  });

test("a tab keeps its version while another tab switches to the new one", longAlone, async ({ lab, page, context }) => {
  const site = await serve(newVersion);
  const other = new Lab(await context.newPage());
  await keep(lab, site.url);
  await keep(other, site.url);
  site.change();
  await update(page);
  const offer = '[data-notice] [data-command="take-version"]';
  await expect(other.page.locator(offer)).toBeVisible();
  await Promise.all([page.waitForEvent("load"), page.locator(offer).click()]);
  await expect(lab.nodes()).toHaveCount(5);

  // The gallery's cards must come from the cache: the new version does not have this file.
  const cards = CARDS.exec(String(await read("offline.js")))![0];
  expect(await other.page.evaluate(async (name) => (await fetch(name)).status, cards)).toBe(200);
  await other.page.locator('[data-place="gallery"]').click();
  await expect(other.page.locator("[data-card]").first()).toBeVisible();
  await other.page.keyboard.press("Escape");
  await Promise.all([other.page.waitForEvent("load"), other.page.locator(offer).press("Enter")]);
  await expect(other.nodes()).toHaveCount(5);

  // The old version is deleted once only one tab is open.
  await page.close();
  await other.page.reload();
  await expect.poll(() => other.page.evaluate(() => caches.keys())).toEqual([expect.stringContaining(" x")]);
  site.close();
});

const project = "<!doctype html><title>Another project</title>";
const anotherProject: Read = async (name) => (name === "index.html" ? project : undefined);
const served: Read = async (name) =>
  name === "offline.js" ? readFile(new URL("../../tools/page-build/src/online.js", import.meta.url)) : project;
for (const [what, options, later] of [
  ["another project", longAlone, anotherProject],
  ["another project that answers every request with its page", longAlone, async () => project],
  // Only this one needs a new service worker.
  ["the page that `cargo xtask run` serves", { tag: "@measure" }, served],
] as [string, { tag?: string | string[] }, Read][])
  test(`a cached page is replaced by ${what}`, options, async ({ lab, page, context, complaints }) => {
    test.setTimeout(300_000);
    complaints.expected = true;
    const site = await serve(later);
    await keep(lab, site.url);
    site.change();
    await page.goto(site.url);
    // The page does not run in a background tab. Until then Chromium is busy, and may put off the check for a new service worker for
    // a minute.
    await (await context.newPage()).bringToFront();
    // The page may reload before the first call returns.
    await expect(async () => {
      // The old worker notices the other two by itself, and a check at the same moment could keep it.
      if (later === served) {
        await stopWorkers(page);
        await update(page).catch(() => undefined);
      }
      await expect(page).toHaveTitle("Another project", { timeout: 5_000 });
    }).toPass({ timeout: 240_000 });
    // A second reload may interrupt a look.
    await expect(async () => {
      expect(await page.evaluate(async () => [await caches.keys(), await navigator.serviceWorker.getRegistrations()])).toEqual([[], []]);
    }).toPass({ timeout: 10_000 });
    site.close();
  });

test("a request from a tab that is still open does not bring the deleted cache back", longAlone, async ({ lab, page, context, complaints }) => {
  complaints.expected = true;
  const site = await serve(anotherProject);
  await keep(lab, site.url);
  site.change();
  const other = await context.newPage();
  await other.goto(site.url, { waitUntil: "commit" });
  await expect(other).toHaveTitle("Another project", { timeout: 30_000 });
  expect(await page.evaluate(async () => (await fetch("icon.svg")).status)).toBe(404);
  expect(await page.evaluate(() => caches.keys())).toEqual([]);
  site.close();
});

test("the stored page stays while the host answers 503 in HTML", longAlone, async ({ lab, page, complaints }) => {
  complaints.expected = true;
  const asked: string[] = [];
  const site = await serve(async (name) => (asked.push(name), "<!doctype html><title>Maintenance</title>"), { laterStatus: 503 });
  await keep(lab, site.url);
  site.change();
  await page.reload();
  // The service worker asks for this after it has judged the host's first answer.
  await expect.poll(() => asked).toContain("index.html");
  await page.reload();
  await expect(lab.nodes()).toHaveCount(5);
  site.close();
});

const withLine = (files: Read, text: string): Read => async (name) =>
  name === "index.html" ? `${await files(name)}<footer hidden>${text}</footer>` : files(name);

test("a page with an added line works offline, and is offered a new version", longAlone, async ({ lab, page, context }) => {
  const site = await serve(withLine(rebuilt, "summer"), { first: withLine(read, "winter") });
  await keep(lab, site.url);
  await context.setOffline(true);
  await page.reload();
  await expect(lab.nodes()).toHaveCount(5);
  await lab.pause();
  await context.setOffline(false);
  site.change();
  await update(page);
  await page.locator('[data-notice] [data-command="take-version"]').click();
  await expect(page.locator("body > footer")).toHaveText("summer");
  await expect(lab.nodes()).toHaveCount(5);
  site.close();
});

test("a line that is added later reaches a visitor who has stored the page", longAlone, async ({ lab, page }) => {
  const site = await serve(withLine(read, "summer"));
  await keep(lab, site.url);
  site.change();
  await page.reload();
  await expect(lab.nodes()).toHaveCount(5);
  const stored = () => page.evaluate(async () => (await caches.match("./"))?.text());
  await expect.poll(stored, { timeout: 60_000 }).toContain("summer");
  await page.reload();
  await expect(page.locator("body > footer")).toHaveText("summer");
  site.close();
});
