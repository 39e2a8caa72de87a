// The two gestures: one click stops a node, one click cuts a link.
import { expect, findings, long, tap, test, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const APPEND = ".message.append[data-message]:not(.reply):not(.lost)";

/** The point halfway between the discs of these nodes; for one node, its centre. */
function middle(lab: Lab, ...nodes: string[]): Promise<{ x: number; y: number }> {
  return lab.page.evaluate((nodes) => {
    const discs = nodes.map((node) => document.querySelector(`[data-node="${node}"] [data-disc]`)!.getBoundingClientRect());
    const mean = (of: (disc: DOMRect) => number) => discs.reduce((sum, disc) => sum + of(disc), 0) / discs.length;
    return { x: mean(({ x, width }) => x + width / 2), y: mean(({ y, height }) => y + height / 2) };
  }, nodes);
}

async function clickMiddle(lab: Lab, ...nodes: string[]): Promise<void> {
  const { x, y } = await middle(lab, ...nodes);
  await lab.page.mouse.click(x, y);
}

test("one click stops a node and the next starts it, while the story stays", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.pause();
  const before = await middle(lab, leader);
  for (const state of ["stopped", "running"]) {
    await clickMiddle(lab, leader);
    await expect(lab.node(leader)).toHaveAttribute("data-state", state);
    await expect(page.locator("[data-feed]")).toBeVisible();
    await expect(lab.actions()).toHaveCount(0);
  }
  expect(await middle(lab, leader)).toEqual(before);
  await page.keyboard.press("{");
  await expect(lab.node(leader), "going back undoes the restart").toHaveAttribute("data-state", "stopped");
});

test("a click that closes the menu of a node does nothing else", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1/1000" });
  await lab.node("B").locator("[data-disc]").hover();
  await page.locator('[data-node-menu="B"]').click();
  await expect(lab.actions()).toHaveAttribute("aria-label", "Actions for node B");
  expect(await findings(lab)).toEqual([]);
  await clickMiddle(lab, "E");
  await expect(lab.actions()).toHaveCount(0);
  await expect(page.locator('[data-node][data-state="stopped"]')).toHaveCount(0);
});

test("100 clicks on the middle of the leader's links cut 100 links while time runs", long, async ({ lab, page }) => {
  test.setTimeout(230_000);
  await lab.open({ seed: "2a" });
  const now = async () => Number(await lab.timeline().getAttribute("aria-valuenow"));
  for (let click = 0; click < 100; click++) {
    if (click % 8 === 0) {
      // Each cut loses the messages on its link. Without a rest, the leader would hear from nobody and step down.
      const rested = (await now()) + 200;
      await lab.faster(5);
      await expect.poll(now).toBeGreaterThan(rested);
      await lab.leader();
      for (let presses = 0; presses < 5; presses++) await page.keyboard.press("-");
      await lab.submit(`set x ${click}`);
      await page.keyboard.press("Escape");
    }
    const leader = await lab.leader();
    const pair = [leader, ["A", "B", "C", "D", "E"].filter((node) => node !== leader)[click % 4]!].sort();
    await clickMiddle(lab, ...pair);
    await expect(lab.link(pair.join("-")), `click ${click + 1}`).toHaveAttribute("data-cut", "both");
    await clickMiddle(lab, ...pair);
    await expect(lab.link(pair.join("-"))).toHaveAttribute("data-cut", "none");
  }
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "true");
});

test("a click on a message selects it while time is paused, and cuts its link while time runs", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1/1000" });
  await lab.stepUntil(APPEND);
  await lab.faster(4);
  await lab.playFor(8);
  for (let presses = 0; presses < 4; presses++) await page.keyboard.press("-");
  const clickAppend = async () => {
    const { x, y } = await page.locator(APPEND).first().evaluate((message: SVGGElement) => new DOMPoint().matrixTransform(message.getScreenCTM()!).toJSON());
    await page.mouse.click(x, y);
  };
  await clickAppend();
  await expect(lab.actions()).toHaveAttribute("aria-label", "Actions for this message");
  await expect(page.locator("[data-feed]")).toBeVisible();
  await page.keyboard.press("Escape");
  await lab.command("play").click();
  await settle(page);
  await clickAppend();
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(1);
});

