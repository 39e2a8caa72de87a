// The picture of a cluster at work: without any sentence, it shows what a fault costs.
import { STEADY } from "./cluster.ts";
import { download } from "./download.ts";
import { countFrames, frameCost } from "./frames.ts";
import { daily, dragSlider, drop, expect, type Lab, long, longVariant, remember, test } from "./lab.ts";
import { memory, MEMORY_MAX, watchMemory } from "./memory.ts";

const SIZES = { desk: { width: 1440, height: 810 }, phone: { width: 390, height: 844 } };
/** A frame after 10,000 writes may cost this many times what it costs after ten. The margin is for noise. */
const FRAME_TIMES_MAX = 1.3;

/** The value of n in a node's state column. */
async function written(lab: Lab, node: string): Promise<number> {
  const [state] = await lab.page.locator(`[data-log="${node}"] .row-state`).allTextContents();
  return Number(state?.slice("n=".length) ?? 0);
}

const untilWritten = (lab: Lab, node: string, count: number) =>
  expect.poll(() => written(lab, node), { message: `n on ${node}`, intervals: [100], timeout: 40_000 }).toBeGreaterThanOrEqual(count);

/** Opens a cluster whose client keeps writing, and waits for two writes. */
async function openTraffic(lab: Lab, speed: string): Promise<{ leader: string; follower: string }> {
  await remember(lab.page, "raftarium.newcomer", "no");
  await lab.page.goto(`./?seed=2a&writing=1&speed=${speed}`);
  const leader = await lab.leader();
  await untilWritten(lab, leader, 2);
  return { leader, follower: leader === "D" ? "C" : "D" };
}

const toggle = (lab: Lab, node: string) => lab.node(node).locator("[data-disc]").click();

for (const [size, viewport] of Object.entries(SIZES)) {
  test(`a stopped follower's row says how far it is behind, until it has caught up: ${size}`, longVariant(size === "phone"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    const { leader, follower } = await openTraffic(lab, "1/2");
    await expect(page.locator(".board .heading")).toHaveText(["log", "state"]);
    await toggle(lab, follower);
    await expect(page.locator(`[data-log="${follower}"] [data-behind]`)).toHaveText(/^\d\d+ entries missing$/);
    await expect(page.locator("[data-behind]")).toHaveCount(1);
    await toggle(lab, follower);
    await untilWritten(lab, follower, await written(lab, leader));
    await expect(page.locator("[data-behind]")).toHaveCount(0);
  });

  test(`the timeline shows an outage while it lasts and afterwards, at the same height: ${size}`, daily(size === "desk"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    const { leader } = await openTraffic(lab, "1/2");
    const [dots, label] = [lab.timeline().locator(".writes"), lab.timeline().locator("[data-outage]").first()];
    const bar = await page.locator(".frame-bar").boundingBox();
    await expect(dots).toHaveCount(1);
    await lab.pause();
    for (const node of [leader, ...(await lab.inRole("follower")).slice(0, 2)]) await toggle(lab, node);
    await lab.command("play").click();
    await expect(label).toHaveText(/^no writes for [1-9]\.\d\d s$/);
    await expect(label).not.toHaveText((await label.textContent())!);
    await expect(page.locator("[data-client]")).toHaveAttribute("data-state", "waiting");
    await toggle(lab, leader);
    await expect(dots).toHaveCount(2);
    const final = (await label.textContent())!;
    await lab.pauseAfter(200);
    await expect(label).toHaveText(final);
    // For a whole SVG text, the browser may compute 0.9999997.
    await expect(label).toBeInViewport({ ratio: 0.9999 });
    expect(await page.locator(".frame-bar").boundingBox()).toEqual(bar);
  });
}

