// Sharing a run: it opens from an address or a file, and is saved as a link or a file.
import { readdir, readFile } from "node:fs/promises";
import { download } from "./download.ts";
import { loadAfresh, drop, expect, long, test, type Lab } from "./lab.ts";

/** Saves the run and returns the content of the file. */
async function saved(lab: Lab): Promise<{ text: string; recording: Recording }> {
  const text = (await download(lab.page, () => lab.page.locator("body").press("e"))).bytes.toString();
  return { text, recording: JSON.parse(text) as Recording };
}

interface Recording {
  core: number;
  seed: string;
  actions: unknown[];
  end: { at: number };
  fingerprint: string;
}

const notice = (lab: Lab) => lab.page.locator("[data-notice]");

/** A run with a stopped leader, paused before its end. */
async function arrange(lab: Lab): Promise<void> {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.nodeCommand(leader, "stop");
  await expect.poll(() => lab.inRole("leader"), { timeout: 20_000 }).not.toEqual([]);
  await lab.pauseAfter(400);
  await lab.page.keyboard.press("Escape");
  await lab.page.locator("body").press("ArrowLeft");
}

test("a copied link opens the same run at the same event", { tag: "@chromium" }, async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await arrange(lab);
  // The next step can be beyond the end of the run, and extend it.
  await page.locator("body").press("ArrowRight");
  await page.locator("body").press("ArrowLeft");
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link).toMatch(/#run=[\w-]+&event=\d+&step$/);
  const before = { clock: await lab.clock(), roles: await lab.inRole("follower"), run: (await saved(lab)).recording };

  const other = await context.newPage();
  await other.goto(link);
  await expect(other.locator("[data-node]").first()).toBeVisible();
  const there = { ...lab, page: other } as Lab;
  await expect(other.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(other.locator("[data-clock]").first()).toHaveText(before.clock);
  await expect(other.locator('[data-node][data-state="stopped"]')).toHaveCount(1);
  expect((await saved(there)).recording).toEqual(before.run);
});

test("opening a link, even a damaged one, keeps the previous run in the recent runs", async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await arrange(lab);
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());
  // Another run plays, and the page saves it.
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await lab.submit("set x 5");
  await expect.poll(() => page.evaluate(() => localStorage.getItem("raftarium.run")?.split(" ")[4])).toBe("1");
  const recent = async (seed: string) => {
    await lab.choose("recent-runs");
    await expect(page.locator(`[data-recent="${seed}"]`)).not.toHaveCount(0);
    await page.keyboard.press("Escape");
    await expect(page.locator("dialog")).toHaveCount(0);
  };
  await page.goto("about:blank");
  await page.goto(link);
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(lab.command("previous-branch")).toHaveCount(0);
  await recent("7");

  await page.goto("about:blank");
  await page.goto("./#run=AAAA");
  await expect(notice(lab).locator("p")).toHaveText(/damaged/);
  await expect(notice(lab)).not.toContainText("kept");
  await recent("2a");
});

test("a challenge keeps its address when a move follows an opened link", { tag: ["@chromium", ...long.tag] }, async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await arrange(lab);
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("copied");
  await loadAfresh(page, await page.evaluate(() => navigator.clipboard.readText()));
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  await page.locator('[data-place="challenges"]').click();
  await page.locator('[data-begin="two-leaders"]').click();
  const standing = page.locator("[data-standing]");
  await expect(standing).toContainText("Time is paused");
  await page.locator('[data-link="B-C"]').press("Enter");
  await expect(lab.link("B-C")).toHaveAttribute("data-cut", "both");
  expect(new URL(page.url()).hash).toBe("#challenge/two-leaders");
});

test("a link entered in the open page replaces the running cluster, and a button restores it", long, async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await arrange(lab);
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());

  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await page.evaluate((hash) => {
    location.hash = hash;
  }, new URL(link).hash);
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await notice(lab).locator('[data-command="previous-branch"]').click();
  await expect(page.locator("[data-seed]")).toHaveText("7");
  await expect.poll(() => new URL(page.url()).hash, "the address does not contain the run of the link").toBe("");
});

