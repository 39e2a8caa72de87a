// Membership, leadership transfer, snapshots, reads and log entries, used as a person would.
import { readFile } from "node:fs/promises";
import { boxes, collisions, foreign } from "./boxes.ts";
import { dragSlider, drop, expect, findings, findingsInBothThemes, type Lab, long, longVariant, test, threadTime } from "./lab.ts";
import { letFramesPass, settle } from "./waits.ts";

const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };
/** Clicks on the folded column in each measured round. */
const TURNS = 3;
/** Redrawing long logs may cost at most this many times as much as redrawing short ones. */
const REDRAW_TIMES_MAX = 1.4;
/** A snapshot in flight. Elements of finished messages are reused and have no `data-message`. */
const SNAPSHOT = ".message.snapshot[data-message]:not(.lost)";

/** Texts that overlap each other or another node, nodes that overlap, and sideways scrolling. */
async function overlaps(lab: Lab): Promise<string[]> {
  const { words, discs, tooWide } = await boxes(lab);
  return [...collisions(words, words), ...foreign(words, discs), ...collisions(discs, discs), ...(tooWide ? ["scrolls sideways"] : [])];
}

async function look(lab: Lab, name: string): Promise<void> {
  // Nodes take half a second to reach new places, and must not overlap there.
  await letFramesPass(lab.page, 30);
  await lab.page.screenshot({ path: `results/screens/member-${name}.png` });
  expect.soft(await overlaps(lab), name).toEqual([]);
}

/** Shows the details of a node. On a phone, first closes the sheet that covers the nodes. */
async function inspect(lab: Lab, node: string): Promise<void> {
  const close = lab.page.locator('[data-sheet] [data-command="close-panel"]:visible');
  if ((await close.count()) > 0) await close.click();
  await lab.inspect(node);
  await expect(lab.page.locator('[data-group="raft"]')).toBeVisible();
}

/** Runs a command from the folded section of a node's inspector. */
async function more(lab: Lab, command: string): Promise<void> {
  const button = lab.page.locator(`[data-command="${command}"]:visible`);
  await settle(lab.page);
  if ((await lab.page.locator("[data-more]:visible").count()) === 0) await inspect(lab, "A");
  await lab.unfold("members");
  await button.first().click();
}

/** Adds a node from the inspector of another one. */
async function addNode(lab: Lab): Promise<void> {
  await more(lab, "add-spare-node");
}

test("membership commands are disabled and say why while there is no leader", long, async ({ lab, page }) => {
  await lab.open({ speed: "1/1000" });
  await lab.pause();
  await lab.inspect("A");
  await lab.unfold("members");
  await expect(lab.command("demote")).toBeDisabled();
  await expect(page.locator("[data-reason]")).toContainText("There is no leader");
});

test("changing several members at once shows the old and the new voters as two quorums", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  await addNode(lab);
  await addNode(lab);
  await inspect(lab, leader);
  await more(lab, "change-members");
  const others = ["A", "B", "C", "D", "E"].filter((name) => name !== leader);
  const dialog = page.locator('[data-dialog="members"]');
  const choose = (node: string, to: string) => dialog.locator(`[data-member-of="${node}"] input[value="${to}"]`).check();
  await choose("F", "voter");
  await choose("G", "voter");
  await choose(others[0], "outside");
  await choose(others[1], "learner");
  await dialog.locator('label:has([data-command="stay-joint"])').click();
  expect(await findings(lab), "axe: members dialog").toEqual([]);
  await dialog.locator('[data-command="members-apply"]').click();
  await expect(dialog).toHaveCount(0);
  for (const set of ["old", "new"]) await expect(page.locator(`[data-quorum="${set}"]`)).toBeVisible();
  const legend = page.locator(".quorum-legend");
  await expect(legend).toContainText("old: 5 of 5");
  await expect(legend).toContainText("new: 5 of 5");
  const members = page.locator('[data-group="members"]');
  await expect(members).toContainText("Old votersA B C D E");
  await expect(members).toContainText("New voters");
  await expect(page.locator("[data-reason]")).toContainText("Old and new voters decide together");
  await lab.command("leave-joint").click();
  await expect(page.locator('[data-quorum="old"]')).toBeHidden();
  await expect(lab.node(others[0])).toHaveAttribute("data-member", "outside");
  await expect(lab.node(others[1])).toHaveAttribute("data-member", "learner");
});

