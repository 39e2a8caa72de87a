// Actions on messages, links, disks, clocks and timers, and replaying a run under other rules.
import { download } from "./download.ts";
import { dragSlider, expect, findings, long, tap, test, type Lab } from "./lab.ts";

const PHONE = { width: 390, height: 844 };

interface Recording {
  settings: { pre_vote: boolean };
  actions: { action: { do: string; name?: unknown; by?: number; link?: { latency: number; loss_per_million: number } } }[];
  fingerprint: string;
  seed: string;
}

/** Saves the run and returns the content of the file. */
async function saved(lab: Lab): Promise<Recording> {
  const { bytes } = await download(lab.page, () => lab.page.locator("body").press("e"));
  return JSON.parse(bytes.toString()) as Recording;
}

const actionKinds = async (lab: Lab) => (await saved(lab)).actions.map(({ action }) => action.do);
const inspector = (lab: Lab) => lab.page.locator("[data-inspector]");
const card = (lab: Lab) => lab.page.locator('[data-card="message"]');
const messages = (lab: Lab) => lab.page.locator("[data-message]:not(.lost)");

const LEADER = '[data-node][data-role="leader"]';
// Elements of finished messages are kept for reuse, without `data-message`.
const APPEND = ".message.append[data-message]:not(.reply):not(.lost)";

/**
 * Opens a cluster with a leader and pauses while the append of an entry is in flight. It steps from the start: pausing by
 * wall-clock time could leave other messages in flight, and the test might click one of them instead.
 */
async function holdAppend(lab: Lab): Promise<void> {
  await lab.open({ seed: "2a", speed: "1/50" });
  await lab.pause();
  await lab.stepUntil(LEADER);
  await lab.stepUntil(APPEND);
  // Wait until every node has the first entry of the term and its commit, so that nothing is in flight.
  await lab.stepUntil('[data-log="E"] [data-index="1"][data-status="known"]');
  while ((await messages(lab).count()) > 0) await lab.playFor(2);
  await lab.submit("set x 5", await lab.leader());
  await lab.page.keyboard.press("Escape");
  await lab.stepUntil(APPEND);
  // Move the message away from its sender, so that it does not overlap a node.
  await lab.playFor(8);
}

/** Clicks the append, `beside` pixels below its center, opens its details, and returns its id. */
async function selectAppend(lab: Lab): Promise<string> {
  const append = lab.page.locator(APPEND).first();
  const name = (await append.getAttribute("data-message")) ?? "";
  const box = await append.locator("path:not(.arrow)").boundingBox();
  if (!box) throw new Error("the message is not on the stage");
  await lab.page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  await lab.actions().locator('[data-command="details"]').click();
  return name;
}

test("selected message shows its content, its causes and what its delivery would do", long, async ({ lab, page }) => {
  await holdAppend(lab);
  await selectAppend(lab);
  await expect(card(lab)).toBeVisible();
  await expect(card(lab).locator(".step-fields")).toContainText("prevLogIndex 1 prevLogTerm 1 entries [x=5]");
  await expect(card(lab).locator("[data-rpc]")).toHaveText("In the paper: AppendEntries");
  await expect(card(lab).locator(".step-parts")).toContainText("log[2] x=5");
  await expect(card(lab).locator("[data-causes] li").first()).toBeVisible();
  await expect(page.locator(".message-halo")).toBeVisible();
  expect(await findings(lab)).toEqual([]);
  await page.screenshot({ path: "results/screens/control-message-desk-light.png" });
  // A click on a cause jumps to its time.
  await card(lab).locator("[data-causes] button").first().click();
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
});

test("message preview matches what happens on delivery", long, async ({ lab, page }) => {
  await holdAppend(lab);
  await selectAppend(lab);
  const preview = await card(lab).locator(".step-parts").textContent();
  expect(preview).toContain("log[2] x=5");
  await lab.command("deliver-message").click();
  await expect(card(lab)).toHaveAttribute("data-travels", "false");
  for (const command of ["step", "step-back"]) await lab.command(command).click();
  await expect(page.locator(".step-parts")).toHaveText(preview!);
});

test("messages can be delayed, duplicated and dropped with the mouse", long, async ({ lab }) => {
  await holdAppend(lab);
  await selectAppend(lab);
  await lab.command("delay-message").click();
  await lab.choose("delay-message-more");
  await lab.command("duplicate-message").click();
  await lab.command("drop-message").click();
  await expect(card(lab)).toHaveAttribute("data-travels", "false");
  await expect(card(lab)).toContainText("it was dropped");
  const recording = await saved(lab);
  expect(recording.actions.map(({ action }) => action.do).slice(-4)).toEqual([
    "delay_message",
    "delay_message",
    "duplicate_message",
    "drop_message",
  ]);
});

test("messages can be selected, delayed, duplicated, delivered and dropped with the keyboard", long, async ({ lab, page }) => {
  await holdAppend(lab);
  await page.locator("body").press("j");
  await expect(card(lab)).toBeVisible();
  const focused = () => page.evaluate(() => document.activeElement?.getAttribute("data-message"));
  await expect.poll(focused).toBeTruthy();
  const first = await focused();
  await expect(page.locator('[data-message][tabindex="0"]')).toHaveCount(1);
  await page.keyboard.press("j");
  await expect.poll(focused).not.toBe(first);
  await page.keyboard.press("k");
  await expect.poll(focused).toBe(first);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Enter");
  await expect(card(lab)).toHaveAttribute("data-travels", "true");
  for (const key of ["h", "u", "g"]) await page.keyboard.press(key);
  await page.keyboard.press("j");
  await page.keyboard.press("x");
  expect((await actionKinds(lab)).slice(-4)).toEqual(["delay_message", "duplicate_message", "deliver_message", "drop_message"]);
});