test("a link with a damaged or invalid run shows one sentence, and the cluster keeps running", long, async ({ lab, page }) => {
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  for (const hash of ["run=AAAA", "run=%%%", `run=${"A".repeat(9_000)}`, "run=", "run=AAAA&event=x"]) {
    await page.evaluate((hash) => {
      location.hash = hash;
    }, hash);
    await expect(notice(lab).locator("p")).toHaveText(/^[A-Z"].{15,}\.$/);
    await expect(page.locator("[data-seed]")).toHaveText("7");
    await lab.command("dismiss").click();
  }
  await lab.expectPlaying();
  await loadAfresh(page, "./?speed=1#run=AAAA");
  await expect(notice(lab)).toBeVisible();
  await lab.leader();
});

test("a saved file opens by drag and drop and by the file dialog", { tag: "@chromium" }, async ({ lab, page }) => {
  await arrange(lab);
  const { text, recording } = await saved(lab);
  expect(recording.actions).toHaveLength(1);
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await drop(lab, [{ name: "run.json", content: text }]);
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  expect((await saved(lab)).text).toBe(text);

  // Saving replaced the notice that has a button for this, so use the key.
  await page.locator("body").press("b");
  await expect(page.locator("[data-seed]")).toHaveText("7");
  const chooser = page.waitForEvent("filechooser");
  await lab.choose("open");
  await (await chooser).setFiles({ name: "run.json", mimeType: "application/json", buffer: Buffer.from(text) });
  await expect(page.locator("[data-seed]")).toHaveText("2a");
});

test("files that are not recordings show one sentence, and the cluster keeps running", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  const text = await broken();
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  const says = async (files: Parameters<typeof drop>[1], sentence: RegExp) => {
    await drop(lab, files);
    await expect(notice(lab).locator("p")).toHaveText(sentence);
    await expect(page.locator("[data-seed]")).toHaveText("7");
    await lab.command("dismiss").click();
  };
  await says([{ name: "a.json", content: "{" }], /\.$/);
  await says([{ name: "a.json", content: "\u0000\u0001\u0002" }], /\.$/);
  await says([{ name: "a.json", content: text.slice(0, -40) }], /ends too early/);
  await says([{ name: "a.json", content: "", bytes: 5 << 20 }], /the limit is 4 MiB/);
  await says([{ name: "a", content: "a" }, { name: "b", content: "b" }], /one file/);
  await lab.expectPlaying();
});

test("edited recordings and those of another version open, with a notice if they differ", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  await arrange(lab);
  const { recording } = await saved(lab);
  await lab.open({ seed: "7", speed: "1" });
  const actions = recording.actions.slice(1);
  for (const [content, says] of [
    [{ ...recording, actions }, "was edited"],
    [{ ...recording, actions, core: recording.core + 1 }, "another version"],
  ] as const) {
    await drop(lab, [{ name: "a.json", content: JSON.stringify(content) }]);
    await expect(notice(lab)).toContainText(says);
    await expect(page.locator("[data-seed]")).toHaveText("2a");
  }
});

test("without a clipboard the link is shown in a field and selected", long, async ({ lab, page }) => {
  await page.addInitScript(() => {
    Object.defineProperty(navigator, "clipboard", { value: undefined });
  });
  await arrange(lab);
  await lab.share("copy-link");
  const field = page.locator('[data-field="link"]');
  await expect(field).toHaveValue(/#run=[\w-]+&event=\d+&step$/);
  const selected = await field.evaluate((field: HTMLInputElement) => (field.selectionEnd ?? 0) - (field.selectionStart ?? 0));
  expect(selected).toBe((await field.inputValue()).length);
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);
});

test("a run that is too long for a link is offered as a file", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  const { recording } = await saved(lab);
  // Random letters, because a pattern would compress well. Another core version, so that the fingerprint is not checked.
  let state = 7;
  const letter = () => {
    state = (state * 48_271) % 2_147_483_647;
    return String.fromCharCode(97 + (state % 26));
  };
  const word = () => Array.from({ length: 20 }, letter).join("");
  const submit = () => ({ stamp: { at: 0, after: 0 }, action: { do: "submit", node: 1, command: `set ${word()} 1` } });
  const long = { ...recording, core: recording.core + 1, actions: Array.from({ length: 900 }, submit) };
  await drop(lab, [{ name: "long.json", content: JSON.stringify(long) }]);
  await expect(notice(lab)).toContainText("another version");
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("too long");
  const { name } = await download(page, () => notice(lab).locator('[data-command="save"]').click());
  expect(name).toMatch(/^raftarium-.*\.json$/);
});

const broken = () => readFile(new URL("broken.json", import.meta.url), "utf8");