test("a slow disk shows on the ring and in the settings, until Repair all undoes it", async ({ lab, page }) => {
  const { leader } = await openTraffic(lab, "1/2");
  await lab.nodeCommand(leader, "slow-disk");
  await expect(page.locator(".label .fact", { hasText: /^disk.200.ms$/ })).toBeVisible();
  await expect(lab.node(leader)).toHaveAttribute("aria-label", /disk.200.ms/);
  await expect(page.getByText("makes each write take 240 ms or more").first()).toBeVisible();
  await lab.pause();
  await page.keyboard.press("o");
  await lab.unfold("conditions");
  const slider = lab.command("flush");
  await expect(slider).toHaveAttribute("aria-valuetext", /^2.200.ms$/);
  await dragSlider(slider, Number(await slider.getAttribute("max")));
  await expect(page.locator(".label .fact", { hasText: /^disk.5\.0.s$/ })).toHaveCount(5);
  await lab.command("repair-all").click();
  await expect(page.locator("[data-faulty-disk]")).toHaveCount(0);
});

test("without a majority, Remove stays in the menu and says what helps", async ({ lab, page }) => {
  const { leader } = await openTraffic(lab, "1/2");
  await lab.pause();
  for (const node of [leader, ...(await lab.inRole("follower")).slice(0, 2)]) await toggle(lab, node);
  await lab.openMenu(leader);
  // Playwright would wait for a button with `aria-disabled`, which a person can press.
  await page.locator('.card [data-command="remove"]').click({ force: true });
  await expect(page.locator("[data-notice]")).toContainText("Changing members needs a majority too. Restart or resume a node.");
});

test("the board stands still under the pointer, and then follows the log again @chromium", long, async ({ lab, page }) => {
  const { leader } = await openTraffic(lab, "1/2");
  const fold = page.locator(".board .index", { hasText: /^1\u2013/ });
  await expect(fold).toBeVisible();
  await lab.pause();
  const [upper, lower] = await Promise.all(["A", "B"].map((node) => page.locator(`[data-log="${node}"] .row-light`).boundingBox()));
  // Between two rows.
  await page.mouse.move(upper!.x + 150, (upper!.y + upper!.height + lower!.y) / 2);
  const held = (await fold.textContent())!;
  await lab.command("play").press("Enter");
  await untilWritten(lab, leader, (await written(lab, leader)) + 4);
  await expect(fold).toHaveText(held);
  await page.mouse.move(0, 0);
  await expect(fold).not.toHaveText(held);
});

test("the board slides after a growing log, rests while paused, and jumps with reduced motion @chromium", long, async ({ lab, page }) => {
  await page.setViewportSize(SIZES.phone);
  /** Whether the columns are between two places just after their next move. */
  const slides = () =>
    page.locator(".board").evaluate(async (board) => {
      const fold = () => board.querySelector(".headings > .index")?.textContent;
      for (const before = fold(); fold() === before; ) await nextFrame();
      const cell = board.querySelector("[data-index]:not([data-fold])")!;
      return Number.parseFloat(getComputedStyle(cell.parentElement!).translate) > 0;
    });
  await openTraffic(lab, "1/10");
  expect(await slides()).toBe(true);
  await lab.pause();
  await expect.poll(() => page.locator(".board").evaluate((board) => board.getAnimations({ subtree: true }).length)).toBe(0);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await lab.command("play").click();
  await lab.expectPlaying();
  expect(await slides()).toBe(false);
});

test("an entry that is committed while its node is stopped is closed, but not filled", long, async ({ lab, page }) => {
  await page.goto(`./#${STEADY}`);
  await expect(lab.committed("C")).toHaveCount(1);
  await lab.submit("set x 5", "A");
  await page.keyboard.press("Escape");
  await lab.stepUntil('[data-log="B"] [data-index="2"][aria-label$="on disk, not committed"]');
  await toggle(lab, "B");
  await lab.stepUntil('[data-log="A"] [data-index="2"][data-status="known"]');
  // C runs, and has not heard of the commit either.
  for (const node of ["B", "C"]) await expect(lab.entry(node, 2)).toHaveAttribute("data-status", "committed");
  await expect.poll(() => page.locator(".board").evaluate((board) => board.getAnimations({ subtree: true }).length)).toBe(0);
  const fill = (node: string) => lab.entry(node, 2).locator(".entry-body").evaluate((body) => getComputedStyle(body).fill);
  expect(await fill("B")).toBe(await fill("C"));
  expect(await fill("B")).not.toBe(await fill("A"));
});

