// `cargo xtask preview`: takes the screenshots in docs/pictures. Each run has a fixed seed, and stands at a fixed event.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname } from "node:path";
import { drop, expect, remember, test, type Lab } from "./lab.ts";
import { escapeHtml, figure, inRepository, save, type Callout } from "./picture-sheet.ts";

/** Five nodes. The leader has just committed x = 7, and the followers do not know it yet. */
const COMMITTED = "run=AdwqpGEyATIAzf8BgIABAAAqze_wYGzmgWAChMoKAA4RAQdzZXQgeCA1i4kQAA4RAQdzZXQgeCA3590ZAQ&event=462";

const endOfStop = (lab: Lab) => expect(lab.page.locator(".course")).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
const cell = (node: string, status: string) => `[data-log="${node}"] [data-status="${status}"]`;

async function openFile(lab: Lab, name: string, content: string): Promise<void> {
  await lab.open({ seed: "2a" });
  await drop(lab, [{ name, content }]);
}

test.beforeEach(({ page }) => remember(page, "raftarium.newcomer", "no"));

test("tour", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1024, height: 600 });
  await page.goto("./#tour/partition/majority");
  await endOfStop(lab);
  await save(page, "tour", await figure(page, "main"));
});

test("step", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1200, height: 720 });
  await page.goto(`./#${COMMITTED}`);
  await expect(lab.entry("A", 3)).toHaveAttribute("data-status", "known");
  for (let presses = 0; !(await page.locator('[data-check="accept"]').isVisible()); presses++) {
    expect(presses).toBeLessThan(10);
    await page.keyboard.press("ArrowLeft");
    await page.evaluate(() => settled());
  }
  await expect(page.locator(".step-parts")).toContainText("AppendEntries");
  await save(page, "step", await figure(page, "main"));
});

test("rules", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1280, height: 1000 });
  await page.goto("./?seed=2a#rules/vote");
  await page.getByRole("button", { name: "Why not just elect the longest log?" }).click();
  await lab.command("bet-works").click();
  await expect(page.locator("[data-verdict]")).toContainText("Your Raft loses a confirmed write.", { timeout: 90_000 });
  await page.keyboard.press("Escape");
  await lab.pause();
  await save(page, "rules", await figure(page, '[data-rule="vote"]'));
});

test("strip", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.goto("./?seed=2a#rules/commit");
  await page.getByRole("button", { name: "Why not commit entries of older terms, too?" }).click();
  await lab.command("bet-loses-data").click();
  await expect(page.locator("[data-framed]")).toBeVisible({ timeout: 90_000 });
  await save(page, "strip", await figure(page, ".strip"));
});

test("logs", async ({ lab, page }) => {
  await page.goto("./?seed=2a#logs/1,1,2/1,1,2/1,1/1/1,1,3");
  await lab.command("who-can-win").click();
  await lab.command("which-are-safe").click();
  await expect(page.locator('[data-can-win="ABE"][data-safe="2"]')).toBeVisible();
  await save(page, "logs", await figure(page, "main", [["type any logs", "[data-logs]", "centre", 30, 0]]));
});

test("lab", async ({ lab, page }) => {
  await page.goto(`./#${COMMITTED}`);
  await expect(lab.entry("A", 3)).toHaveAttribute("data-status", "known");
  const callouts: Callout[] = [
    ["command", '[data-form="submit"]', "top", 0, -30],
    ["node", '[data-node="D"] [data-disc]', "left", -65, 0],
    ["election\ntimer", '[data-node="B"] .track', "top", 45, -45],
    ["link", '[data-link="B-C"] .line', "centre", 75, 20],
    ["message", ".message.heartbeat", "left", -85, -12],
    ["caption", ".caption-says", "left", -70, 0],
    ["log board", '[data-log="C"] [data-index="3"]', "right", 65, 0],
    ["panel", '[data-command="tab-settings"]', "right", 60, 0],
    ["timeline", ".head-sign", "top", 0, -24],
  ];
  await save(page, "lab", await figure(page, ".app", callouts));
});