/** Expects the run to be paused where an invariant breaks, and every part of the page to say so. */
async function expectPausedAtViolation(lab: Lab): Promise<void> {
  await expect(lab.page.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(lab.page.locator('[data-command="tab-invariants"]')).toHaveAccessibleName("1 invariant broken");
  await expect.poll(() => lab.clock()).toBe("0.484 s");
  await expect(lab.page.locator("[data-feed] li").first()).toContainText("Leader Completeness is broken");
  await expect(lab.page.locator("[data-caption]")).toContainText("Leader Completeness is broken");
  await lab.command("tab-invariants").click();
  const invariant = lab.page.locator('[data-invariant="Leader Completeness"]');
  await expect(invariant).toHaveAttribute("data-state", "broken");
  await expect(invariant).toContainText("broken");
  await expect(lab.page.locator('[data-invariant][data-state="holds"]')).toHaveCount(13);
}

test("a run that breaks an invariant opens at that event, from a file and from a link", long, async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await drop(lab, [{ name: "broken.json", content: await broken() }]);
  await expectPausedAtViolation(lab);
  await lab.share("copy-link");
  await expect(notice(lab)).toContainText("copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await page.goto("about:blank");
  await page.goto(link);
  await expectPausedAtViolation(lab);
});

test("the flag on the timeline and the invariants tab lead to the event that breaks an invariant", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await drop(lab, [{ name: "broken.json", content: await broken() }]);
  await expect.poll(() => lab.clock()).toBe("0.484 s");
  const back = async () => {
    await lab.timeline().focus();
    await lab.timeline().press("Home");
    await expect.poll(() => lab.clock()).toBe("0.000 s");
  };
  await back();
  const flag = await page.locator("[data-flag] .flag-sign").boundingBox();
  if (!flag) throw new Error("there is no flag");
  await page.mouse.click(flag.x + 5, flag.y + 4);
  await expect.poll(() => lab.clock()).toBe("0.484 s");
  await back();
  await lab.command("tab-invariants").click();
  await expect(page.locator('[data-invariant][data-state="ahead"]')).toContainText("later in this run");
  await lab.command("see-event").click();
  await expect.poll(() => lab.clock()).toBe("0.484 s");
});

test("the invariants tab shows that all invariants hold, with their sections of the paper", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await expect(page.locator('[data-command="tab-invariants"]')).toHaveAccessibleName("14 invariants hold");
  await lab.command("tab-invariants").click();
  await expect(page.locator('[data-invariant][data-state="holds"]')).toHaveCount(14);
  await expect(page.locator('[data-invariant="Election Safety"]')).toContainText("§5.2");
});

const STORED = new URL("../links/", import.meta.url);
/** Links whose runs differ in this version, as in tests/compatibility/links.rs. */
const CHANGED_BY_FIXES = ["core-1-large.txt", "core-2-large.txt"];

/** Opens a link from `tests/links`, and returns the results that are expected of it. */
async function openStored(lab: Lab, file: string): Promise<Record<string, string>> {
  const text = await readFile(new URL(file, STORED), "utf8");
  const said = Object.fromEntries(text.trim().split("\n").map((line) => line.split(/: (.*)/).slice(0, 2)));
  await loadAfresh(lab.page, `./#${said.link}`);
  await expect(lab.nodes().first(), file).toBeVisible();
  return said;
}

test("every stored link opens the state it was made from, or says that this version differs", async ({ lab, page }) => {
  test.setTimeout(240_000);
  const files = (await readdir(STORED)).filter((file) => file.endsWith(".txt"));
  expect(files).toEqual(expect.arrayContaining(CHANGED_BY_FIXES));
  for (const file of files) {
    const { there } = await openStored(lab, file);
    if (CHANGED_BY_FIXES.includes(file)) {
      await expect(notice(lab), file).toContainText("another version");
      continue;
    }
    await expect(page.locator(".app"), file).toHaveAttribute("data-playing", "false");
    await page.locator("body").press("o");
    await expect(page.locator("[data-fingerprint]"), file).toHaveText(there);
  }
});

test("a link of another core opens, and one in a newer format is reported", async ({ lab, page }) => {
  await openStored(lab, "foreign/other-core.txt");
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  await expect(notice(lab)).toHaveCount(0);
  const { says } = await openStored(lab, "foreign/newer-format.txt");
  await expect(notice(lab).locator("p")).toContainText(says.slice(1));
  await lab.expectPlaying("the usual cluster runs");
});