test("ten thousand writes leave frames cheap, memory bounded and links short @chromium @measure", async ({ lab, page, context }) => {
  test.setTimeout(300_000);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await countFrames(page);
  await watchMemory(page);
  const { leader } = await openTraffic(lab, "1/10");
  await untilWritten(lab, leader, 10);
  await lab.pause();
  const { bytes } = await download(page, () => lab.share("save"));
  const recording = JSON.parse(bytes.toString());
  const goTo = async (seconds: number) => {
    // A recording of another core version needs no fingerprint.
    const content = JSON.stringify({ ...recording, core: 0, end: { at: seconds * 1e6, after: 0 } });
    await drop(lab, [{ name: "traffic.json", content }]);
    await expect(lab.timeline()).toHaveAttribute("aria-valuemax", String(seconds * 1000), { timeout: 120_000 });
    await lab.timeline().press("End");
    await expect(lab.timeline()).toHaveAttribute("aria-valuenow", String(seconds * 1000));
  };
  const measure = async () => {
    const [what, { program, heap }] = [`after ${await written(lab, leader)} writes`, await memory(page)];
    console.log(`    ${what}: ${(program / 1e6).toFixed(1)} MB of the program, ${(heap / 1e6).toFixed(1)} MB of the page's heap`);
    expect(program, "the program's memory was found").toBeGreaterThan(1e6);
    expect.soft(program + heap).toBeLessThan(MEMORY_MAX);
    await lab.command("play").click();
    const cost = await frameCost(page, what);
    await lab.pause();
    return cost;
  };
  const early = await measure();

  await goTo(20);
  await lab.share("copy-link");
  await expect(page.locator("[data-notice]")).toContainText("copied");
  const { hash } = new URL(await page.evaluate(() => navigator.clipboard.readText()));
  const writes = await written(lab, leader);
  console.log(`    a link after 20 s and ${writes} writes: ${hash.length} characters after the page's address`);
  expect(hash.length).toBeLessThan(300);

  await goTo(Math.ceil((20 * 10_100) / writes));
  await untilWritten(lab, leader, 10_000);
  expect(await measure()).toBeLessThan(early * FRAME_TIMES_MAX);
});

test("the search pauses the leader if no node is selected, and the caption tells the cost", async ({ lab, page }) => {
  await page.goto("./#lab");
  const leader = await lab.leader();
  await page.keyboard.press("Control+k");
  await page.locator('[data-field="palette"]').pressSequentially("GC pause");
  await page.keyboard.press("Enter");
  await expect(lab.node(leader)).toHaveAttribute("data-state", "paused");
  await expect(page.locator(".caption-says")).toContainText("Writes resumed after");
});

test("a comparison shows the whole cost of each run, and one envelope for a write", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  const { leader } = await openTraffic(lab, "1/2");
  await lab.nodeCommand(leader, "slow-disk");
  await lab.pauseAfter(1_000);
  await lab.choose("what-if-pre-vote");
  await lab.choose("compare");
  const cost = page.locator('[data-side="other"] .pane-head').getByText(/\d+ writes?, .*outage/);
  expect(await cost.evaluate((line) => line.scrollWidth - line.clientWidth), "pixels that are cut off").toBe(0);
  const envelope = '[data-side="other"] [data-message][data-cargo="uncommitted"]';
  await lab.stepUntil("body", envelope);
  await lab.stepUntil(envelope);
  await expect(page.locator(envelope)).toHaveCount(1);
});
