// What a newcomer does first, tested on the published page.
import { expect, long, longAlone, longVariant, test } from "./lab.ts";

test("a leader is elected within 15 seconds of opening the page", longAlone, async ({ lab }) => {
  await lab.open();
  await lab.leader(15_000);
});

test("no node becomes leader while three of five are stopped, and the page says why", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  const others = ["A", "B", "C", "D", "E"].filter((name) => name !== leader);
  for (const name of [others[0], others[1], leader]) {
    await lab.nodeCommand(name, "stop");
    await expect(lab.node(name)).toHaveAttribute("data-state", "stopped");
  }
  await lab.pauseAfter(4_000);
  expect(await lab.inRole("leader")).toEqual([]);
  await expect(page.locator("[data-caption]").first()).toContainText(/majority|quorum|three|3/i);
});

test("a wall dragged across the stage cuts the links between its two sides", async ({ lab, page }) => {
  await lab.open();
  await lab.pause();
  const stage = await page.locator(".stage-host").boundingBox();
  if (!stage) throw new Error("there is no stage");
  const centres: number[] = [];
  for (const name of ["A", "B", "C", "D", "E"]) centres.push((await centre(page, name)).x);
  const sorted = centres.toSorted((a, b) => a - b);
  const x = (sorted[1] + sorted[2]) / 2;
  await page.mouse.move(x, stage.y + 4);
  await page.mouse.down();
  await page.mouse.move(x, stage.y + stage.height / 2, { steps: 6 });
  await page.mouse.move(x, stage.y + stage.height - 4, { steps: 6 });
  // The names of the nodes on each side are drawn above the messages and cover no node.
  const words = page.locator(".wall-sides");
  await expect(words).toHaveText([/^[A-E] [A-E]$/, /^[A-E] [A-E] [A-E]$/]);
  expect(await words.first().evaluate((word) => word.closest(".labels") !== null)).toBe(true);
  const discs = await Promise.all(["A", "B", "C", "D", "E"].map((name) => lab.node(name).locator("[data-disc]").boundingBox()));
  for (const box of [await words.first().boundingBox(), await words.last().boundingBox()])
    expect(discs.every((disc) => !box || !disc || box.x > disc.x + disc.width || disc.x > box.x + box.width || box.y > disc.y + disc.height || disc.y > box.y + box.height)).toBe(true);
  await page.mouse.up();
  // A wall differs from the links that it cuts in more than colour.
  const look = (selector: string) => page.locator(selector).first().evaluate((line) => [getComputedStyle(line).stroke, Number.parseFloat(getComputedStyle(line).strokeWidth)] as const);
  const [wall, cut] = [await look(".network .wall-line"), await look('[data-cut="both"] .broken')];
  expect(wall[0]).not.toBe(cut[0]);
  expect(wall[1]).toBeGreaterThan(3 * cut[1]);
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(6);
  await expect(page.locator('[data-link][data-cut="none"]')).toHaveCount(4);
  await lab.command("mend-all").first().click();
  await expect(page.locator('[data-link][data-cut="none"]')).toHaveCount(10);
  await expect(page.locator(".wall[data-shown]")).toHaveCount(0);
});

test("the story shows a command in one line that leads to its event, and can list all events", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.submit("set x 5", leader);
  const line = page.locator('[data-feed="story"] li').filter({ hasText: "x=5" });
  await expect(line).toContainText("x=5 is committed");
  await expect(line).toHaveCount(1);
  // The caption under the stage uses the same words.
  await expect(page.locator(".caption-says")).toHaveText("x=5 is committed.");
  await expect(line, "a row that appeared late would move the others").toBeVisible();
  await lab.clickLink("B-C");
  const time = await line.locator(".story-time").textContent();
  await line.locator(".story-go").click();
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(page.locator("[data-clock]").first()).toHaveText(time ?? "");
  const lines = await page.locator("[data-feed] li").count();
  await lab.choose("every-event");
  await expect(page.locator('[data-feed="every"] li').nth(lines + 10)).toBeAttached();
  await lab.command("tab-feed").click();
  await expect(page.locator("[data-feed] li")).toHaveCount(lines);
});

