// Moving through time: steps by event and by message, jumps, and the timeline, which can be dragged and zoomed.
import { expect, long, test, type Lab } from "./lab.ts";

/** A run with a leader, a committed command and a stopped node, paused at its end. */
async function eventful(lab: Lab): Promise<void> {
  await lab.open({ seed: "7", speed: "1" });
  const leader = await lab.leader();
  await lab.submit("set x 5", leader);
  await expect(lab.committed(leader).filter({ hasText: "x=5" }).first()).toBeVisible();
  await lab.nodeCommand(leader === "B" ? "C" : "B", "stop");
  await lab.pauseAfter(400);
}

test("stepping by event and by message works in both directions", long, async ({ lab, page }) => {
  await eventful(lab);
  const body = page.locator("body");
  // Start at a time that depends only on the seed: near the pause, two messages may arrive within one millisecond.
  await body.press("Home");
  for (let step = 0; step < 10; step++) await body.press(".");
  const times: string[] = [await lab.clock()];
  for (let step = 0; step < 3; step++) {
    await body.press(",");
    times.push(await lab.clock());
  }
  expect(new Set(times).size, times.join(" ")).toBe(4);
  await body.press(".");
  await body.press(".");
  await expect.poll(() => lab.clock()).toBe(times[1]);
  await body.press("ArrowLeft");
  await body.press("ArrowRight");
  expect(await lab.clock()).toBe(times[1]);
});

test("jump commands go to the previous and the next election, commit and action", long, async ({ lab, page }) => {
  await eventful(lab);
  for (const name of ["election", "commit", "action"]) {
    await page.locator("body").press("End");
    const end = await lab.clock();
    await lab.choose(`${name}-back`);
    await lab.choose(`${name}-back`);
    const earlier = await lab.clock();
    expect(earlier, name).not.toBe(end);
    await lab.choose(`${name}-forth`);
    await expect.poll(() => lab.clock(), name).not.toBe(earlier);
    await lab.choose(`${name}-back`);
    await expect.poll(() => lab.clock(), name).toBe(earlier);
  }
  await lab.choose("broken-back");
  await expect(page.getByText("There is no earlier broken invariant.")).toBeVisible();
});

test("the live command jumps to the end of the run and resumes it", long, async ({ lab, page }) => {
  await eventful(lab);
  const bar = page.locator("[data-live]");
  await expect(bar).toHaveAttribute("data-live", "false");
  await lab.dragTimeTo(0.2);
  await lab.command("go-live").click();
  await expect(bar).toHaveAttribute("data-live", "true");
  await lab.expectPlaying();
});

test("the timeline zooms in at the pointer, scrolls, and zooms out to the whole run", long, async ({ lab, page }) => {
  await eventful(lab);
  const timeline = lab.timeline();
  const box = (await timeline.boundingBox())!;
  await page.mouse.move(box.x + box.width * 0.25, box.y + 35);
  for (let notch = 0; notch < 8; notch++) await page.mouse.wheel(0, -100);
  await expect(timeline).toHaveAttribute("data-zoomed", "true");
  const thumb = page.locator(".strip-part");
  const x = async () => Number.parseFloat((await thumb.getAttribute("x"))!);
  const before = await x();
  expect(before).toBeGreaterThan(5);
  await page.mouse.wheel(100, 0);
  await expect.poll(x).toBeGreaterThan(before);
  await page.mouse.down();
  await page.mouse.up();
  const here = await lab.clock();
  await page.keyboard.down("Shift");
  await page.mouse.down();
  await page.mouse.move(box.x + box.width * 0.75, box.y + 35, { steps: 4 });
  await page.mouse.up();
  await page.keyboard.up("Shift");
  expect(await lab.clock(), "dragging with Shift scrolls the timeline and does not change the time").toBe(here);
  await page.locator("body").press("(");
  for (let often = 0; often < 8; often++) await page.locator("body").press("(");
  await expect(timeline).toHaveAttribute("data-zoomed", "false");
});

test("an action's mark on the timeline names the action and jumps to it", long, async ({ lab, page }) => {
  await eventful(lab);
  const tick = page.locator("[data-action]").last();
  await expect(tick.locator("title")).toHaveText(/[Ss]top/);
  await page.locator("body").press("Home");
  const box = (await tick.locator(".tick-room").boundingBox())!;
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  await expect(page.locator('[data-node][data-state="stopped"]')).toHaveCount(1);
  await page.locator("body").press("ArrowLeft");
  await expect(page.locator('[data-node][data-state="stopped"]'), "one step back undoes the action").toHaveCount(0);
});
