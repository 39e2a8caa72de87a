// Causes: the space-time diagram, its links to the other views, and the answers to "why?".
import { readFile } from "node:fs/promises";
import { drop, expect, findings, long, longAlone, test, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const diagram = (lab: Lab) => lab.page.locator("[data-spacetime]");
const dots = (lab: Lab) => diagram(lab).locator(".st-dot");
const travels = (lab: Lab) => diagram(lab).locator("[data-message]");

/** Opens a paused cluster with a leader and a committed command. Returns the leader. */
async function committed(lab: Lab): Promise<string> {
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  await lab.pauseAfter(400);
  await lab.submit("set x 5", leader);
  await lab.page.keyboard.press("Escape");
  await lab.playFor(400);
  await expect(lab.committed(leader).nth(1)).toBeVisible();
  return leader;
}

test("space-time diagram shows messages, events and the leader, and returns to the present", longAlone, async ({ lab, page }) => {
  const leader = await committed(lab);
  await lab.panel("spacetime");
  await expect(diagram(lab)).toBeVisible();
  for (let times = 0; times < 2; times++) await lab.command("spacetime-out").click();
  // Scroll back to the commit.
  const box = await diagram(lab).boundingBox();
  await page.mouse.move((box?.x ?? 0) + 200, (box?.y ?? 0) + 60);
  await expect(async () => {
    await page.mouse.wheel(0, -140);
    await settle(page);
    expect(await dots(lab).count()).toBeGreaterThan(5);
  }).toPass();
  await expect.poll(() => travels(lab).count()).toBeGreaterThan(5);
  await expect(diagram(lab).locator('[data-manner="leader"]')).toHaveCount(1);
  await expect(diagram(lab).locator(`[data-node-lane="${leader}"]`)).toHaveClass(/leads/);
  await page.screenshot({ path: "results/screens/cause-desk-light.png" });
  await expect(lab.command("spacetime-now")).toBeEnabled();
  await lab.command("spacetime-now").click();
  await expect(lab.command("spacetime-now")).toBeDisabled();
  await lab.command("spacetime-wide").click();
  await expect(page.locator("[data-wide]")).toHaveCount(1);
  await page.screenshot({ path: "results/screens/cause-desk-light-wide.png" });
});

test("steps from request to commit explain a committed entry, and a click jumps to each", long, async ({ lab, page }) => {
  const leader = await committed(lab);
  await lab.entry(leader, 2).click();
  const why = page.locator("[data-why-panel]");
  await expect(why).toContainText(`${leader} commits entry 2`);
  await expect(why).toContainText("§5");
  await expect(why).toContainText("3 of 5");
  await expect(why.locator("[data-step]").first()).toContainText("Set x 5 is submitted to");
  await page.screenshot({ path: "results/screens/cause-why-desk.png" });
  await why.locator("[data-step]").first().locator("button").click();
  await expect(why.locator('[aria-current="step"]')).toHaveAttribute("data-step", "0");
  await lab.command("why-next").click();
  await expect(why.locator('[aria-current="step"]')).toHaveAttribute("data-step", "1");
  await lab.panel("spacetime");
  await expect(diagram(lab)).toHaveAttribute("data-past", "true");
  await page.screenshot({ path: "results/screens/cause-past-desk.png" });
  await diagram(lab).locator(`[data-node-lane="${leader}"]`).hover();
  await expect(page.locator(`.stage [data-node="${leader}"]`)).toHaveAttribute("data-lit", "true");
  await lab.node("A").hover();
  await expect(diagram(lab).locator(".st-stretch[data-lit]").first()).toBeAttached();
  await expect(page.locator(`.stage [data-node="${leader}"][data-lit]`)).toHaveCount(0);
});

const why = (lab: Lab) => lab.page.locator("[data-why-panel]");
const step = (lab: Lab) => why(lab).locator('[aria-current="step"]');

test("each value in the node inspector explains itself, and arrow keys go through its causes", long, async ({ lab, page }) => {
  const leader = await committed(lab);
  await lab.inspect(leader);
  const asks = page.locator("[data-inspector] [data-ask]");
  for (const [ask, says, section] of [
    ["role", "becomes leader of term 1", "§5.2"],
    ["term", "term 1", "§5.1"],
    ["vote", "votes for itself", "§9.6"],
    ["heartbeat", "heartbeats", "§5.2"],
    ["last", "A leader only appends", "§5.3"],
    ["disk", "on disk", "figure 2"],
    ["commit", "3 of 5", "§5.4.2"],
    ["applied", "applies entry 2", "§5.3"],
  ] as const) {
    await page.locator(`[data-inspector] [data-ask="${ask}"]`).first().click();
    await expect(why(lab).locator("h3"), ask).toBeFocused();
    await expect(why(lab), ask).toContainText(says);
    await expect(why(lab).locator(".why-rule"), ask).toContainText(section);
  }
  await expect.poll(() => asks.count()).toBeGreaterThan(9);
  // Open, navigate and close the explanation with the keyboard only.
  const commit = page.locator('[data-inspector] [data-ask="commit"]');
  await commit.focus();
  await page.keyboard.press("Enter");
  await expect(why(lab).locator("h3")).toBeFocused();
  const last = Number(await step(lab).or(why(lab).locator("[data-step]").last()).last().getAttribute("data-step"));
  expect(last).toBeGreaterThan(3);
  const clock = page.locator("[data-clock]").first();
  await page.keyboard.press("ArrowUp");
  await expect(step(lab)).toHaveAttribute("data-step", String(last - 1));
  await expect(step(lab).locator("button")).toBeFocused();
  const there = await clock.textContent();
  await page.keyboard.press("ArrowUp");
  await expect(step(lab)).toHaveAttribute("data-step", String(last - 2));
  await page.keyboard.press("ArrowDown");
  await expect(step(lab)).toHaveAttribute("data-step", String(last - 1));
  await expect(clock).toHaveText(there ?? "");
  await page.keyboard.press("Escape");
  await expect(why(lab)).toHaveCount(0);
  await expect(commit).toBeFocused();
  // With nothing selected, `!` explains the latest event.
  await page.keyboard.press("Escape");
  await page.keyboard.press("!");
  await expect(why(lab)).toBeVisible();
});

test("client's answer is explained from the list of requests and from its log entry", long, async ({ lab, page }) => {
  const leader = await committed(lab);
  await page.locator("[data-client]").click();
  await page.locator('[data-submissions] [data-ask="answer"]').first().click();
  await expect(why(lab)).toContainText("The client gets an answer: x = 5");
  await expect(why(lab)).toContainText("§8");
  await lab.entry(leader, 2).click();
  await expect(why(lab)).toContainText(`${leader} commits entry 2`);
  await page.locator('[data-entry] [data-ask="answer"]').click();
  await expect(why(lab)).toContainText("The client gets an answer: x = 5");
});

test("broken invariant is explained from its flag and from the list, even when it is in the future", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  const content = await readFile(new URL("broken.json", import.meta.url), "utf8");
  await drop(lab, [{ name: "broken.json", content }]);
  await expect(page.locator("[data-flag]").first()).toBeAttached();
  const there = await lab.clock();
  await page.locator("body").press("Home");
  const room = (await page.locator("[data-flag] .flag-room").first().boundingBox())!;
  await page.mouse.click(room.x + 6, room.y + room.height / 2);
  await expect(why(lab).locator(".why-rule")).toContainText("§");
  await expect(page.locator("[data-clock]").first()).toHaveText(there ?? "");
  const title = await why(lab).locator("h3").textContent();
  await page.keyboard.press("Escape");
  await page.locator("body").press("Home");
  await lab.command("tab-invariants").click();
  await lab.command("why-broken").click();
  await expect(why(lab).locator("h3")).toHaveText(title ?? "");
  await expect(why(lab).locator("[data-step]").nth(3)).toBeAttached();
});

test("values that open an explanation are large enough to tap on a phone", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  await lab.pause();
  await lab.submit("set x 5", leader);
  await lab.stepUntil('[data-client][data-state="done"]');
  await lab.inspect(leader);
  const asks = page.locator("[data-inspector] [data-ask]");
  await expect.poll(() => asks.count()).toBeGreaterThan(9);
  // The browser reports 44 px as 43.9999 at some positions.
  const small = await asks.evaluateAll((asks) =>
    asks.map((ask) => ask.getBoundingClientRect()).filter(({ width, height }) => Math.min(width, height) < 43.99).length,
  );
  expect(small, "touch targets smaller than 44 pixels").toBe(0);
  await page.screenshot({ path: "results/screens/cause-asks-phone.png" });
  await page.locator('[data-inspector] [data-ask="commit"]').click();
  await expect(why(lab).locator("h3")).toBeInViewport();
  await page.screenshot({ path: "results/screens/cause-why-phone.png" });
  expect(await findings(lab)).toEqual([]);
  await lab.command("why-previous").click();
  await expect(step(lab)).toBeInViewport();
});
