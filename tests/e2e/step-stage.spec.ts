// The step on the stage: what is marked, and how the picture gets there.
import type { Page } from "@playwright/test";
import { expect, type Lab, test } from "./lab.ts";
import { settle } from "./waits.ts";

/** Steps to the first follower that gets the first entry. */
async function stepToAppend(lab: Lab): Promise<void> {
  await lab.open({ seed: "2a" });
  await lab.pause();
  await lab.stepUntil('[data-arrives][data-cargo="uncommitted"]:not([display])');
}

/** Presses a key for stepping, and returns the places of the messages at once and after the motion. */
function press(page: Page, key: string) {
  return page.evaluate(async (key) => {
    const places = () => [...document.querySelectorAll(".message:not([display])")].map((one) => one.getAttribute("transform")).join();
    await advanceClock(1_000);
    // However slow the machine is, no time passes until the test says so.
    const [now, stopped] = [performance.now, performance.now()];
    performance.now = () => stopped;
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    await settled();
    const atOnce = places();
    performance.now = now;
    const moves = await advanceClock(300);
    return { atOnce, moves, atRest: places(), movesOn: await advanceClock(100) };
  }, key);
}

test("step marks its node, the message that has arrived, its link and the changed entry, until the run plays", async ({ lab, page }) => {
  await stepToAppend(lab);
  const [leader, node] = [await lab.leader(), (await page.locator("[data-node][data-acts]").getAttribute("data-node"))!];
  await expect(page.locator(".caption-says")).toContainText(`${node} stores`);
  await expect(page.locator("[data-brings]")).toHaveAttribute("data-link", [leader, node].sort().join("-"));
  await expect(page.locator(`[data-log="${node}"] .changed`)).toBeVisible();
  await expect(page.locator(".message[data-leaves]:visible")).toHaveClass(/reply/);
  // It is no longer in flight, so nothing can be done with it.
  await expect(page.locator("[data-arrives]:visible")).not.toHaveAttribute("data-message");
  await expect(page.locator("[data-message]:not(.far, [data-leaves])")).toHaveCount(0);

  await lab.command("play").click();
  await settle(page);
  await expect(page.locator(".stage-svg :is([data-acts], [data-brings], [data-arrives], [data-leaves], .changed):not([display])")).toHaveCount(0);
});

test("messages glide to a step and back, and then frames stop", async ({ lab, page }) => {
  await stepToAppend(lab);
  for (const key of ["ArrowRight", "ArrowLeft"]) {
    const { atOnce, atRest, moves, movesOn } = await press(page, key);
    expect({ moves, movesOn }, key).toEqual({ moves: true, movesOn: false });
    expect(atOnce, key).not.toBe(atRest);
  }
});

test("with reduced motion, messages jump to a step @chromium", async ({ lab, page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await stepToAppend(lab);
  const { atOnce, atRest, moves } = await press(page, "ArrowRight");
  expect({ atOnce, moves }).toEqual({ atOnce: atRest, moves: false });
});