test("adding nodes rearranges the ring without overlaps, up to eleven nodes", long, async ({ lab, page }) => {
  await lab.open({ nodes: 7, speed: "1" });
  await lab.leader();
  await lab.pauseAfter(400);
  const position = async () => (await lab.node("C").getAttribute("transform")) ?? "";
  for (let count = 8; count <= 11; count++) {
    const before = await position();
    await addNode(lab);
    await expect(lab.nodes()).toHaveCount(count);
    await expect.poll(position).not.toBe(before);
    await look(lab, `added-${count}`);
  }
  await expect(lab.command("add-spare-node")).toBeDisabled();
});

for (const [size, viewport] of Object.entries(SIZES)) {
  test(`a learner and a joint configuration are shown without overlaps: ${size}`, long, async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    const name = (what: string) => `${size}-${what}`;
    const inTheme = (what: string) => (theme: string) => `member-${size}-${theme}-${what}`;
    await lab.open({ speed: "1" });
    const leader = await lab.leader();
    await addNode(lab);
    await addNode(lab);
    await inspect(lab, "F");
    await more(lab, "add-learner");
    await expect(lab.node("F")).toHaveAttribute("data-member", "learner");
    await lab.pauseAfter(400);
    await look(lab, name("learner"));
    expect(await findingsInBothThemes(lab, inTheme("learner")), "axe: inspector of a learner").toEqual([]);
    await lab.command("play").click();
    await more(lab, "change-members");
    const dialog = page.locator('[data-dialog="members"]');
    await dialog.locator('[data-member-of="G"] input[value="voter"]').check();
    const gone = leader === "A" ? "B" : "A";
    await dialog.locator(`[data-member-of="${gone}"] input[value="outside"]`).check();
    await dialog.locator('label:has([data-command="stay-joint"])').click();
    await page.screenshot({ path: `results/screens/member-${name("dialog")}.png` });
    await dialog.locator('[data-command="members-apply"]').click();
    await expect(page.locator('[data-quorum="new"]')).toBeVisible();
    await lab.pauseAfter(400);
    await page.locator("body").press("Escape");
    await look(lab, name("joint"));
    expect(await findingsInBothThemes(lab, inTheme("joint")), "axe: joint configuration").toEqual([]);
  });
}

test("a compacted log is shown as one block, and a node that lacks entries gets the snapshot", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  // Across the ring, so that the snapshot has room between the two nodes.
  const away = "CDEAB"["ABCDE".indexOf(leader)]!;
  await lab.nodeCommand(away, "stop");
  for (const value of [1, 2, 3, 4]) await lab.submit(`set key${value} ${value}`, leader);
  await expect(lab.entry(leader, 5)).toHaveAttribute("data-status", "known");
  await inspect(lab, leader);
  await more(lab, "take-snapshot");
  await expect(page.locator('[data-group="log"]')).toContainText("Snapshot up to");
  await lab.command("compact").click();
  await expect(page.locator(`[data-log="${leader}"] [data-snapshot="5"]`)).toBeVisible();
  await expect(page.locator(`[data-log="${away}"] [data-snapshot]`)).toHaveCount(0);
  // Pause and step: the snapshot is in flight only briefly, and the next message reuses its element.
  await lab.pauseAfter(400);
  await lab.nodeCommand(away, "restart");
  await lab.stepUntil(SNAPSHOT);
  // A message starts under its sender. Let it fly half the way, in slow motion.
  for (let presses = 0; presses < 6; presses++) await page.keyboard.press("-");
  await lab.playFor(9);
  await expect(page.locator(SNAPSHOT).first()).toBeVisible();
  await look(lab, "snapshot-on-its-way");
  await expect(page.locator(`[data-log="${away}"] [data-snapshot]`)).toHaveCount(0);
  await lab.faster(6);
  await lab.command("play").click();
  await expect(page.locator(`[data-log="${away}"] [data-snapshot="5"]`)).toBeVisible({ timeout: 15_000 });
  await look(lab, "snapshot-block");
});

