// What a visitor sees while the program loads, and that a running page needs no network.
import type { Page } from "@playwright/test";
import { expect, long, longVariant, test } from "./lab.ts";
import { seeded } from "./seeded.ts";
import { settle } from "./waits.ts";

const PROGRAM = /raftarium-web-\w+_bg\.wasm$/;
const KNOWN = [[390, 844], [1366, 650], [1920, 1080], [844, 390], [1024, 487], [320, 560], [768, 1024], [2560, 1440], [640, 360]];

/** Holds the program back until the returned function is called. */
async function holdProgram(page: Page): Promise<() => void> {
  let release = () => {};
  const held = new Promise<void>((done) => (release = done));
  await page.route(PROGRAM, (route) => held.then(() => route.continue()));
  return release;
}

/** The centre and the height of the texts, of the stages, of Next, and of each disc, timer and link. */
const positions = (page: Page) =>
  page.evaluate(() =>
    [".opening-title > *", ".caption > p", ".opening-stages li", ".frame-actions .strong", "svg .disc", ".timer circle", "svg .line"].flatMap((selector) =>
      [...document.querySelectorAll(selector)].filter((one) => !one.closest(".board")).flatMap((element) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        return [x + width / 2, y + height / 2, height];
      }),
    ),
  );

const texts = (page: Page) => page.locator(".opening-title, .opening-foot .caption, .opening-stages, .frame-actions .strong").allInnerTexts();

/** What is left of each timer, in thousandths. */
const timers = (page: Page) => page.locator(".timer circle").evaluateAll((all) => all.map((one) => Number.parseInt(one.getAttribute("stroke-dasharray")!)));

for (let number = 0; number < 40; number++) {
  const random = seeded(number);
  const [width, height] = (KNOWN[number] ?? [320 * 8 ** random(), 360 * 4 ** random()]).map(Math.round);
  const language = number % 2 === 0 ? "en" : "de";
  test(`nothing jumps when the program arrives: ${width}x${height}, ${language}`, number < 2 ? {} : longVariant(number < 10), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    const release = await holdProgram(page);
    await page.goto(`./?lang=${language}${number % 3 === 0 ? "#opening" : ""}`, { waitUntil: "domcontentloaded" });
    await page.locator("[data-starting] progress").waitFor();
    const atStart = await timers(page);
    await page.evaluate((milliseconds) => advanceClock(milliseconds), random(600, 6_000));
    const [before, said, left] = [await positions(page), await texts(page), await timers(page)];
    expect(before).toHaveLength(3 * 30);
    expect(Math.min(...left), "the first timer runs down, and waits short of empty").toBeGreaterThan(0);
    expect(left[0]).toBeLessThan(atStart[0]);
    const drawn = page.evaluate(() => new Promise((done) => {
      const picture = document.querySelector("[data-starting]")!;
      const look = () => picture.isConnected || done(document.querySelectorAll("[data-node][data-ticks][transform]").length);
      new MutationObserver(look).observe(picture.parentNode!, { childList: true });
    }));
    await texts(page);
    release();
    expect(await drawn, "nodes with a timer at the moment at which the picture goes").toBe(5);
    await settle(page);
    expect(await texts(page)).toEqual(said);
    const moved = (await positions(page)).map((value, index) => Math.round(Math.abs(value - before[index])));
    expect(Math.max(...moved), `moved by ${moved}`).toBeLessThanOrEqual(2);
    const gaps = (await timers(page)).map((value, node) => Math.abs(value - left[node]));
    expect(Math.max(...gaps), `timers differ by ${gaps}`).toBeLessThanOrEqual(2);
  });
}

test("clicks before the program has arrived show as pending, and are then carried out", async ({ lab, page }) => {
  const release = await holdProgram(page);
  await page.goto("./", { waitUntil: "domcontentloaded" });
  for (const name of ["B", "D", "D", "A-E"]) await page.locator(`[data-name="${name}"]`).click();
  await expect(page.locator("[data-pending]")).toHaveCount(2);
  release();
  await expect(page.locator('[data-node][data-state="stopped"]')).toHaveAttribute("data-node", "B");
  await expect(lab.link("A-E")).toHaveAttribute("data-cut", "both");
});

test("an impatient Next before the program has arrived counts once, and keeps the focus", long, async ({ lab, page }) => {
  const release = await holdProgram(page);
  await page.goto("./", { waitUntil: "domcontentloaded" });
  await page.locator('[data-name="next"]').dblclick();
  release();
  await expect(lab.command("next-sentence")).toBeFocused();
  expect(await page.locator(".caption-says").textContent()).toContain("asks the others");
});

test("after a long download, the first sentence is not read a second time", long, async ({ lab, page }) => {
  const release = await holdProgram(page);
  await page.goto("./", { waitUntil: "domcontentloaded" });
  await page.evaluate(() => advanceClock(6_000));
  release();
  await lab.node("E").waitFor();
  await page.evaluate(() => advanceClock(400));
  expect(await lab.inRole("candidate")).toEqual(["A"]);
});

test("progress bar grows while the program downloads", { tag: ["@chromium", ...long.tag] }, async ({ page, complaints }) => {
  // The test ends before the download.
  complaints.expected = true;
  const session = await page.context().newCDPSession(page);
  await session.send("Network.emulateNetworkConditions", { offline: false, latency: 0, downloadThroughput: 100_000, uploadThroughput: -1 });
  await page.goto("./#tour", { waitUntil: "domcontentloaded" });
  const progress = () => page.locator("[data-starting] progress").evaluate((bar: HTMLProgressElement) => bar.value);
  await expect.poll(progress).toBeGreaterThan(0);
  await expect.poll(progress).toBeGreaterThan(await progress());
  await expect(page.locator("[data-starting] circle"), "the tour does not begin with five discs").toHaveCount(0);
});

test("running page downloads nothing for a click, the tour, the cards or a search", long, async ({ lab, page }) => {
  const files = [/tour-\w+\.txt$/, /cards-\w+\.txt$/, /worker-\w+\.js$/, /finder-\w+\.wasm$/];
  const arrived = Promise.all(files.map((file) => page.waitForEvent("requestfinished", (request) => file.test(request.url()))));
  await page.goto("./");
  await arrived;
  await page.route(/^http.*\.(wasm|js|txt|css)$/, (route) => route.abort());
  await lab.node("B").click();
  await expect(lab.node("B")).toHaveAttribute("data-state", "stopped");
  await page.locator('[data-place="tour"]').click();
  await expect(page.locator(".course-caption")).toBeVisible();
  await page.goto("./#gallery/double-vote");
  await expect(page.locator('[data-tour="double-vote"]')).toBeVisible();
  await lab.command("open-in-lab").click();
  await lab.choose("find");
  await lab.command("find-begin").click();
  await expect(page.locator('[data-find="found"]')).toBeVisible({ timeout: 50_000 });
});

test("address that lacks its final slash is told so", long, async ({ page, baseURL, complaints }) => {
  complaints.expected = true;
  const address = baseURL!.slice(0, -1);
  const body = await (await page.request.get("./")).text();
  await page.route(address, (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto(address);
  await expect(page.getByText("must end with a slash")).toBeVisible();
  await expect(page.locator("body")).not.toContainText("Firefox");
});