test("messages are drawn above the labels of the stage", async ({ lab, page }) => {
  await lab.open();
  await expect(page.locator(".network > .labels ~ .messages")).toHaveCount(1);
});

test("the status of the invariants keeps its words beside the tab of a node", async ({ lab, page }) => {
  await lab.open();
  await lab.inspect("A");
  await expect(page.locator(".invariants-summary > span[aria-hidden]").last()).toBeVisible();
});

test("an invalid command is refused with a sentence, and the cluster keeps running", async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.submit(`set ${"x".repeat(2000)} 5`);
  await expect(page.getByText(/1 KiB|1,?024|too long/i).first()).toBeVisible();
  await lab.submit("set colour blue");
  const [field, error] = [page.locator('[data-field="command"]'), page.locator("[data-command-error]")];
  await expect(error).toHaveText(/^Values must be whole numbers .* not "blue"\.$/);
  const [below, above] = [(await field.boundingBox())!, (await error.boundingBox())!];
  expect(Math.abs(below.y - above.y - above.height), "gap above the field").toBeLessThan(10);
  expect(Math.abs(below.x - above.x), "offset from the field").toBeLessThan(below.width);
  await field.press("Backspace");
  await expect(error).toHaveCount(0);
  await expect(page.locator("[data-crash]")).toBeHidden();
});

test("dragging the timeline back shows the past, and End returns to the present", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.pauseAfter(1_500);
  await lab.dragTimeTo(0.001);
  await expect.poll(() => lab.inRole("leader")).toEqual([]);
  await lab.timeline().press("End");
  await expect.poll(() => lab.inRole("leader")).not.toEqual([]);
});

test("Home and End move the timeline to its start and its end", long, async ({ lab }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.pause();
  const value = async () => Number(await lab.timeline().getAttribute("aria-valuenow"));
  const end = await value();
  await lab.timeline().focus();
  await lab.timeline().press("Home");
  await expect.poll(value).toBe(Number(await lab.timeline().getAttribute("aria-valuemin")));
  await lab.timeline().press("End");
  await expect.poll(value).toBeGreaterThanOrEqual(end);
});

test("space pauses and plays, but types a space in a focused field", long, async ({ lab, page }) => {
  await lab.open();
  await page.locator("body").press("Space");
  await lab.expectPaused();
  await page.locator("body").press("Space");
  await lab.expectPlaying();
  const field = page.locator('[data-field="command"]:visible').first();
  await field.focus();
  await page.keyboard.type("set a b");
  await expect(field).toHaveValue("set a b");
  await lab.expectPlaying();
});

for (const nodes of [1, 3, 11]) {
  test(`a cluster of size ${nodes} opens and elects a leader`, longVariant(nodes === 1), async ({ lab, page }) => {
    await lab.open({ nodes, speed: "1" });
    await expect(lab.nodes()).toHaveCount(nodes);
    await expect(page.locator("[data-link]")).toHaveCount((nodes * (nodes - 1)) / 2);
    await lab.leader();
  });
}

test("an address with invalid settings still opens a cluster", long, async ({ lab, page }) => {
  await page.goto("./?seed=nonsense&nodes=99&speed=fast");
  await expect(lab.nodes().first()).toBeVisible();
  await expect(page.locator("[data-crash]")).toBeHidden();
  await lab.faster(5);
  await lab.leader();
});

type Point = { x: number; y: number };

/** The middle of a node's disc. */
async function centre(page: import("@playwright/test").Page, name: string): Promise<Point> {
  const node = page.locator(`[data-node="${name}"]`);
  const box = await node.locator("[data-disc]").boundingBox();
  if (!box) throw new Error(`node ${name} is not on the stage`);
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}