test("a log entry can be selected by mouse and keyboard, and its details are shown", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  const leader = await lab.leader();
  for (const value of [1, 2, 3]) await lab.submit(`set x ${value}`, leader);
  await expect(lab.committed(leader)).toHaveCount(4);
  await lab.pauseAfter(400);
  await page.locator(`[data-log="${leader}"] [data-index="3"]`).click();
  const card = page.locator(`[data-entry="${leader}-3"]`);
  await expect(card).toContainText("Entry 3 of term 1: set x 2");
  await expect(card).toContainText("client, request 2");
  await expect(card.locator('[data-same="true"]')).toHaveCount(5);
  expect(await findings(lab), "axe: details of an entry").toEqual([]);
  await expect(page.locator('[data-index="3"][aria-pressed="true"]')).toHaveCount(1);
  await page.locator(`[data-log="${leader}"] [data-index="3"]`).focus();
  await page.keyboard.press("ArrowLeft");
  await expect(page.locator(`[data-log="${leader}"] [data-index="2"]`)).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.locator(`[data-entry="${leader}-2"]`)).toBeVisible();
  await page.locator(`[data-log="${leader}"] [data-index="2"]`).focus();
  await page.keyboard.press(leader === "A" ? "ArrowDown" : "ArrowUp");
  await page.keyboard.press("End");
  const last = page.locator('[data-index="4"]:focus');
  await expect(last).toBeVisible();
  await page.keyboard.press("Enter");
  await expect(page.locator('[data-entry$="-4"]')).toBeVisible();
});

/** Whether two boxes overlap. */
const meet = (a: DOMRect, b: DOMRect) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** Reports nodes that a node's action card covers, and a card that extends beyond the window. */
async function hides(lab: Lab, node: string): Promise<string[]> {
  const box = async (selector: string) => (await lab.page.locator(selector).first().boundingBox()) as DOMRect;
  const card = await box("[data-actions]");
  const { width, height } = lab.page.viewportSize() ?? { width: 0, height: 0 };
  const found: string[] = [];
  if (card.x < 0 || card.y < 0 || card.x + card.width > width || card.y + card.height > height) found.push("the card leaves the window");
  for (const name of await lab.nodes().evaluateAll((nodes) => nodes.map((node) => node.getAttribute("data-node") ?? "")))
    if (meet(card, await box(`[data-node="${name}"] [data-disc]`))) found.push(`the card of ${node} hides ${name}`);
  return found;
}

for (const nodes of [3, 5, 7])
  test(`the action card of a node covers no node: ${nodes} nodes`, longVariant(nodes === 5), async ({ lab, page }) => {
    await lab.open({ seed: "2a", nodes, speed: "1" });
    await lab.leader();
    await lab.pauseAfter(400);
    const card = page.locator("[data-actions]");
    for (const name of ["A", "B", "C"]) {
      await page.keyboard.press("Escape");
      await lab.openMenu(name);
      await expect(card).toHaveAttribute("aria-label", `Actions for node ${name}`);
      await settle(page);
      expect(await hides(lab, name)).toEqual([]);
    }
    await card.locator('[data-command="stop"]').click();
    await expect(lab.node("C")).toHaveAttribute("data-state", "stopped");
    await expect(card, "the menu closes after use").toHaveCount(0);
    await lab.openMenu("A");
    const stage = (await page.locator(".stage-host").boundingBox()) as DOMRect;
    await page.mouse.click(stage.x + stage.width - 12, stage.y + stage.height / 2);
    await expect(card, "a click on the background closes the card").toHaveCount(0);
  });

