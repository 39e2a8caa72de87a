// Every control of the page, operated once with the mouse and once with the keyboard, and what it does to the cluster.
import { readdirSync, readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { Cluster, STEADY, STEADY_AT } from "./cluster.ts";
import { download } from "./download.ts";
import { daily, dragSlider, drop, expect, type Lab, pointOfSlider, remember, long, tap, test, tripleClick } from "./lab.ts";
import { COMMANDS, KeyboardUser, MouseUser, shortcut, type User } from "./user.ts";
import { settle } from "./waits.ts";

interface Context {
  user: User;
  cluster: Cluster;
  lab: Lab;
  page: Page;
}

/** The key names the controls that a check must operate. */
type Checks = Record<string, (context: Context) => Promise<void>>;

const PHONE = { width: 390, height: 844 };
const BROKEN = readFileSync(new URL("broken.json", import.meta.url), "utf8");

const node = (name: string, more = "") => `[data-node="${name}"]${more}`;
const dialog = (name: string) => `[data-dialog="${name}"]`;
const LEADS = '[data-role="leader"]';
const STOPPED = '[data-state="stopped"]';
const CUT = '[data-link]:not([data-cut="none"])';
const PLAYING = '.app[data-playing="true"]';

const shows = (page: Page, selector: string, count = 1) => expect(page.locator(selector), selector).toHaveCount(count);
const says = (page: Page, selector: string, text: string | RegExp) => expect(page.locator(selector).first()).toContainText(text);
const near = (actual: number, expected: number, tolerance: number) =>
  expect(Math.abs(actual - expected), `distance of ${actual} from ${expected}`).toBeLessThanOrEqual(tolerance);

async function keys(page: Page, ...all: string[]): Promise<void> {
  for (const key of all) await shortcut(page, key);
}

/** Follows a link inside the open page, which is much quicker than loading the page. */
async function visit(page: Page, fragment: string): Promise<void> {
  await page.evaluate(async (fragment) => {
    history.replaceState(null, "", location.pathname + location.search);
    location.hash = fragment;
    await new Promise((done) => addEventListener("hashchange", done, { once: true }));
    await settled();
  }, fragment);
}

async function closeDialog(page: Page): Promise<void> {
  await settle(page);
  await page.keyboard.press("Escape");
  await shows(page, "dialog", 0);
}

async function inSettings<Result>(page: Page, act: () => Promise<Result>): Promise<Result> {
  await keys(page, "o");
  const result = await act();
  await keys(page, "Escape");
  await shows(page, "[data-settings]", 0);
  return result;
}

/** Opens the inspector of link A-B. A click on the link would cut it. */
async function inspectLink(page: Page): Promise<void> {
  await keys(page, "Control+k");
  await page.locator('[data-field="palette"]').fill("link A B");
  await page.keyboard.press("Enter");
  await shows(page, '[data-command="link-latency"]');
}

async function inspectSettings({ cluster }: Context, name: string): Promise<void> {
  await cluster.selectAndPress(name);
}

/** Goes back to the election and stops C there, which starts a second branch. */
async function branch({ cluster, page }: Context): Promise<void> {
  await keys(page, "[");
  await cluster.selectAndPress("C", "s");
  await shows(page, node("C", STOPPED));
}

/** The same checks for the sliders of all links (`prefix` is empty) and for those of link A-B. */
function linkSliders(prefix: string, labels: RegExp): Checks {
  const slide = async ({ user, page }: Context, name: string, value: number) => {
    if (!prefix) return inSettings(page, () => user.slide(name, value));
    await inspectLink(page);
    return user.slide(prefix + name, value);
  };
  return {
    [`${prefix}latency`]: async (context) => {
      const latency = await slide(context, "latency", 50);
      for (const took of await context.cluster.latencies(80, labels)) near(took, latency, 5);
    },
    [`${prefix}jitter`]: async (context) => {
      await slide(context, "jitter", 20);
      const deviations = (await context.cluster.latencies(110, labels)).map((took) => Math.abs(took - 20));
      expect(Math.max(...deviations), "the default jitter is 4 ms").toBeGreaterThan(5);
    },
    [`${prefix}loss`]: async (context) => {
      await slide(context, "loss", 100);
      const messages = await context.cluster.run(10);
      expect(messages.filter(({ lost }) => lost).map(({ label }) => label).sort()).toEqual(["heartbeat from A to B", "heartbeat from A to C"].filter((label) => labels.test(label)));
    },
    [`${prefix}duplication`]: async (context) => {
      await slide(context, "duplication", 100);
      const copies = await context.cluster.run(15, /^heartbeat from A/);
      expect(copies).toHaveLength(prefix ? 3 : 4);
    },
  };
}

/** The same checks for the sliders of all nodes (`prefix` is empty) and for those of one node. */
function nodeSliders(prefix: string): Checks {
  const slide = async (context: Context, of: string, name: string, value: number) => {
    if (!prefix) return inSettings(context.page, () => context.user.slide(name, value));
    await inspectSettings(context, of);
    return context.user.slide(prefix + name, value);
  };
  return {
    [`${prefix}flush ${prefix}flush-jitter`]: async (context) => {
      const flush = await slide(context, "B", "flush", 42);
      const [b, c] = await context.cluster.writeTimes(100);
      near(b!, flush, 2);
      near(c!, prefix ? 2 : flush, 2);
      await slide(context, "B", "flush-jitter", flush);
      const [jittered] = await context.cluster.writeTimes(140);
      expect(Math.abs(jittered! - flush)).toBeGreaterThan(2);
    },
    [`${prefix}timeout-min`]: async (context) => {
      const shortest = await slide(context, "B", "timeout-min", 950);
      near(await context.cluster.freshTimeout("B"), shortest + 75, 76);
    },
    [`${prefix}timeout-max`]: async (context) => {
      await slide(context, "B", "timeout-max", 4000);
      expect(await context.cluster.freshTimeout("B")).toBeGreaterThan(300);
    },
    [`${prefix}heartbeat`]: async (context) => {
      const interval = await slide(context, "A", "heartbeat", 100);
      near(await context.cluster.heartbeatInterval(220), interval, 1);
    },
  };
}

/** The same checks for the switches in the settings (`prefix` is empty) and for the commands "What if". */
function rules(prefix: string): Checks {
  const toggle = ({ user, page }: Context, name: string) => (prefix ? user.press(prefix + name) : inSettings(page, () => user.press(name)));
  return {
    [`${prefix}pre-vote`]: async (context) => {
      await toggle(context, "pre-vote");
      await context.cluster.selectAndPress("A", "s");
      const [first] = await context.cluster.run(400, /vote/, '.message[data-message][aria-label*="vote"]');
      expect(first?.label).toMatch(/^vote request/);
    },
    [`${prefix}check-quorum`]: async (context) => {
      await toggle(context, "check-quorum");
      for (const follower of ["B", "C"]) await context.cluster.selectAndPress(follower, "s");
      await context.cluster.run(350);
      await shows(context.page, node("A", LEADS));
    },
    [`${prefix}lease-reads`]: async (context) => {
      await toggle(context, "lease-reads");
      expect(await context.cluster.readsAtOnce()).toBe(true);
    },
    [`${prefix}forward`]: async (context) => {
      await toggle(context, "forward");
      await context.cluster.submit("set x 1", "B");
      expect(await context.cluster.run(30, /forward.* from B to A/)).toHaveLength(1);
    },
  };
}

/** All messages of the next `millis` must take from `least` to `most` milliseconds. */
const preset = (name: string, millis: number, least: number, most: number): Checks => ({
  [name]: async ({ user, cluster, page }) => {
    await inSettings(page, () => user.press(name));
    const latencies = await cluster.latencies(millis);
    expect([Math.min(...latencies) >= least, Math.max(...latencies) <= most], `${latencies}`).toEqual([true, true]);
    expect(latencies.some((took) => Math.abs(took - 20) > 5), `${latencies} differ from the default`).toBe(true);
  },
});

const scene = (name: string, outcome: string, isListed = true): Checks => ({
  [isListed ? `scenes ${name}` : name]: async ({ user, cluster, page }) => {
    if (isListed) await user.press("scenes");
    await user.press(name);
    await shows(page, "[data-scenes] [aria-current]");
    await shows(page, "[data-node]", 5);
    await cluster.reaches(outcome);
  },
});

const saves = (name: string, file: RegExp, content: string): Checks => ({
  [name]: async ({ user, page }) => {
    const saved = await download(page, () => user.press(name));
    expect(saved.name).toMatch(file);
    expect(saved.bytes.toString()).toContain(content);
  },
});

/** The checks of an area share a page. Each starts with the run `STEADY`. */
const AREAS: Record<string, Checks> = {
  "sliders of all links and nodes": { ...linkSliders("", /./), ...nodeSliders("") },

  "inspector of a link": {
    ...linkSliders("link-", /A to B|B to A/),
    "radio:way": async ({ user, cluster, page }) => {
      await inspectLink(page);
      await user.press("radio:way", '[data-way="back"]');
      await user.slide("link-loss", 100);
      const lost = (await cluster.run(45)).filter(({ lost }) => lost);
      expect(lost.map(({ label }) => label)).toEqual(["heartbeat reply from B to A"]);
    },
    "cut mend cut-forth cut-back": async ({ user, lab, page }) => {
      await inspectLink(page);
      for (const [name, cut] of [["cut", "both"], ["mend", "none"], ["cut-forth", "A-B"], ["cut-forth", "none"], ["cut-back", "B-A"]] as const) {
        await user.press(name);
        await expect(lab.link("A-B")).toHaveAttribute("data-cut", cut);
      }
    },
  },

  "disk, clock and timeouts of a node": {
    ...nodeSliders("node-"),
    "fold clock-rate": async (context) => {
      await inspectSettings(context, "A");
      await context.user.slide("clock-rate", 200);
      near(await context.cluster.heartbeatInterval(60), 25, 1);
    },
    "jump-clock jump-clock-more": async (context) => {
      const { user, cluster } = context;
      const before = await cluster.electionTimer("B");
      await inspectSettings(context, "B");
      await user.press("jump-clock");
      expect(await cluster.electionTimer("B")).toBe(before - 50);
      await user.press("jump-clock-more");
      expect(await cluster.run(5, /pre-vote.* from B/)).toHaveLength(2);
    },
    "stall-disk unstall-disk": async (context) => {
      await inspectSettings(context, "B");
      await context.user.press("stall-disk");
      expect((await context.cluster.writeTimes(60)).map(Number.isFinite)).toEqual([false, true]);
      await context.user.press("unstall-disk");
      expect(await context.cluster.run(10, /^append confirmation from B/)).toHaveLength(1);
    },
    "fail-disk": async (context) => {
      await inspectSettings(context, "B");
      await context.user.press("fail-disk");
      expect(await context.cluster.run(45, /from B/)).toHaveLength(0);
    },
    "tear-write": async (context) => {
      await inspectSettings(context, "B");
      await context.user.press("stall-disk");
      await context.cluster.writeTimes(60);
      await context.user.press("tear-write");
      await shows(context.page, node("B", STOPPED));
    },
  },

  conditions: {
    ...preset("preset-lan", 30, 0, 2),
    ...preset("preset-wan", 110, 69, 91),
    ...preset("preset-flaky", 110, 4, 36),
    ...preset("preset-hostile", 130, 4, 116),
    "preset-normal": async ({ user, cluster, page }) => {
      await inSettings(page, async () => {
        await user.press("preset-wan");
        await user.press("preset-normal");
        await shows(page, '[data-command="preset-normal"][aria-pressed="true"]');
      });
      for (const took of await cluster.latencies(80)) near(took, 20, 5);
      expect(await cluster.freshTimeout("B")).toBeLessThanOrEqual(300);
    },
    "spread-timers align-timers usual-timers": async ({ user, cluster, page }) => {
      const timeouts = async (name: string) => {
        await inSettings(page, () => user.press(name));
        return [await cluster.freshTimeout("B"), await cluster.freshTimeout("C")];
      };
      for (const [at, timeout] of (await timeouts("spread-timers")).entries()) near(timeout, [225, 300][at]!, 1);
      for (const timeout of await timeouts("align-timers")) near(timeout, 150, 1);
      expect(Math.max(...(await timeouts("usual-timers")))).toBeGreaterThan(151);
    },
    "stall-disks": async ({ user, cluster, page }) => {
      await inSettings(page, () => user.press("stall-disks"));
      expect(await cluster.writeTimes(60)).toEqual([Infinity, Infinity]);
    },
  },

  rules: {
    ...rules(""),
    ...rules("what-if-"),
    "figure-2-only with-extensions radio:variant": async ({ user, page }) => {
      await user.press("figure-2-only");
      await shows(page, '[data-variant="figure-2"]');
      await user.press("with-extensions");
      await shows(page, "[data-variant]", 0);
      await inSettings(page, () => user.press("radio:variant", '[value="figure-2"]'));
      await shows(page, '[data-variant="figure-2"]');
    },
    drift: async ({ user, cluster, page }) => {
      // The lease is the election timeout less the drift, which leaves too little for a round trip.
      await inSettings(page, async () => {
        await user.press("lease-reads");
        await user.slide("drift", 140);
      });
      expect(await cluster.readsAtOnce()).toBe(false);
    },
  },

  "new runs": {
    "field:seed": async ({ user, cluster, page }) => {
      await inSettings(page, async () => {
        await user.write("field:seed", "beef");
        await user.press("sessions");
      });
      expect((await cluster.recording()).seed).toMatch(/^0*beef$/);
    },
    sessions: async ({ user, cluster, page }) => {
      const before = (await cluster.recording()).settings.client.sessions;
      await inSettings(page, () => user.press("sessions"));
      expect((await cluster.recording()).settings.client.sessions).toBe(!before);
    },
    "snapshot-every snapshot-keep": async ({ user, cluster, page }) => {
      await inSettings(page, async () => {
        await user.slide("snapshot-every", 1);
        await user.slide("snapshot-keep", 0);
      });
      await cluster.run(330 - (await cluster.now()));
      expect(await cluster.row("A", /Log (begins|starts)/)).toBe("2");
    },
    "all-stopped": async ({ user, page }) => {
      await inSettings(page, () => user.press("all-stopped"));
      await shows(page, `[data-node]${STOPPED}`, 3);
    },
    "more-nodes fewer-nodes": async ({ user, page }) => {
      await keys(page, "o");
      await user.press("more-nodes");
      await shows(page, "[data-node]", 4);
      await user.press("fewer-nodes");
      await shows(page, "[data-node]", 3);
    },
    "menu close": async ({ user, page }) => {
      await user.press("menu");
      await user.press("close");
      await shows(page, "dialog", 0);
    },
    "reset new-seed start-fresh": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("B", "s");
      await user.press("reset");
      expect(await cluster.recording()).toMatchObject({ seed: expect.stringMatching(/^0*2a$/), actions: [] });
      await user.press("new-seed");
      expect((await cluster.recording()).seed).not.toMatch(/^0*2a$/);
      await user.press("start-fresh");
      await shows(page, "[data-newcomer] [data-node]", 5);
      await user.press("place", '[data-place="lab"]');
    },
    opening: async ({ user, page }) => {
      await user.press("opening");
      await shows(page, "[data-newcomer] [data-node]", 5);
      await user.press("place", '[data-place="lab"]');
    },
  },

  nodes: {
    "stage:node": async ({ user, cluster, page }) => {
      await user.press("stage:node", '[data-node="B"]');
      await shows(page, node("B", STOPPED));
      await user.press("stage:node", '[data-node="B"]');
      expect(await cluster.run(80, /from B/)).not.toHaveLength(0);
    },
    "node-menu stop restart": async ({ user, cluster, page }) => {
      await user.openMenu("B");
      await user.press("stop");
      await shows(page, node("B", STOPPED));
      expect(await cluster.run(45, /from B/)).toHaveLength(0);
      await user.openMenu("B");
      await user.press("restart");
      expect(await cluster.run(80, /from B/)).not.toHaveLength(0);
    },
    "pause-node resume-node": async ({ user, cluster }) => {
      await cluster.selectAndPress("B");
      await user.press("pause-node");
      expect(await cluster.run(45, /from B/)).toHaveLength(0);
      await user.press("resume-node");
      expect(await cluster.run(50, /from B/)).not.toHaveLength(0);
    },
    "slow-disk repair-disk": async ({ user, cluster, page }) => {
      await user.openMenu("B");
      await user.press("slow-disk");
      await shows(page, '[data-node="B"][data-faulty-disk]');
      const [slow, usual] = await cluster.writeTimes(260);
      near(slow!, 200, 2);
      near(usual!, 2, 2);
      await user.openMenu("B");
      await user.press("repair-disk");
      await shows(page, "[data-faulty-disk]", 0);
    },
    "time-out": async ({ user, cluster }) => {
      await cluster.selectAndPress("B");
      await user.press("time-out");
      expect(await cluster.run(5, /vote.* from B/)).toHaveLength(2);
    },
    "suspend unsuspend forget-leader shut-down wipe-disk": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("B");
      await user.press("suspend");
      expect(await cluster.run(45, /from B/)).toHaveLength(0);
      await user.press("unsuspend");
      expect(await cluster.run(50, /from B/)).not.toHaveLength(0);
      await user.press("forget-leader");
      expect(await cluster.row("B", /^Leader$/)).toMatch(/^(?!A$)/);
      await user.press("shut-down");
      await cluster.reaches(node("B", STOPPED), 20);
      await user.press("wipe-disk");
      expect(await cluster.row("B", "currentTerm")).toBe("0");
    },
    "take-snapshot compact": async ({ user, cluster }) => {
      await cluster.selectAndPress("B");
      await user.press("take-snapshot");
      await cluster.run(20);
      expect(await cluster.row("B", /Snapshot/)).toBe("1 (term 1)");
      await user.press("compact");
      await cluster.run(10);
      expect(await cluster.row("B", /Log (begins|starts)/)).toBe("2");
    },
    "table-view table-node table-action": async ({ user, page }) => {
      await user.press("table-view");
      await user.press("table-action", '[data-act="stop"]:is([data-row="B"] *)');
      await user.press("table-node", ':is([data-row="B"] *)');
      await says(page, "[data-inspector] .standing", "stopped");
      await user.press("table-view");
      await shows(page, node("B", STOPPED));
    },
  },

  members: {
    "make-leader hand-over": async ({ user, cluster }) => {
      await cluster.selectAndPress("B");
      await user.press("make-leader");
      await cluster.reaches(node("B", LEADS));
      await cluster.run(50);
      await user.press("hand-over", '[data-to="C"]');
      await cluster.reaches(node("C", LEADS));
    },
    "add-spare-node add-learner promote demote remove": async ({ user, cluster, page }) => {
      await user.press("add-spare-node");
      await shows(page, "[data-node]", 4);
      await cluster.selectAndPress("D");
      for (const [name, member] of [["add-learner", "learner"], ["promote", "voter"], ["demote", "learner"], ["remove", "outside"]] as const) {
        // Only the node's menu has a button that removes it.
        await cluster.reaches(`[data-inspector] [data-command="${name === "remove" ? "promote" : name}"]:enabled`);
        await user.press(name);
        await cluster.reaches(node("D", `[data-member="${member}"]`));
        if (name === "add-learner") await cluster.run(130);
      }
    },
    "change-members radio:member stay-joint members-apply leave-joint": async ({ user, cluster }) => {
      await user.press("change-members");
      await user.press("radio:member", '[name="member-C"][value="learner"]');
      await user.press("stay-joint");
      await user.press("members-apply");
      await cluster.run(110);
      expect(await cluster.row("A", /Old voters/)).toBe("A B C");
      await user.press("leave-joint");
      await cluster.reaches(node("C", '[data-member="learner"]'));
      expect(await cluster.row("A", /Old voters/)).toBeUndefined();
    },
  },

  "links, messages and the client": {
    "stage:link mend-all": async ({ user, cluster, page }) => {
      await user.press("stage:link", '[data-link="A-C"]');
      expect(await cluster.run(30, /A to C/)).toMatchObject([{ lost: true }]);
      await user.press("mend-all");
      await shows(page, CUT, 0);
    },
    "repair-all": async ({ user, lab, page }) => {
      for (const name of ["A", "B"]) await lab.node(name).click();
      await lab.clickLink("A-C");
      await says(page, "[data-caption]", "No majority");
      await user.press("repair-all");
      await shows(page, `${CUT}, [data-node][data-state="stopped"], [data-command="repair-all"]`, 0);
    },
    "partition side partition-apply partition-cancel": async ({ user, page }) => {
      await user.press("partition");
      await user.press("partition-cancel");
      await shows(page, `${CUT}, dialog`, 0);
      await user.press("partition");
      await user.press("side", '[data-side="B"]');
      await user.press("partition-apply");
      await expect.poll(() => page.locator(CUT).evaluateAll((links) => links.map((link) => link.getAttribute("data-link")))).toEqual(["A-C", "B-C"]);
    },
    "next-message previous-message delay-message delay-message-more deliver-message": async ({ user, cluster, page }) => {
      const arrival = async () => Number.parseFloat((await page.locator('[data-card="message"] .rows > div:last-child dd').last().textContent())!) * 1000;
      await cluster.run(10);
      for (const [name, to] of [["next-message", "C"], ["next-message", "B"], ["previous-message", "C"]]) {
        await user.press(name!);
        await says(page, '[data-card="message"] .standing', `from A to ${to}`);
      }
      const first = await arrival();
      await user.press("delay-message");
      await expect.poll(arrival).toBeCloseTo(first + 20);
      await user.press("delay-message-more");
      await expect.poll(arrival).toBeCloseTo(first + 120);
      await user.press("deliver-message");
      expect(await cluster.run(1, /^heartbeat reply/)).not.toHaveLength(0);
      expect(await cluster.now()).toBeLessThan(first + 20);
    },
    "stage:message duplicate-message drop-message": async ({ user, cluster, lab, page }) => {
      const vote = '[data-message][aria-label*="vote"][aria-label*="B to C"]';
      await cluster.selectAndPress("B", "t");
      await lab.playFor(8);
      await user.press("stage:message", vote);
      await user.press("duplicate-message");
      await shows(page, `.message${vote}`, 2);
      await user.press("drop-message");
      await shows(page, ".message.lost[data-message]");
    },
    "write field:command field:node submit stage:client": async ({ user, cluster, page }) => {
      await user.press("write");
      await expect(page.locator('[data-field="command"]')).toBeFocused();
      await user.write("field:command", "set y 7");
      await user.press("submit");
      await cluster.run(100);
      await user.write("field:command", "get y");
      await user.choose("field:node", "C");
      await user.press("submit");
      expect((await cluster.run(130, /client to/))[0]?.label).toMatch(/to C/);
      await user.press("stage:client");
      await says(page, "[data-submissions]", /get y.*y = 7/);
    },
    "details send-to": async ({ user, cluster, page }) => {
      await user.openMenu("B");
      await user.press("details");
      await says(page, "[data-inspector] .standing", "follower");
      await user.openMenu("B");
      await user.press("send-to");
      await expect(page.locator('[data-field="command"]')).toBeFocused();
      await user.write("field:command", "set y 8");
      await user.press("submit");
      expect((await cluster.run(1, /client to/))[0]?.label).toMatch(/to B/);
    },
  },

  "the cluster in sight": {
    "stop-leader": async ({ user, cluster, page }) => {
      await user.press("stop-leader");
      await shows(page, node("A", STOPPED));
      await shows(page, "[data-node]", 3);
      expect(await cluster.now()).toBe(STEADY_AT);
    },
    "split-network": async ({ user, cluster, page }) => {
      await user.press("split-network");
      await expect.poll(() => page.locator(CUT).evaluateAll((links) => links.map((link) => link.getAttribute("data-link")))).toEqual(["A-B", "A-C"]);
      expect(await cluster.now()).toBe(STEADY_AT);
    },
    "add-node": async ({ user, cluster, page }) => {
      await user.press("add-node");
      await shows(page, node("D", '[data-member="voter"]'));
      await cluster.reaches('[data-log="D"] [data-index="2"][data-status="known"]');
    },
    "keep-failing": async ({ user, page }) => {
      await user.press("keep-failing");
      await says(page, "[data-caption]", "This page has stopped A");
      await user.press("keep-failing");
      await shows(page, '[data-command="repair-all"]');
    },
    "keep-writing": async ({ user, cluster, lab, page }) => {
      await user.press("keep-writing");
      await cluster.reaches('[data-log="A"] [data-index="3"]');
      await shows(page, "[data-submission]", 0);
      await user.press("keep-writing");
      await cluster.run(160);
      await shows(page, '[data-log="A"] [data-index="4"]', 0);
      await user.press("keep-writing");
      await expect(lab.command("keep-writing")).toBeChecked();
      await cluster.submit("set x 1");
      await expect(lab.command("keep-writing")).toBeChecked();
    },
  },

  scenes: {
    ...scene("leader-fails", `[data-node]${STOPPED}`, false),
    ...scene("minority-leader", CUT, false),
    ...scene("two-leaders", CUT, false),
    ...scene("split-vote", '[data-node][data-role="candidate"]'),
    ...scene("uneven-logs", "[data-node][data-role=leader]"),
    ...scene("lose-messages", ".message[data-message].lost"),
  },

  time: {
    "step step-back start live message-back message-forth": async ({ user, cluster, page }) => {
      const after = async (name: string) => {
        const before = await cluster.now();
        await user.press(name);
        await expect.poll(() => cluster.now(), name).not.toBe(before);
        return cluster.now();
      };
      const next = await after("step");
      expect(next).toBeGreaterThan(STEADY_AT);
      expect(await after("step-back")).toBeLessThan(next);
      expect(await after("start")).toBe(0);
      await shows(page, `[data-node]${LEADS}`, 0);
      expect(await after("live")).toBe(next);
      near(await after("message-forth"), next + 20, 5);
      expect(await after("message-back")).toBe(STEADY_AT);
    },
    "election-back election-forth commit-back commit-forth action-back action-forth": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("C", "s", "Escape");
      await cluster.run(10);
      for (const [kind, back, forth] of [["election", 262, 182], ["commit", 303, 303], ["action", STEADY_AT, STEADY_AT]] as const) {
        await keys(page, "End");
        await user.press(`${kind}-back`);
        await expect.poll(() => cluster.now()).toBe(back);
        await keys(page, "Home");
        await user.press(`${kind}-forth`);
        await expect.poll(() => cluster.now()).toBe(forth);
      }
    },
    timeline: async ({ user, cluster, lab, page }) => {
      await user.operate("timeline", { mouse: () => lab.dragTimeTo(0.51), keys: () => page.keyboard.press("PageDown").then(() => page.keyboard.press("PageDown")) });
      await expect.poll(async () => Math.abs((await cluster.now()) - 255)).toBeLessThanOrEqual(2);
      await shows(page, `[data-node]${LEADS}`, 0);
    },
    "zoom-in zoom-out whole-run": async ({ user, lab }) => {
      for (const [name, zoomed] of [["zoom-in", true], ["zoom-out", false], ["zoom-in", true], ["whole-run", false]] as const) {
        await user.press(name);
        await expect(lab.timeline()).toHaveAttribute("data-zoomed", String(zoomed));
      }
    },
    "slides next-stop previous-stop": async ({ user, cluster, page }) => {
      await user.press("slides");
      await user.press("previous-stop");
      await user.press("previous-stop");
      await expect.poll(() => cluster.now()).toBe(262);
      await user.press("next-stop");
      await expect.poll(() => cluster.now()).toBe(303);
      await user.press("slides");
      await shows(page, "[data-slides]", 0);
    },
    "play go-live": async ({ user, cluster, page }) => {
      await keys(page, "Home");
      await user.press("play");
      await expect.poll(() => cluster.now()).toBeGreaterThan(0);
      await user.press("play");
      await shows(page, PLAYING, 0);
      await user.press("go-live");
      await expect.poll(() => cluster.now()).toBeGreaterThan(STEADY_AT);
    },
    "speed faster slower": async ({ user, cluster, page }) => {
      // Plays until the clock has moved, however slow the machine is. Returns simulated time per real time.
      const measured = async () => {
        const [before, begin] = [await cluster.now(), performance.now()];
        await keys(page, " ");
        await expect.poll(() => cluster.now(), { intervals: [20] }).toBeGreaterThan(before);
        await keys(page, " ");
        await shows(page, PLAYING, 0);
        return { simulated: (await cluster.now()) - before, real: performance.now() - begin };
      };
      await user.choose("speed", "10×");
      expect((await measured()).simulated, "a single frame").toBeGreaterThan(20);
      await user.press("slower");
      await shows(page, '[data-speed="5×"]');
      await user.choose("speed", "1/200");
      await user.press("slower");
      await user.press("slower");
      await expect(page.locator('[data-command="speed"] :checked')).toHaveText("1000× slower");
      const { simulated, real } = await measured();
      expect(simulated).toBeLessThan(real / 1000 + 2);
      await user.press("faster");
      await shows(page, '[data-speed="1/500"]');
    },
  },

  "broken invariants": {
    "open laws tab-invariants see-event why-broken broken-back broken-forth switch-on": async ({ user, cluster, page }) => {
      const [chooser] = await Promise.all([page.waitForEvent("filechooser"), user.press("open")]);
      await chooser.setFiles({ name: "broken.json", mimeType: "application/json", buffer: Buffer.from(BROKEN) });
      await shows(page, "[data-node]", 5);
      const broken = '[data-invariants-broken]:not([data-invariants-broken="0"])';
      await keys(page, "Home");
      await user.press("broken-forth");
      await shows(page, broken);
      const at = await cluster.now();
      await cluster.run(5);
      await user.press("broken-back");
      await expect.poll(() => cluster.now()).toBe(at);
      await keys(page, "Home");
      await user.press("laws");
      await user.press("see-event");
      await expect.poll(() => cluster.now()).toBe(at);
      await user.press("why-broken");
      await shows(page, "[data-why-panel]");
      await user.press("tab-invariants");
      await shows(page, "[data-invariants]");
      await user.press("switch-on");
      await shows(page, `${broken}, .rule-off`, 0);
    },
  },

  panels: {
    "tab-feed story-line every-event event-time earlier": async ({ user, cluster, page }) => {
      await cluster.submit("set x 1");
      await cluster.run(110);
      await user.press("tab-feed");
      await user.press("every-event");
      await shows(page, "[data-feed] li", 60);
      await user.press("earlier");
      await expect.poll(() => page.locator("[data-feed] li").count()).toBeGreaterThan(60);
      const time = await page.locator(".feed-time").first().textContent();
      await user.press("event-time");
      await says(page, "[data-clock]", time!);
      await user.press("tab-feed");
      await keys(page, "End");
      await user.press("story-line", ":is(li:last-child > *)");
      await expect.poll(() => cluster.now()).toBe(262);
    },
    "log-entry tab-inspector ask escape": async ({ user, page }) => {
      await user.press("log-entry", ':is([data-log="B"] *)');
      await user.press("tab-feed");
      await user.press("tab-inspector");
      await user.press("ask");
      await shows(page, "[data-why-panel]");
      await keys(page, "Escape");
      await keys(page, "?");
      await user.operate("close", { mouse: () => page.mouse.click(2, 2), keys: () => page.keyboard.press("Escape") });
      user.used.add("escape");
      await shows(page, "dialog", 0);
    },
    "why why-previous why-next step-before step-after why-step why-back": async ({ user, cluster, page }) => {
      await user.press("why");
      for (const [back, forth] of [["why-previous", "why-next"], ["step-before", "step-after"]]) {
        for (let steps = 0; steps < 2; steps++) await user.press(back!);
        await shows(page, node("A", LEADS), 0);
        for (let steps = 0; steps < 2; steps++) await user.press(forth!);
        await shows(page, node("A", LEADS));
      }
      await keys(page, "End");
      await user.press("why-step", ":is([aria-current] > *)");
      await expect.poll(() => cluster.now()).toBe(262);
      await user.press("why-back");
      await shows(page, "[data-why-panel]", 0);
    },
    "why-caption ask-why": async ({ user, page }) => {
      for (const name of ["why-caption", "ask-why"]) {
        await user.press(name);
        await says(page, "[data-why-panel] h3", /A.* lead/);
        await keys(page, "Escape");
        await shows(page, "[data-why-panel]", 0);
      }
    },
    "figures tab-figures see-number save-figures": async ({ user, cluster, page }) => {
      await user.press("figures");
      await shows(page, "[data-figures]");
      await user.press("tab-spacetime");
      await user.press("tab-figures");
      expect((await download(page, () => user.press("save-figures"))).bytes.toString()).toContain("election");
      await user.press("see-number");
      await expect.poll(() => cluster.now()).toBe(262);
    },
    "spacetime tab-spacetime spacetime-in spacetime-out spacetime-wide spacetime-now diagram effects unpick why-picked": async ({ user, page }) => {
      const ticks = () => page.locator("[data-spacetime]").textContent();
      const pick = () => user.operate("diagram", { mouse: (diagram) => diagram.locator("[data-event]:not([data-message])").last().click(), keys: () => page.keyboard.press("ArrowUp") });
      await user.press("spacetime");
      await user.press("tab-figures");
      await user.press("tab-spacetime");
      await expect.poll(ticks).toMatch(/\d/);
      for (const name of ["spacetime-out", "spacetime-in"]) {
        const before = await ticks();
        await user.press(name);
        await expect.poll(ticks).not.toBe(before);
      }
      for (const count of [1, 0]) {
        await user.press("spacetime-wide");
        await shows(page, "[data-wide]", count);
      }
      await user.operate("diagram", { mouse: async (diagram) => (await diagram.hover(), page.mouse.wheel(0, -300)), keys: () => page.keyboard.press("PageUp") });
      await expect.poll(ticks).not.toContain("0.450");
      await user.press("spacetime-now");
      await expect.poll(ticks).toContain("0.450");
      await pick();
      await user.press("effects");
      await shows(page, '[data-command="effects"][aria-pressed="true"]');
      await user.press("unpick");
      await shows(page, ".st-picked", 0);
      await pick();
      await user.press("why-picked");
      await shows(page, "[data-why-panel]");
    },
    "legend close-panel": async ({ user, page }) => {
      await user.press("legend");
      await shows(page, "[data-legend]");
      await user.press("close-panel");
      await shows(page, "[data-legend]", 0);
    },
  },

  branches: {
    "dismiss previous-branch lane lane-compare show-side act-here first-difference leave-compare compare": async (context) => {
      const { user, cluster, page } = context;
      const stopped = (side: string) => `[data-side="${side}"] ${node("C", STOPPED)}`;
      await branch(context);
      await user.press("dismiss");
      await shows(page, "[data-notice]", 0);
      await user.press("previous-branch");
      await shows(page, stopped("current"), 0);
      await user.press("lane");
      await keys(page, "End");
      await shows(page, stopped("current"));
      await user.press("lane-compare");
      await user.press("show-side", '[data-value="other"]');
      await shows(page, '[data-command="show-side"][data-value="other"][aria-pressed="true"]');
      await user.press("act-here");
      await shows(page, stopped("other"));
      await keys(page, "Home");
      await user.press("first-difference");
      await expect.poll(() => cluster.now()).toBe(262);
      await user.press("leave-compare");
      await shows(page, '[data-side="other"]', 0);
      await user.press("compare");
      await shows(page, '[data-side="other"]');
      await user.press("leave-compare");
    },
    "branches field:branch-name branch-delete undo-delete branch-switch branch-compare more-lanes": async (context) => {
      const { user, page } = context;
      for (let count = 0; count < 3; count++) {
        await branch(context);
        await keys(page, "b");
      }
      await branch(context);
      await user.press("more-lanes");
      await settle(page);
      const count = await page.locator("[data-branch]").count();
      await user.write("field:branch-name", "C fails", ':is([data-here="true"] *)');
      await user.press("branch-delete", ':is([data-here="false"] *)');
      await shows(page, "[data-branch]", count - 1);
      await user.press("undo-delete");
      await shows(page, "[data-branch]", count);
      await user.press("branch-switch");
      await shows(page, node("C", STOPPED), 0);
      if ((await page.locator("dialog").count()) > 0) await closeDialog(page);
      await user.press("branches");
      await user.press("branch-compare", '[aria-label*="C fails"]');
      await says(page, '[data-side="other"] .pane-head', "C fails");
      await user.press("leave-compare");
    },
    "recent-runs recent-open recent-forget forget-all": async ({ user, cluster, page }) => {
      for (let runs = 0; runs < 3; runs++) {
        await cluster.selectAndPress("B", "s");
        await user.press("start-fresh");
        await shows(page, `[data-node]${STOPPED}`, 0);
      }
      await user.press("recent-runs");
      await shows(page, dialog("recent"));
      const count = await page.locator("[data-recent]").count();
      // The first row has the branch that was named above.
      await user.press("recent-forget");
      await says(page, '[data-command="recent-forget"]', "for good?");
      await user.press("recent-forget");
      await shows(page, "[data-recent]", count - 1);
      await user.press("recent-open");
      await keys(page, "End");
      await shows(page, node("B", STOPPED));
      // The page saves the current run from time to time, unless it is a fresh one.
      await user.press("start-fresh");
      await user.press("recent-runs");
      await user.press("forget-all");
      await shows(page, "[data-recent]", 0);
      await closeDialog(page);
    },
  },

  sharing: {
    ...saves("save", /\.json$/, '"seed": "000000000000002a"'),
    ...saves("save-test", /\.rs$/, "#[test]"),
    ...saves("save-svg", /\.svg$/, "A is leader"),
    ...saves("save-png", /\.png$/, "PNG"),
    "share field:note copy-link copy-embed field:link close-note": async ({ user, page }) => {
      const copied = async (name: string) => {
        await user.press(name);
        await shows(page, dialog("link"));
        await user.operate("field:link", { mouse: tripleClick, keys: () => page.keyboard.press("ControlOrMeta+a") });
        const text = await page.evaluate(() => String(getSelection()));
        await closeDialog(page);
        return text;
      };
      await user.press("share");
      await user.write("field:note", "watch");
      expect(await copied("copy-link")).toMatch(new RegExp(`#run=.*&event=122&note=${Buffer.from("watch").toString("base64url")}$`));
      await user.press("share");
      expect(await copied("copy-embed")).toMatch(/^<iframe.*event=122/);
      await user.press("close-note");
      await shows(page, "[data-note]", 0);
    },
    "save-clip end-clip": async ({ user, page }) => {
      await user.press("save-clip");
      await shows(page, "[data-filming]");
      await user.press("end-clip");
      await shows(page, "[data-filming]", 0);
    },
    "keep-moment field:moment field:lesson-title drop-moment save-moments play-moments": async ({ user, page }) => {
      await user.press("keep-moment");
      await keys(page, "[", "a");
      await user.press("keep-moment");
      await shows(page, '[data-moments="2"]');
      await user.press("drop-moment");
      await user.write("field:moment", "All calm");
      await user.write("field:lesson-title", "Week 7");
      expect((await download(page, () => user.press("save-moments"))).bytes.toString()).toMatch(/title: Week 7\n[^]*wait: event 122 .*\ndone: All calm/);
      await user.press("play-moments");
      await user.press("course-continue");
      await says(page, "[data-tour] [data-caption]", "All calm");
    },
  },

  page: {
    "skip-link": async ({ user, page }) => {
      // The link is on screen only while it has the focus.
      await user.operate("skip-link", { mouse: async (link) => (await link.focus(), link.click()), keys: () => page.keyboard.press("Enter") });
      await shows(page, "#stage :focus");
    },
    "palette field:palette palette-hit menu-item": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("B");
      await user.press("palette");
      await user.write("field:palette", "stop");
      await user.operate("field:palette", { mouse: () => user.press("palette-hit"), keys: () => page.keyboard.press("Enter") });
      user.used.add("palette-hit");
      await shows(page, node("B", STOPPED));
      await user.press("menu");
      await user.press("menu-item", '[data-item="spacetime"]');
      await shows(page, "[data-spacetime]");
    },
    "settings tab-settings theme radio:theme": async ({ user, page }) => {
      await user.press("theme");
      await shows(page, 'html[data-theme="dark"]');
      await user.press("settings");
      await user.press("radio:theme", ":is(label:nth-of-type(2) > *)");
      await shows(page, 'html[data-theme="light"]');
      await user.press("tab-feed");
      await user.press("tab-settings");
      await shows(page, "[data-settings]");
    },
    "keys letters": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("B");
      await user.press("keys");
      await user.press("letters");
      await closeDialog(page);
      await keys(page, "s");
      await user.press("menu");
      await user.press("menu-item", '[data-item="settings"]');
      await user.press("letters");
      await shows(page, node("B", STOPPED), 0);
      await keys(page, "s");
      await shows(page, node("B", STOPPED));
    },
    narration: async ({ user, page }) => {
      const before = await page.evaluate(() => ({ ...localStorage }));
      await inSettings(page, () => user.press("narration"));
      const changed = await page.evaluate((before) => Object.keys(localStorage).filter((key) => localStorage[key] !== before[key]), before);
      expect(changed.join()).toContain("narration");
    },
    "language radio:language": async ({ user, page }) => {
      await user.press("language");
      await shows(page, 'html[lang="de"]');
      await inSettings(page, () => user.press("radio:language", '[value="en"]'));
      await shows(page, 'html[lang="en"]');
    },
  },

  tour: {
    "place course-continue course-back course-chapters chapter answer": async ({ user, page }) => {
      await user.press("place", '[data-place="tour"]');
      await shows(page, '[data-stop="one"]');
      await user.press("course-continue");
      await shows(page, "[data-node][data-role=leader]");
      await visit(page, "tour/agree/gone");
      await user.press("course-back");
      await shows(page, '[data-stop="set"]');
      await user.press("course-chapters");
      await user.press("chapter", '[data-chapter="leader"]');
      await shows(page, '[data-tour="leader"]');
      await visit(page, "tour/leader/candidate");
      await user.press("answer");
      await shows(page, '[data-answer][aria-pressed="true"]');
    },
    "open-in-lab": async ({ user, page }) => {
      await visit(page, "tour/elections");
      await user.press("stage:node", '[data-node="B"]');
      await user.press("open-in-lab", ":is([data-notice] *)");
      await shows(page, ".course", 0);
    },
    "back-to-lesson": async ({ user, page }) => {
      await visit(page, "tour/repair/question");
      await user.press("course-continue");
      await user.press("open-in-lab");
      await user.press("back-to-lesson");
      await shows(page, '.course[data-stop="question"][data-progress="done"]');
    },
    "course-pause": async ({ user, page }) => {
      await visit(page, "tour/write/replicate");
      await user.press("course-pause");
      await shows(page, '.app[data-playing="false"] [data-progress="waits"]');
    },
    "course-hint course-show course-replay": async ({ user, page }) => {
      await visit(page, "tour/elections/stop-leader");
      await user.press("course-hint");
      await says(page, ".course-task", "crown");
      await user.press("course-show");
      await shows(page, `[data-node]${STOPPED}`);
      await user.press("course-replay");
      await shows(page, `[data-node]${STOPPED}`, 0);
      await user.press("course-show");
      await user.press("open-in-lab");
      await shows(page, ".course", 0);
      await shows(page, `[data-node]${STOPPED}`);
    },
    "tour chapters-continue word glossary word-chapter lab": async ({ user, page }) => {
      await user.press("tour");
      await user.press("chapters-continue");
      await shows(page, '[data-stop="stop-leader"]');
      await visit(page, "tour/leader/waiting");
      await user.press("word");
      await shows(page, `${dialog("glossary")} [aria-current]`);
      await closeDialog(page);
      await user.press("lab");
      await shows(page, "[data-node]", 3);
      await user.press("glossary");
      await user.press("word-chapter");
      await shows(page, ".course[data-tour]");
    },
  },

  challenges: {
    "challenges challenge course-undo tab-task course-run course-again course-proof course-next course-challenges": async ({ user, cluster, page }) => {
      await user.press("challenges");
      await user.press("challenge");
      await shows(page, '[data-verdict="open"]');
      await cluster.selectAndPress("B", "s");
      await shows(page, node("B", STOPPED));
      await user.press("course-undo");
      await shows(page, node("B", STOPPED), 0);
      await cluster.selectAndPress("B", "s");
      await shows(page, node("B", STOPPED));
      await user.press("tab-task");
      await user.press("course-again");
      await shows(page, node("B", STOPPED), 0);
      await cluster.selectAndPress("C", "t");
      await user.press("course-run");
      await shows(page, '[data-verdict="solved"]');
      await user.press("course-proof");
      await expect(page.locator('[data-field="link"]')).toHaveValue(/#run=/);
      await closeDialog(page);
      await user.press("course-next");
      await shows(page, '[data-verdict="open"]');
      await user.press("course-challenges");
      await shows(page, "[data-begin][data-solved]");
    },
  },

  practice: {
    "practice practice-answer practice-next practice-watch practice-more practice-new": async ({ user, page }) => {
      await visit(page, "challenges");
      await user.press("practice");
      await shows(page, '[data-practice="vote"]');
      for (const end of ["practice-more", "practice-new"]) {
        // In this round, "yes" is not always right.
        await visit(page, "practice/2a/vote");
        for (let number = 0; number < 10; number++) {
          await user.press("practice-answer");
          if (number === 0) await user.press("practice-watch");
          await user.press("practice-next");
        }
        await user.press(end);
        await says(page, ".practice", "1 of 10");
      }
    },
  },

  gallery: {
    "gallery cards-again card card-compare": async ({ user, page }) => {
      // The page loads the cards at its start.
      const cards = /cards-[0-9a-f]+\.txt/;
      await page.route(cards, (route) => route.fulfill({ status: 200, body: "" }));
      await page.reload();
      await shows(page, node("A", LEADS));
      await user.press("gallery");
      await shows(page, '[data-command="cards-again"]');
      await page.unroute(cards);
      await user.press("cards-again");
      await user.press("card");
      await user.press("course-chapters");
      await user.press("card");
      await shows(page, '[data-stop="rule"]');
      await visit(page, "gallery/double-vote/rule-on");
      await user.press("card-compare");
      await shows(page, '[data-side="other"]');
    },
  },

  rewriting: {
    "rewrite-invitation rule-prepared bet-loses-data strip-compare strip-panel rule-strip rule-watch continue rule-share rule-restore": async ({ user, page }) => {
      await visit(page, "gallery");
      await user.press("rewrite-invitation");
      await user.press("rule-prepared", ":nth-child(2)");
      await user.press("bet-loses-data");
      await expect(page.locator('[data-verdict="unsafe"]')).toContainText("so your bet counts", { timeout: 50_000 });
      await user.press("strip-compare");
      await says(page, '[data-dialog="strip"]', "no term has two leaders");
      await user.press("strip-compare");
      await user.press("strip-panel", ":is(li:last-child *)");
      await says(page, "[data-caption]", "two leaders in one term");
      await user.press("rule-strip");
      await user.press("rule-watch");
      await expect(page.locator('[data-command="continue"]')).toBeVisible({ timeout: 50_000 });
      await user.press("continue");
      await user.press("rule-share");
      await closeDialog(page);
      await user.press("rule-restore");
      await shows(page, "[data-rewritten]", 0);
    },
    "tab-rules rule-edit rule-cancel field:rule-text rule-try bet-works rule-stop-search rule-test bet-gets-stuck": async ({ user, cluster, page }) => {
      await user.press("tab-rules");
      await user.press("rule", ':is([data-rule="follow"] *)');
      await user.press("rule-edit");
      await user.press("rule-cancel");
      await user.press("rule-edit");
      await user.write("field:rule-text", "0");
      // The first worker never gets its program, so its search cannot end before it is cancelled.
      await page.evaluate(() => {
        const { compile } = WebAssembly;
        WebAssembly.compile = () => ((WebAssembly.compile = compile), new Promise(() => {}));
      });
      await user.press("rule-try");
      await user.press("bet-works");
      await user.press("rule-stop-search");
      await user.press("rule-test");
      await user.press("bet-gets-stuck");
      await shows(page, "[data-verdict]");
      expect((await cluster.recording()).actions).toMatchObject([{ action: { do: "edit_rule", rule: "follow", text: "0" } }]);
    },
    "rule-refuses": async ({ user, cluster, page }) => {
      await user.press("tab-rules");
      await user.press("rule", ':is([data-rule="accept"] *)');
      await user.press("rule-edit");
      await user.write("field:rule-text", "if args.Term < rf.currentTerm {");
      await user.press("rule-try");
      await shows(page, "[data-rewritten]", 0);
      await user.press("rule-refuses");
      const text = "not (term < currentTerm) and log[prevLogIndex].term == prevLogTerm";
      expect((await cluster.recording()).actions).toMatchObject([{ action: { do: "edit_rule", rule: "accept", text } }]);
    },
  },

  search: {
    "find field:goal find-begin find-cancel find-open": async ({ user, page }) => {
      await user.press("find");
      // Correct Raft never reaches this goal.
      await user.choose("field:goal", "election-safety");
      await user.press("find-begin");
      await user.press("find-cancel");
      await user.choose("field:goal", "split-vote");
      await user.press("find-begin");
      await expect(page.locator('[data-find="found"]')).toBeVisible({ timeout: 50_000 });
      await user.press("find-open");
      await says(page, "[data-notice]", "under Branches");
    },
    "rules rule rule-switches rule-switch switch-card": async ({ user, page }) => {
      await user.press("rules");
      await user.press("rule", ':is([data-rule="vote"] *)');
      await user.press("rule-switches");
      await user.press("rule-switch");
      await says(page, ".rule-off", "at most one candidate");
      await user.press("switch-card");
      await shows(page, '[data-tour="double-vote"]');
    },
    "rewrite-rule": async ({ user, cluster, page }) => {
      await cluster.selectAndPress("A", "s", "Escape");
      await cluster.reaches('[data-check="vote"]');
      await user.press("rewrite-rule", ':is([data-check="vote"] *)');
      await shows(page, '[data-rule="vote"] [data-field="rule-text"]');
      await user.press("rule-cancel");
    },
    "card-report": async ({ user, page }) => {
      await page.context().route("https://github.com/**", (route) => route.fulfill({ body: "the report" }));
      await visit(page, "gallery/late-vote/rule-on");
      const opened = page.context().waitForEvent("page");
      await user.press("card-report");
      await expect(await opened).toHaveURL(/little-raft\/issues\/44$/);
    },
  },

  "given logs": {
    "edit-logs field:logs logs-example who-can-win which-are-safe": async ({ user, page }) => {
      await user.press("edit-logs");
      await user.write("field:logs", "A: 1 x");
      await says(page, "#logs-status.fault", "Line");
      await user.press("logs-example");
      await user.press("who-can-win");
      await user.press("which-are-safe");
      await shows(page, '[data-can-win="BDE"][data-safe="9"]');
    },
    "logs copy-run-link": async ({ user, page }) => {
      await user.press("logs");
      await shows(page, "[data-logs]");
      await user.press("share");
      await user.press("copy-run-link");
      await expect(page.locator('[data-field="link"]')).toHaveValue(/#run=/);
      await closeDialog(page);
    },
    "logs-history logs-later logs-larger": async ({ user, page }) => {
      await visit(page, "logs/1/1/2");
      await user.press("logs-history");
      await shows(page, '[data-occurs="no"]');
      await user.press("logs-later");
      await shows(page, '[data-occurs="yes"] [data-strip-panel]', 3);
      await visit(page, "logs/1/2&history");
      await user.press("logs-larger");
      await shows(page, '[data-occurs="yes"] [data-strip-panel]:last-child [data-row="C"]');
    },
    "stage:election watch-election run-from-here back-to-table": async ({ user, page }) => {
      await visit(page, "logs/1,2/1/1");
      await user.press("who-can-win");
      for (const name of ["stage:election", "watch-election", "run-from-here"]) {
        await shows(page, '[data-can-win="ABC"]');
        await user.press(name);
        await shows(page, "[data-logs]", 0);
        await user.press("back-to-table");
      }
      await shows(page, "[data-logs]");
    },
  },

  phone: {
    "sheet-feed sheet-inspector": async ({ user, cluster, page }) => {
      await page.setViewportSize(PHONE);
      await user.press("sheet-feed");
      await shows(page, "[data-sheet] [data-feed]");
      await user.press("close-panel");
      await shows(page, "[data-sheet]", 0);
      await cluster.selectAndPress("B");
      await user.press("sheet-inspector");
      await says(page, "[data-sheet] [data-inspector] .standing", "follower");
    },
    "step-details": async ({ user, page }) => {
      await page.setViewportSize(PHONE);
      await user.press("step");
      await user.press("step-details");
      await shows(page, "[data-sheet] .step-parts");
    },
    "cut-to": async ({ user, page }) => {
      await page.setViewportSize(PHONE);
      for (const cut of ["both", "none"]) {
        await user.openMenu("B");
        await user.press("cut-to", '[data-to="A"]');
        await shows(page, `[data-link="A-B"][data-cut="${cut}"]`);
      }
    },
    "watch-election": async ({ user, page }) => {
      await page.setViewportSize(PHONE);
      await visit(page, "logs/1,2/1/1");
      await user.press("who-can-win");
      await user.press("watch-election");
      await shows(page, "[data-sheet]", 0);
    },
  },
};

/** Checks that load the page themselves. */
const OTHER_PAGES: Record<string, Checks> = {
  "first visit": {
    "next-sentence previous-sentence try-stop try-repair try-split try-heal door": async ({ user, lab, page }) => {
      await lab.arrive();
      await page.keyboard.press(" ");
      await user.press("next-sentence");
      await shows(page, "[data-at-start]", 0);
      await user.press("previous-sentence");
      await shows(page, "[data-at-start]");
      const stopped = `[data-node]${STOPPED}`;
      for (const [name, fault, count] of [["stop", stopped, 1], ["split", CUT, 6], ["heal", CUT, 0]] as const) {
        await lab.skipTo(page.locator(`[data-command="try-${name}"]`));
        await user.press(`try-${name}`);
        await shows(page, fault, count);
      }
      for (const name of ["A", "B", "C"]) await lab.node(name).click();
      await lab.skipTo(page.locator('[data-command="try-repair"]'));
      await user.press("try-repair");
      await shows(page, stopped, 0);
      await lab.skipTo(page.locator("[data-ending]"));
      await user.press("door", '[data-door="lab"]');
      await shows(page, "[data-newcomer]", 0);
    },
  },
  "embedded page": {
    "way-out": async ({ user, cluster, page }) => {
      await page.goto(`./?embed=1#${STEADY}`);
      await shows(page, node("A", LEADS));
      await user.press("step");
      await expect.poll(() => cluster.now()).toBeGreaterThan(STEADY_AT);
      const [opened] = await Promise.all([page.context().waitForEvent("page"), user.press("way-out")]);
      await expect(opened).toHaveURL(/#run=/);
    },
  },
};

/** Controls that need a server or a long story, or that only one device can reach, and the specs that operate them. */
const ELSEWHERE: Record<string, string> = {
  watch: "live.spec.ts",
  act: "live.spec.ts",
  "to-incident": "live.spec.ts",
  "take-version": "offline.spec.ts",
  summary: "strip.spec.ts",
  "strip-save": "strip.spec.ts",
  remedy: "stories.spec.ts",
  "take-off": "stories.spec.ts",
  // Hidden: `open` presses it.
  "field:file": "links.spec.ts",
};

/** These areas run only with `--all`. Other specs press their main controls daily. */
const LONG = ["broken invariants", "sharing", "gallery", "rules", "search", "given logs", "phone", ...Object.keys(OTHER_PAGES)];
/** The keyboard operates all areas with `--all`, and daily this one, which has the stage, a dialog, a field and a select. */
const DAILY_WITH_KEYBOARD = "links, messages and the client";
const isDaily = (area: string, device: string) => (device === "mouse" ? !LONG.includes(area) : area === DAILY_WITH_KEYBOARD);

const namesOf = (checks: Checks) => Object.keys(checks).flatMap((names) => names.split(" "));
const KNOWN = [...Object.values({ ...AREAS, ...OTHER_PAGES }).flatMap(namesOf), ...Object.keys(ELSEWHERE)];

async function openSteady(lab: Lab): Promise<void> {
  await remember(lab.page, "raftarium.newcomer", "no");
  // Without a clipboard, the page shows what it would copy.
  await lab.page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  await lab.page.goto(`./#${STEADY}`);
  await shows(lab.page, node("A", LEADS));
}

/** Fails if a control leaves the focus on the body, or on something hidden or disabled. Only a shortcut may start without a focus. */
class FocusedUser extends KeyboardUser {
  override press = this.checked(super.press);
  override slide = this.checked(super.slide);
  override write = this.checked(super.write);
  override choose = this.checked(super.choose);
  override operate = this.checked(super.operate);

  private checked<Args extends [string, ...unknown[]], Result>(act: (...args: Args) => Promise<Result>) {
    return async (...args: Args) => {
      const watch = await this.page.evaluateHandle(() => {
        const watch = { hadFocus: false, end: new AbortController() };
        addEventListener("keydown", ({ target }) => (watch.hadFocus = target !== document.body), { capture: true, signal: watch.end.signal });
        return watch;
      });
      const result = await act.apply(this, args);
      const lostOn = await watch.evaluate(async ({ hadFocus, end }) => {
        end.abort();
        await settled();
        const focused = document.activeElement!;
        const isLost = focused.matches("body, :disabled") || !focused.checkVisibility({ visibilityProperty: true });
        return hadFocus && isLost ? focused.outerHTML.slice(0, 80) : undefined;
      });
      expect.soft(lostOn, `the focus is lost after ${args[0]}`).toBeUndefined();
      return result;
    };
  }
}

for (const [device, UserOfDevice] of [["mouse", MouseUser], ["keyboard", FocusedUser]] as const)
  for (const [area, checks] of Object.entries({ ...AREAS, ...OTHER_PAGES }))
    test(`${area}: each control works with the ${device} @chromium`, daily(isDaily(area, device)), async ({ lab, page, complaints }) => {
      test.slow();
      const [user, cluster] = [new UserOfDevice(lab, KNOWN), new Cluster(lab)];
      // Its check damages a file.
      complaints.expected = area === "gallery";
      if (area in AREAS) await openSteady(lab);
      for (const [at, [names, check]] of Object.entries(checks).entries())
        await test.step(names, async () => {
          if (area in AREAS && at > 0) {
            await keys(page, "Escape");
            await visit(page, STEADY);
            await expect(lab.timeline()).toHaveAttribute("aria-valuenow", String(STEADY_AT));
          }
          await check({ user, cluster, lab, page });
          expect([...user.used]).toEqual(expect.arrayContaining(names.split(" ")));
        });
    });

test("every command and every named control in the source has a check", () => {
  const source = new URL("../../web/src/", import.meta.url);
  const read = (file: string) => readFileSync(new URL(file, source), "utf8");
  const code = readdirSync(source, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".rs")).map(read).join("\n");
  // Each component of this file puts its `name` into one of the two attributes.
  const widgets = [...read("ui/widgets.rs").matchAll(/#\[component\]\s+pub fn (\w+)[^]*?data-(command|field)=\{props\.name\}/g)];
  expect(widgets.length, "widgets").toBeGreaterThanOrEqual(3);
  const kinds = [["data-command", "command"], ["data-field", "field"], ...widgets.map(([, widget, kind]) => [`<${widget}\\s+name`, kind])];
  const named = kinds
    .flatMap(([pattern, kind]) => {
      const names = [...code.matchAll(new RegExp(`${pattern}="([\\w-]+)"`, "g"))].map(([, name]) => name!);
      expect(names, `controls found by ${pattern}`).not.toEqual([]);
      return names.map((name) => (kind === "field" ? `field:${name}` : name));
    })
    // Groups of controls.
    .filter((name) => !["size", "field:language"].includes(name));
  expect(COMMANDS.size).toBeGreaterThan(90);
  expect([...COMMANDS.keys(), ...named].filter((name) => !KNOWN.includes(name))).toEqual([]);
});

test("slider follows the mouse while the run plays, and takes effect once", async ({ lab, page }) => {
  await openSteady(lab);
  await inspectLink(page);
  await keys(page, " ");
  const slider = lab.command("link-latency");
  await dragSlider(slider, 300, async () => {
    // The panels are redrawn as messages come and go.
    const clock = page.locator("[data-timeline]");
    await expect.poll(async () => Number(await clock.getAttribute("aria-valuenow"))).toBeGreaterThan(STEADY_AT + 30);
    await expect(slider).toHaveValue("300");
  });
  const cluster = new Cluster(lab);
  expect((await cluster.recording()).actions).toMatchObject([{ action: { link: { latency: 300_000 } } }, { action: { link: { latency: 300_000 } } }]);
});

test("slider shows the value in effect after the cluster has adjusted it", long, async ({ lab, page }) => {
  await openSteady(lab);
  await keys(page, "o");
  const slider = lab.command("timeout-max");
  // The second drag changes nothing in the cluster.
  for (let drags = 0; drags < 2; drags++) {
    await dragSlider(slider, 2);
    await expect(slider).toHaveValue("151");
    await expect(slider).toHaveAttribute("aria-valuetext", /^151.ms$/);
  }
});

test("text fields keep what is being typed when the page is redrawn", async ({ lab, page }) => {
  await openSteady(lab);
  await keys(page, "*");
  let width = 1280;
  for (const [command, name] of [["share", "note"], ["share", "moment"], ["branches", "branch-name"]] as const) {
    await lab.choose(command);
    const field = page.locator(`[data-field="${name}"]`);
    await tripleClick(field);
    await page.keyboard.type("half");
    // This changes the layout.
    await page.setViewportSize({ width: (width = 1880 - width), height: 720 });
    await shows(page, `.app[data-compact="${width < 760}"]`);
    await expect(field).toHaveValue("half");
    await closeDialog(page);
  }
});

test("slider steps on from a value beyond its usual range", async ({ lab, page }) => {
  await lab.open();
  const recording = { ...JSON.parse(BROKEN), actions: [], end: { at: 0, after: 0 } };
  recording.settings.link.latency = 600_000;
  await drop(lab, [{ name: "far.json", content: JSON.stringify(recording) }]);
  await lab.choose("settings");
  await lab.unfold("conditions");
  const slider = page.locator('input[data-command="latency"]');
  await expect(slider).toHaveAttribute("aria-valuetext", /^600/);
  await slider.press("ArrowLeft");
  await expect(slider).toHaveAttribute("aria-valuetext", /^599/);
});

test("run that ends at the last representable instant can be shown", async ({ lab, page }) => {
  await lab.open();
  const recording = { ...JSON.parse(BROKEN), actions: [], end: { at: "END", after: 0 } };
  recording.settings.all_stopped_at_start = true;
  await drop(lab, [{ name: "late.json", content: JSON.stringify(recording).replace('"END"', String(2n ** 64n - 1n)) }]);
  await shows(page, `[data-node]${STOPPED}`, 5);
  await lab.dragTimeTo(0.5);
  await says(page, "[data-clock]", /^\d{13,14}\./);
  for (const key of ["End", ")", "1", "s", "ArrowRight", " "]) await page.keyboard.press(key);
  await lab.panel("spacetime");
  await shows(page, "[data-spacetime]");
});

test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true });
  test("a tap ends the writing that the address asks for", long, async ({ lab, page }) => {
    await page.goto("./?writing=1&speed=1/10");
    await expect(page.locator('[data-log="A"] [data-index="3"]')).toBeAttached({ timeout: 20_000 });
    await expect(lab.command("keep-writing")).toBeChecked();
    await tap(page, page.locator(".keep-writing"));
    await expect(lab.command("keep-writing")).not.toBeChecked();
    expect((await new Cluster(lab).recording()).actions).toHaveLength(2);
  });

  test("slider dragged with a finger makes messages slower @chromium", long, async ({ lab, page }) => {
    await openSteady(lab);
    await keys(page, "o");
    await lab.unfold("conditions");
    const slider = lab.command("latency");
    await slider.scrollIntoViewIfNeeded();
    const [from, to] = [await pointOfSlider(slider), await pointOfSlider(slider, 80)];
    const session = await page.context().newCDPSession(page);
    await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [from] });
    for (const x of [(from.x + to.x) / 2, to.x]) await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x, y: to.y }] });
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await lab.command("close-panel").click();
    for (const took of await new Cluster(lab).latencies(100)) near(took, 80, 10);
  });
});
