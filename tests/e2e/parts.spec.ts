// The program has three parts (tools/splitter): what shows the cluster, what a visitor needs who watches, and the rest, which loads when the
// visitor uses the page. Only the published page is split.
import type { Page } from "@playwright/test";
import { expect, longAlone, test } from "./lab.ts";

const WATCH = /watch-[0-9a-f]+\.wasm$/;
const REST = /rest-[0-9a-f]+\.wasm$/;
const WAITED = "xmlhttprequest";

/** How a part was requested so far: with "fetch" by callers that can wait, with `WAITED` by those that cannot. */
const asked = (page: Page, part = REST) =>
  page.evaluate(
    (part) =>
      performance
        .getEntriesByType("resource")
        .filter(({ name }) => new RegExp(part).test(name))
        .map((entry) => (entry as PerformanceResourceTiming).initiatorType),
    part.source,
  );

/** Blocks requests for a part by callers that can wait. The others get it. */
async function hold(page: Page, part = REST): Promise<void> {
  await page.route(part, (route) => (route.request().resourceType() === "fetch" ? undefined : route.continue()));
}

/** Moves the pointer to a button, as a visitor does who begins to use the page. */
const use = (page: Page) => page.locator('[data-command="menu"]').hover();

test.beforeEach(async ({ page }) => {
  const boot = await (await page.request.get("./")).text();
  const script = /src="?(\.\/boot-[0-9a-f]+\.js)/.exec(boot)?.[1] ?? "";
  const text = await (await page.request.get(script)).text();
  expect(text, "the program of this page is split").toContain("./rest-");
});

for (const [who, viewport, locale] of [
  ["on a wide screen", { width: 1280, height: 720 }, "en"],
  ["on a phone, in German", { width: 390, height: 844 }, "de"],
] as const)
  test.describe(who, () => {
    test.use({ viewport, locale });

    test("the cluster is shown with the first part alone on a first visit", locale === "en" ? {} : longAlone, async ({ lab, page }) => {
      await hold(page, WATCH);
      await page.goto("./");
      await expect(lab.nodes().first()).toBeVisible();
      // The first part suffices until the page's clock shows 150 ms (split.mjs). A slow machine may have passed that already.
      const waited = await page.evaluate(
        async ([part, way]) => {
          const clock = () => Number.parseFloat(document.querySelector("[data-clock]")!.textContent!.replace(",", ".")) * 1000;
          const requests = () => performance.getEntriesByType("resource") as PerformanceResourceTiming[];
          for (;;) {
            const found = requests().some(({ name, initiatorType }) => new RegExp(part!).test(name) && initiatorType === way);
            if (clock() >= 150) return false;
            if (found) return true;
            await new Promise(requestAnimationFrame);
          }
        },
        [WATCH.source, WAITED],
      );
      expect(waited, "the second part was requested by a caller that cannot wait").toBe(false);
    });

    test("a visitor who only watches does not load the rest of the program", locale === "de" ? {} : longAlone, async ({ lab, page }) => {
      await page.goto("./");
      await expect(lab.nodes().first()).toBeVisible();
      await expect(page.locator('[data-node][data-role="leader"]')).toHaveCount(1, { timeout: 30_000 });
      expect(await asked(page, WATCH)).toEqual(["fetch"]);
      expect(await asked(page)).toEqual([]);
    });
  });

test("the rest of the program is loaded once, when the visitor begins to use the page", async ({ lab, page }) => {
  await lab.open();
  await expect.poll(() => asked(page, WATCH)).toEqual(["fetch"]);
  expect(await asked(page)).toEqual([]);
  await use(page);
  await expect.poll(() => asked(page)).toEqual(["fetch"]);
  await lab.choose("keys");
  expect(await asked(page)).toEqual(["fetch"]);
});

test("a command that needs the rest loads it immediately if it is missing", longAlone, async ({ lab, page }) => {
  await hold(page);
  await lab.open();
  await lab.choose("keys");
  expect(await asked(page)).toContain(WAITED);
  await page.keyboard.press("Escape");
  await lab.leader();
  await expect(page.locator("[data-crash]")).toBeHidden();
});

test("texts stored in the rest are complete when opened before it has loaded", async ({ lab, page }) => {
  await hold(page);
  await lab.open();
  await lab.choose("find");
  const rules = page.locator('[data-dialog="find"] [data-field="rule"] option');
  await expect(rules.filter({ hasText: "majority" }).first()).toBeAttached();
  await page.keyboard.press("Escape");
  await lab.choose("glossary");
  const word = page.locator('[data-dialog="glossary"] [data-word="consensus"]');
  await expect(word).toContainText("Several nodes agree on the same commands in the same order.");
  expect(await asked(page)).toContain(WAITED);
  expect(await page.content(), "no null characters in place of text").not.toContain("\0");
});

for (const [name, add, status] of [
  ["changed", "\0", 200],
  ["missing", "", 404],
] as const)
  test(`the page reports an error on first use if the file with the rest is ${name}`, name === "changed" ? {} : longAlone, async ({ lab, page, complaints }) => {
    complaints.expected = true;
    await page.route(REST, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, status, body: Buffer.concat([await response.body(), Buffer.from(add)]) });
    });
    await lab.open();
    await use(page);
    await expect.poll(() => asked(page)).toContain("fetch");
    await expect(page.locator("[data-crash]")).toBeHidden();
    await page.locator("body").press("?");
    await expect(page.locator("[data-crash-text]")).toContainText("did not arrive, or was changed on the way");
  });

test("a page opened from a link waits for the rest and requests it once", async ({ lab, page }) => {
  await page.goto("./#tour");
  await expect(lab.nodes().first()).toBeVisible();
  expect(await asked(page)).toEqual(["fetch"]);
});

test("a page that restores a stored run waits for the rest and requests it once", async ({ lab, page }) => {
  await lab.open();
  await lab.command("play").click();
  await lab.submit("set x 1");
  await expect.poll(() => page.evaluate(() => localStorage.getItem("raftarium.run"))).toBeTruthy();
  await page.reload();
  await expect(page.locator("[data-notice]")).toContainText("Your last run is open again");
  expect(await asked(page)).toEqual(["fetch"]);
});

// With --js-string-builtins, the code from wasm-bindgen passes `importedStringConstants` and `builtins` in this way.
test("all parts are compiled with the options that the wasm-bindgen code passes", async ({ lab, page }) => {
  await page.addInitScript(() => {
    const seen: unknown[] = Object.assign(window, { seen: [] }).seen;
    const { compile, instantiateStreaming } = WebAssembly as unknown as Record<string, (...words: unknown[]) => unknown>;
    // Calls the replacement that boot.js installs with the arguments that such code would pass.
    let way = (...words: unknown[]) => (seen.push(words[2]), instantiateStreaming(...words.slice(0, 2)));
    Object.defineProperty(WebAssembly, "instantiateStreaming", {
      configurable: true,
      get: () => way,
      set: (wrapper) => {
        way = (...words) => wrapper(...words.slice(0, 2), { builtins: [] });
      },
    });
    Object.assign(WebAssembly, { compile: (...words: unknown[]) => (seen.push(words[1]), compile(words[0])) });
  });
  await lab.open();
  await use(page);
  await expect.poll(() => page.evaluate(() => (window as unknown as { seen: unknown[] }).seen)).toEqual(Array(3).fill({ builtins: [] }));
});