test("the keyboard moves the focus between a node and its actions", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pause();
  await lab.node("B").focus();
  await page.keyboard.press("Shift+Enter");
  await expect(lab.actions()).toBeFocused();
  await page.keyboard.press("Tab");
  await expect(page.locator('[data-actions] [data-command="stop"]')).toBeFocused();
  await page.keyboard.press("Shift+Tab");
  await expect(lab.node("B")).toBeFocused();
  await expect(page.locator("[data-actions]")).toHaveCount(0);
  await page.keyboard.press("Shift+Enter");
  await expect(lab.actions()).toBeFocused();
  await page.keyboard.press("ArrowUp");
  await expect(page.locator('[data-actions] [data-command="details"]')).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(lab.node("B")).toBeFocused();
  await expect(page.locator("[data-actions]")).toHaveCount(0);
  await page.keyboard.press("Shift+Enter");
  await expect(lab.actions()).toBeFocused();
  const buttons = await page.locator("[data-actions] button:enabled").count();
  for (let tabs = 0; tabs < buttons; tabs++) await page.keyboard.press("Tab");
  await expect(page.locator("[data-actions] button:enabled").last()).toBeFocused();
  // The next Tab leaves the card and does not return to it.
  for (let tabs = 0; tabs < 6; tabs++) {
    await page.keyboard.press("Tab");
    await expect(page.locator("[data-actions] :focus")).toHaveCount(0);
  }
});

test("a hint says what a click on a link does", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pause();
  const hint = page.locator("[data-hint]");
  await lab.link("A-B").focus();
  await expect(hint).toHaveText(/Click to cut A.–.B/);
  await page.keyboard.press("Enter");
  await expect(hint).toHaveText(/Click to heal A.–.B/);
  await page.keyboard.press("Enter");
  await page.keyboard.press("Escape");
  await page.locator("body").click({ position: { x: 640, y: 26 } });
  await expect(hint).toHaveCount(0);
});

test("a partition is chosen by selecting nodes while the simulation is paused", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  const choice = page.locator('[data-dialog="partition"]');
  const app = page.locator(".app");
  await expect(app).toHaveAttribute("data-playing", "true");
  await page.locator("body").press("w");
  await expect(choice).toContainText("Select the nodes of one side");
  await expect(choice).toContainText(`${leader} is the leader.`);
  await expect(choice.locator('[data-group="other"]')).toContainText("a majority");
  await lab.expectPaused();
  expect(await findings(lab), "axe: partition dialog").toEqual([]);
  await choice.locator('[data-command="partition-cancel"]').click();
  await expect(choice).toHaveCount(0);
  await expect(app, "the simulation resumes").toHaveAttribute("data-playing", "true");
  await page.locator("body").press("w");
  await expect(choice).toBeVisible();
  const pressed = choice.locator('[data-side][aria-pressed="true"]');
  for (const side of await pressed.evaluateAll((all) => all.map((one) => one.getAttribute("data-side")))) await choice.locator(`[data-side="${side}"]`).click();
  await expect(choice.locator('[data-command="partition-apply"]')).toBeDisabled();
  await choice.locator('[data-side="A"]').click();
  await choice.locator('[data-side="C"]').press("Enter");
  await choice.locator('[data-command="partition-apply"]').click();
  await expect(choice).toHaveCount(0);
  await expect(app, "the simulation resumes").toHaveAttribute("data-playing", "true");
  await expect(lab.link("A-C")).toHaveAttribute("data-cut", "none");
  for (const pair of ["A-B", "A-D", "A-E", "B-C", "C-D", "C-E"]) await expect(lab.link(pair)).toHaveAttribute("data-cut", "both");
});

test("an empty command field sends its example, and a command can go to a chosen node", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  const form = page.locator('[data-form="submit"]');
  await form.locator('[data-command="submit"]').click();
  await expect(page.locator("[data-submission]")).toContainText("committed: x = 5");
  expect(await overlaps(lab)).toEqual([]);
  await lab.pause();
  const other = leader === "A" ? "B" : "A";
  await lab.nodeCommand(other, "send-to");
  await expect(form.locator('[data-field="command"]')).toBeFocused();
  await expect(form.locator('[data-field="node"]')).toHaveValue(other);
});