test("a click on a heartbeat selects it while time is paused", async ({ lab, page }) => {
  const HEARTBEAT = ".message.heartbeat[data-message]";
  await lab.open({ seed: "2a", speed: "1/50" });
  await lab.pause();
  await lab.stepUntil(HEARTBEAT);
  await lab.playFor(5);
  const { x, y } = await page.locator(HEARTBEAT).first().evaluate((message: SVGGElement) => new DOMPoint().matrixTransform(message.getScreenCTM()!).toJSON());
  // A dot is as easy to hit as a tick.
  await page.mouse.click(x + 7, y);
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(0);
  await expect(lab.actions()).toHaveAttribute("aria-label", "Actions for this message");
});

test("in a challenge, a heartbeat does not catch a click on its link", long, async ({ lab, page }) => {
  await page.goto("./#challenge/two-leaders");
  await expect(page.locator("[data-standing]")).toContainText("Time is paused");
  const heartbeat = page.locator('[data-message][aria-label^="heartbeat"]').first();
  const { x, y } = await heartbeat.evaluate((message: SVGGElement) => new DOMPoint().matrixTransform(message.getScreenCTM()!).toJSON());
  await page.mouse.move(x, y);
  await expect(page.locator("[data-hint]")).toHaveText(/^Heartbeat .*from .* Click to cut/);
  await page.mouse.click(x, y);
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(1);
  await expect(lab.actions()).toHaveCount(0);
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test("a newcomer's tap stops a node, moves nothing, and shows the button of its menu", async ({ lab, page }) => {
    await page.goto("./");
    await expect(lab.nodes().first()).toBeVisible();
    const at = await middle(lab, "B");
    for (const state of ["stopped", "running"]) {
      await tap(page, at);
      await expect(lab.node("B")).toHaveAttribute("data-state", state);
      expect(await middle(lab, "B")).toEqual(at);
    }
    await tap(page, page.locator('[data-node-menu="B"]'));
    await tap(page, lab.actions().locator('[data-command="cut-to"][data-to="C"]'));
    await expect(lab.link("B-C")).toHaveAttribute("data-cut", "both");
    await expect(lab.actions()).toHaveCount(0);
    await expect(page.locator(".app")).toHaveAttribute("data-newcomer", "true");
  });

  test("a tap cuts a link, and the next one heals it", async ({ lab, page }) => {
    await lab.open({ seed: "2a" });
    for (const cut of ["both", "none"]) {
      await tap(page, await middle(lab, "B", "C"));
      await expect(lab.link("B-C")).toHaveAttribute("data-cut", cut);
    }
  });

  test("a steep drag splits the network in a window that does not scroll @chromium", async ({ lab, page }) => {
    await page.setViewportSize({ width: 390, height: 664 });
    await lab.open({ seed: "2a" });
    const top = await middle(lab, "A");
    const x = (top.x + (await middle(lab, "B")).x) / 2;
    const session = await page.context().newCDPSession(page);
    await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y: top.y - 15 }] });
    for (let y = top.y; y < top.y + 220; y += 20) await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x, y }] });
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await expect(lab.link("A-B")).toHaveAttribute("data-cut", "both");
  });

  test("eleven nodes leave the caption in sight", long, async ({ lab, page }) => {
    await page.setViewportSize({ width: 390, height: 664 });
    await lab.open({ seed: "2a", nodes: 11, speed: "1" });
    await lab.leader();
    await expect(page.locator(".caption-why")).toBeInViewport({ ratio: 1 });
  });

  test("a long press opens the menu of a node and does not stop it @chromium", long, async ({ lab, page }) => {
    await lab.open({ seed: "2a" });
    const session = await page.context().newCDPSession(page);
    await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [await middle(lab, "B")] });
    await expect(lab.actions()).toBeVisible();
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await tap(page, lab.actions().locator('[data-command="pause-node"]'));
    await expect(lab.node("B")).toHaveAttribute("data-state", "paused");
  });
});
