// The page with a reader's own colours, fonts, addresses and frames.
import { readFileSync } from "node:fs";
import { download } from "./download.ts";
import { drop, expect, test } from "./lab.ts";
import { settle } from "./waits.ts";

test("forced colours put no backplate over the name of a node in a caption @chromium", async ({ page }) => {
  await page.emulateMedia({ forcedColors: "active" });
  await page.goto("./#tour/partition/two");
  await expect(page.locator(".course-caption .noun-node").first()).toHaveCSS("forced-color-adjust", "none");
});

test("the built styles give an older Safari its underlines and its backdrops", async ({ lab, page }) => {
  await lab.open();
  const address = await page.locator('link[rel="stylesheet"]').evaluate((link: HTMLLinkElement) => link.href);
  const styles = await (await page.request.get(address)).text();
  // Before 26.2, it drops a shorthand with more than the kind of line. The minifier makes such shorthands.
  const decorations = [...styles.matchAll(/[{;\s]text-decoration:\s*([^;}]+)/g)].map(([, value]) => value.trim());
  expect(decorations).toContain("underline");
  expect(decorations.filter((value) => value.includes(" "))).toEqual([]);
  const themes = [...styles.matchAll(/([^{}]+)\{[^{}]*--veil:/g)].map(([, selectors]) => selectors);
  expect(themes.length).toBeGreaterThanOrEqual(3);
  expect(themes.filter((selectors) => !selectors.includes("::backdrop"))).toEqual([]);
});

test("Dark Reader is asked to leave the page's own dark theme alone", async ({ lab, page }) => {
  await lab.open();
  await expect(page.locator('head > meta[name="darkreader-lock"]')).toHaveCount(1);
});

for (const [query, hasOpening, isReload] of [["source=mail&embed=0&controls=0", true], ["source=mail&nodes=3", false], ["", true, true]] as const)
  test(`the first picture and the program agree on the opening: ${isReload ? "a reload beside another tab's run" : `?${query}`}`, async ({ lab, page }) => {
    if (isReload) {
      await page.goto("./");
      await lab.node("A").waitFor();
      await page.evaluate(() => localStorage.setItem("raftarium.run", "of another tab"));
    }
    let release = () => {};
    const held = new Promise<void>((done) => (release = done));
    await page.route(/raftarium-web-\w+_bg\.wasm$/, (route) => held.then(() => route.continue()));
    await (isReload ? page.reload({ waitUntil: "domcontentloaded" }) : page.goto(`./?${query}`, { waitUntil: "domcontentloaded" }));
    await page.locator("[data-starting] progress").waitFor();
    const hasPicture = await page.locator(".opening-title").isVisible();
    release();
    await lab.node("A").waitFor();
    await expect(page.locator(".opening-title")).toHaveCount(Number(hasOpening));
    expect(hasPicture).toBe(hasOpening);
  });

test("a trace stays after a reload", async ({ lab, page }) => {
  await drop(await lab.open(), [{ name: "exam.trace", content: readFileSync(new URL("late-vote.trace", import.meta.url), "utf8") }]);
  const panels = page.locator('[data-dialog="trace"] [data-strip-panel]');
  await expect(panels).toHaveCount(3);
  await page.reload();
  await expect(panels).toHaveCount(3);
  await expect(page.locator('[data-dialog="trace"] [data-card]')).toBeVisible();
});

test("the whole page in a frame leaves its host's history alone", async ({ page, baseURL }) => {
  const body = `<iframe src="${baseURL}?seed=2a" width="1200" height="650"></iframe><a href="#notes">Notes</a>`;
  await page.route("**/host.html", (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto("./host.html");
  const [frame, entries] = [page.frameLocator("iframe"), await page.evaluate(() => history.length)];
  await frame.locator('[data-place="gallery"]').click();
  const card = frame.locator("[data-card]").first();
  await card.waitFor();
  await page.getByText("Notes").click();
  await card.press("Escape");
  await expect(card).toHaveCount(0);
  await expect.poll(() => page.frames()[1].evaluate(() => location.hash)).toBe("");
  expect(await page.evaluate(() => [location.hash, history.length])).toEqual(["#notes", entries + 1]);
});

test("a path that begins with two slashes gets addresses and entries", async ({ page, baseURL }) => {
  const { origin, pathname } = new URL(baseURL!);
  await page.route(
    (url) => url.origin === origin && url.pathname.startsWith("//"),
    async (route) => route.fulfill({ response: await route.fetch({ url: route.request().url().replace(`${origin}//`, `${origin}/`) }) }),
  );
  const address = `${origin}/${pathname}?seed=2a`;
  await page.goto(address);
  await page.locator('[data-place="gallery"]').click();
  await expect(page).toHaveURL(`${address}#gallery`);
  await page.goBack();
  await expect(page).toHaveURL(address);
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("the lines of a saved strip fit where DejaVu Sans stands in for Arial @chromium", async ({ lab, page }) => {
  await page.goto("./#logs");
  await lab.command("logs-history").click();
  await page.evaluate(() => document.fonts.ready);
  await settle(page);
  const svg = (await download(page, () => lab.command("strip-save").click())).bytes.toString();
  const alone = await page.context().newPage();
  await alone.goto(`data:image/svg+xml;base64,${Buffer.from(svg.replaceAll("Arial", "DejaVu Sans")).toString("base64")}`);
  const hasFont = await alone.evaluate(() => new FontFace("probe", 'local("DejaVu Sans")').load().then(Boolean, () => false));
  expect(hasFont, "DejaVu Sans is installed (Debian: fonts-dejavu-core, Homebrew: font-dejavu)").toBe(true);
  const outside = await alone.evaluate(() =>
    [...document.querySelectorAll("svg > text, g:has(> [id^=logs]) > text")].flatMap((text) => {
      const [box, frame] = [text, text.parentElement!.querySelector(":scope > rect")!].map((one) => one.getBoundingClientRect());
      return box.left < frame.left || box.right > frame.right ? [text.textContent] : [];
    }),
  );
  expect(outside).toEqual([]);
});