test("the page says why a read was allowed: at the leader, at a follower, and by lease", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.submit("set x 7");
  const form = page.locator('[data-form="submit"]:visible');
  const last = page.locator("[data-submission]");
  await expect(last).toContainText("committed: x = 7");
  const read = async (whom: string) => {
    await form.locator('[data-field="command"]').focus();
    await lab.submit("get x", whom);
    await expect(last).toContainText("x = 7");
    await expect(last).toContainText("read after entry");
    await page.locator("[data-client]").click();
  };
  const how = page.locator("[data-how]").first();
  await read("leader");
  await expect(how).toContainText("a majority confirmed");
  await read("follower");
  await expect(how).toContainText("the follower asked the leader");
  await look(lab, "read");
  expect(await findings(lab), "axe: list of requests").toEqual([]);
  await page.locator("body").press("o");
  await lab.unfold("run");
  await page.locator('label:has([data-command="lease-reads"])').click();
  await expect(page.locator('[data-command="drift"]')).toBeVisible();
  await page.locator("[data-features]").scrollIntoViewIfNeeded();
  await page.screenshot({ path: "results/screens/member-features.png" });
  expect(await findings(lab), "axe: settings").toEqual([]);
  await page.keyboard.press("Escape");
  await lab.leader();
  await form.locator('[data-field="command"]').focus();
  await lab.submit("set x 7", "leader");
  await expect(last).toContainText("committed: x = 7");
  await read("leader");
  await expect(how).toContainText("has a lease");
});

test("automatic snapshots keep the logs short", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await page.locator("body").press("o");
  await lab.unfold("run");
  await dragSlider(lab.command("snapshot-every"), 3);
  await dragSlider(lab.command("snapshot-keep"), 0);
  await page.keyboard.press("Escape");
  const leader = await lab.leader();
  for (const value of [1, 2, 3, 4]) await lab.submit(`set x ${value}`, leader);
  await expect(page.locator("[data-log] [data-snapshot]").first()).toBeVisible();
});

test("redrawing a log of 10,000 entries costs little more than redrawing a short one @measure", async ({ lab, page }) => {
  test.setTimeout(240_000);
  const broken = JSON.parse(await readFile(new URL("broken.json", import.meta.url), "utf8"));
  // A recording of another core version needs no fingerprint. B soon becomes leader in this run and stays leader.
  const recording = (count: number) => {
    const submit = (at: number) => ({ stamp: { at, after: 0 }, action: { do: "submit", node: 2, command: `set ${at % 100}` } });
    const actions = Array.from({ length: count }, (_, number) => submit(600_007 + 511 * number));
    const settings = { ...broken.settings, pre_vote: true, check_quorum: true, rules: {} };
    return JSON.stringify({ ...broken, core: 0, settings, seed: "000000000000026f", actions, end: { at: 1_600_000 + 511 * count, after: 0 } });
  };
  const cost = async (count: number) => {
    // Without a seed, the page would open the last run again.
    await lab.open({ seed: count.toString(16), speed: "1" });
    await lab.pause();
    await drop(lab, [{ name: "long.json", content: recording(count) }]);
    // The file opens later, and closes any dialog.
    await expect(page.locator("[data-notice]")).toContainText("another version", { timeout: 60_000 });
    await lab.command("live").click();
    const newest = page.locator('[data-log="B"] [data-index]:not([data-fold])').last();
    await expect.poll(async () => Number(await newest.getAttribute("data-index")), { timeout: 60_000 }).toBeGreaterThanOrEqual(count);
    await lab.pause();
    // A click on the folded column moves all columns.
    const unfold = async () => {
      for (let turn = 0; turn < TURNS; turn++) await page.locator('[data-log="B"] [data-fold]').first().click();
    };
    await unfold();
    // Interference only ever makes a round slower, so the fastest one counts.
    const rounds: number[] = [];
    for (let round = 0; round < 4; round += 1) rounds.push((await threadTime(page, unfold)) / TURNS);
    return Math.min(...rounds);
  };
  // The machine's speed changes for seconds at a time, so the two logs take turns.
  let [short, long] = [Infinity, Infinity];
  for (let pass = 0; pass < 4; pass += 1) {
    short = Math.min(short, await cost(200));
    long = Math.min(long, await cost(10_000));
  }
  console.log(`    a move of the board: ${short.toFixed(2)} ms with 200 entries, ${long.toFixed(2)} ms with 10,000`);
  expect(long).toBeLessThan(short * REDRAW_TIMES_MAX);
});