test.describe("by touch", () => {
  test.use({ viewport: PHONE, hasTouch: true });
  test("tap on a message selects it and shows large buttons for it", long, async ({ lab, page }) => {
    await holdAppend(lab);
    // Of the two lowest messages, the right one is far from all nodes.
    const appends = await page.locator(`${APPEND} path:not(.arrow)`).all();
    const boxes = await Promise.all(appends.map((append) => append.boundingBox()));
    const box = boxes.flatMap((box) => box ?? [])
      .sort((a, b) => b.y - a.y)
      .slice(0, 2)
      .sort((a, b) => b.x - a.x)[0];
    if (!box) throw new Error("the message is not on the stage");
    await tap(page, { x: box.x + box.width / 2 - 6, y: box.y + box.height / 2 + 3 });
    await page.screenshot({ path: "results/screens/control-card-phone-light.png" });
    const drop = page.locator('[data-actions] [data-command="drop-message"]');
    await expect(drop).toBeVisible();
    const size = await drop.boundingBox();
    expect(size?.height).toBeGreaterThanOrEqual(44);
    await tap(page, page.locator('[data-command="sheet-inspector"]'));
    await expect(card(lab)).toBeVisible();
    await page.screenshot({ path: "results/screens/control-message-phone-light.png" });
    expect(await findings(lab)).toEqual([]);
    await tap(page, page.locator('[data-command="close-panel"]'));
    await tap(page, drop);
    await expect(page.locator("[data-message].lost").first()).toBeAttached();
  });
});

const turn = (lab: Lab, name: string, value: number) => dragSlider(lab.command(name), value);

test("link settings and cuts can apply to one or both directions", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pauseAfter(400);
  await lab.clickLink("A-B");
  await lab.clickLink("A-B", "right");
  await lab.command("mend").click();
  await turn(lab, "link-latency", 70);
  await page.locator('[data-way="forth"]').check();
  await turn(lab, "link-loss", 40);
  await page.locator('[data-way="both"]').check();
  await expect(inspector(lab).locator("[data-differ]")).toBeVisible();
  await lab.command("cut-forth").click();
  await expect(lab.link("A-B")).toHaveAttribute("data-cut", "A-B");
  expect(await findings(lab)).toEqual([]);
  await page.screenshot({ path: "results/screens/control-link-desk-light.png" });
  const { actions } = await saved(lab);
  const set = actions.map(({ action }) => action).filter((action) => action.do === "set_link");
  expect(set.map((action) => action.link?.loss_per_million)).toEqual([0, 0, 400_000]);
});

test("disk, clock and election timeout of a node can be set in its inspector", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pauseAfter(400);
  await lab.inspect("C");
  await lab.unfold("node-settings");
  await turn(lab, "node-flush", 30);
  await lab.command("stall-disk").click();
  await lab.command("unstall-disk").click();
  await turn(lab, "clock-rate", 120);
  await lab.command("jump-clock").click();
  await turn(lab, "node-timeout-min", 400);
  expect(await findings(lab)).toEqual([]);
  expect(await actionKinds(lab)).toEqual(["set_disk", "stall_disk", "unstall_disk", "set_clock", "jump_clock", "set_timing"]);
});

test("every slider in the settings has a name for screen readers", long, async ({ lab, page }) => {
  await lab.open();
  await page.keyboard.press("o");
  for (const name of ["conditions", "run"] as const) await lab.unfold(name);
  const settings = page.locator('[data-settings]');
  await expect(settings.getByRole("slider", { name: "Latency" })).toBeVisible();
  await expect(settings.getByRole("slider", { name: /./ })).toHaveCount(await settings.getByRole("slider").count());
});

test("election timers can be spread, aligned and reset", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pauseAfter(400);
  await page.locator("body").press("o");
  await lab.unfold("conditions");
  await lab.command("spread-timers").click();
  await lab.command("align-timers").click();
  await lab.command("usual-timers").click();
  await expect(lab.command("usual-timers")).toBeDisabled();
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);
  expect(await actionKinds(lab)).toHaveLength(15);
});

test("one click replays the same seed and actions with pre-vote off", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.nodeCommand(leader, "stop");
  await lab.pauseAfter(400);
  const before = await saved(lab);
  const clock = await lab.clock();
  await lab.choose("what-if-pre-vote");
  await expect(page.locator("[data-notice]")).toContainText("pre-vote off");
  await expect(page.locator("[data-clock]").first()).toHaveText(clock ?? "");
  const after = await saved(lab);
  expect(after.settings.pre_vote).toBe(false);
  expect(after.seed).toBe(before.seed);
  expect(after.actions.map(({ action }) => action)).toEqual(before.actions.map(({ action }) => action));
  expect(after.fingerprint).not.toBe(before.fingerprint);
});