test("board", async ({ lab, page }) => {
  /** The board of three nodes, of which A leads, after these steps of a lesson. */
  async function board(steps: string[], draw: string, callouts: Callout[]): Promise<string> {
    const head = ["chapter: signs", "title: Signs", "summary: Signs.", "nodes: 3", "seed: 7", "cluster: keep 0, jitter 0ms, timeouts 10s 20s"];
    const prepare = ["time out A", "wait all agree", ...steps].map((step) => `prepare: ${step}`);
    await openFile(lab, "signs.txt", [...head, "stop: signs", "say: Signs.", ...prepare, draw].join("\n"));
    await endOfStop(lab);
    return `<div style="padding: 60px 140px 30px; font-size: 14px">${await figure(page, ".board", callouts)}</div>`;
  }
  const commit = await board(["submit A set x 5", "wait C appends", "submit A set x 7", "wait A has committed 2 and A holds 3"], "", [
    ["a new leader's\nno-op", cell("A", "known"), "top", -110, -52],
    ["filled: the node knows\nthat it is committed", `${cell("A", "known")}[data-index="2"]`, "top", 40, -52],
    ["dashed:\nnot committed", cell("A", "uncommitted"), "top", 125, -52],
    ["the node's state", ".row-state", "right", 80, 0],
    ["solid: committed, but\nthe node has not heard", cell("C", "committed"), "right", 150, 0],
    ["copies that the leader knows of,\nout of the majority that it needs", ".count .pip", "left", -125, 14],
  ]);
  const write = (value: number) => [`submit A set x ${value}`, "wait client is answered"];
  const compact = [...write(5), "wait all agree", "snapshot A", "wait passed 50ms", "compact A", ...write(7)];
  const stall = ["stall the disk of A", "submit A set x 9", "wait C holds 4 and C has all on disk"];
  const disks = await board([...compact, ...stall], "draw: disks", [
    ["a snapshot", ".snapshot-block", "top", -60, -46],
    ["raised: not yet on disk", '[data-log="A"] [data-index="4"]', "top", 70, -46],
    ["line: what is on disk", '[data-log="C"] .disk-line', "left", -50, 36],
  ]);
  await save(page, "board", `<div>${commit}${disks}</div>`);
});

test("lesson", async ({ lab, page }) => {
  const file = /```text\n(.*?)```/s.exec(readFileSync(inRepository("docs/lessons.md"), "utf8"))![1]!;
  await page.setViewportSize({ width: 500, height: 600 });
  await openFile(lab, "lesson.txt", file);
  await lab.nextStop();
  await endOfStop(lab);
  const marked = escapeHtml(file).replace(/stop: silence.*/s, "<mark>$&</mark>");
  await save(page, "lesson", `<pre style="width: 480px">${marked}</pre>${await figure(page, "main")}`);
});

test("check", async ({ page }, info) => {
  const command = "check --only late-append -- raftarium maelstrom --mutant truncates_only_on_conflict";
  const env = { PATH: dirname(process.env.RAFTARIUM_PROGRAM!) + delimiter + process.env.PATH, CLICOLOR_FORCE: "1" };
  const { status, stdout, stderr } = spawnSync("raftarium", command.split(" "), { cwd: info.outputPath(), env, encoding: "utf8" });
  expect(status, stderr).toBe(1);
  // This line has a measured time, which differs between runs.
  const report = escapeHtml(stdout.replace(/^Understood: .*\n/, "").trimEnd())
    .replaceAll(/\x1b\[1m\x1b\[31m(.*?)\x1b\[0m/g, '<b style="color: #ff7b72">$1</b>')
    .replaceAll(/\x1b\[1m(.*?)\x1b\[0m/g, "<b>$1</b>")
    .replaceAll(/\x1b\[\d+m/g, "");
  await save(page, "check", `<pre><mark>$ raftarium ${command}</mark>\n${report}</pre>`);
});

// The command above wrote pictures.trace. A new trace would have other times.
test("trace", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1024, height: 720 });
  await openFile(lab, "late-append.trace", readFileSync(inRepository("tests/e2e/pictures.trace"), "utf8"));
  await expect(page.locator("[data-card]")).toBeVisible();
  await save(page, "trace", await figure(page, '[data-dialog="trace"]'));
});
