// The page as the tests use it. The common selectors are here, so that a test reads as what a person does and sees.
//
// Nodes are `[data-node]`, links `[data-link]`, controls `[data-command]`. These attributes exist for the tests, next to
// the roles and labels for people.
import { readFile } from "node:fs/promises";
import { test as base, type CDPSession, type Locator, type Page } from "@playwright/test";
import { ALONE, expect, ownClock, useRealTime } from "./clock.ts";
import { defineSettled, letFramesPass, settle } from "./waits.ts";

export { expect };

/** Settings that the address of the page may contain. */
export interface OpenOptions {
  seed?: string;
  nodes?: number;
  speed?: string;
  theme?: "light" | "dark";
  /** Whether the visitor has left the panel open. That is the default. */
  hasPanel?: boolean;
}

/** The items of the menu. The search has all commands. */
export const MENU = ["start-fresh", "recent-runs", "open", "settings", "theme", "language", "summary", "spacetime", "slides", "glossary", "paper"];
/** The menu also has these, if the header has no room for them. */
const SECTIONS = ["tour", "lab", "gallery", "logs", "challenges"];
/** Commands that have no button of their own, or not in every window. */
const WITHOUT_BUTTON = ["reset", "new-seed", "settings", "theme", "language", "live", "go-live", "start", "step", "step-back", "leader-fails", "minority-leader", "two-leaders"];
/** Scenes behind *More*, in any window. */
const IN_SCENES = ["split-vote", "uneven-logs", "lose-messages"];
/** Buttons at the top of the settings. */
const IN_SETTINGS = ["more-nodes", "fewer-nodes"];

export class Lab {
  constructor(readonly page: Page) {}

  /** Opens the page as a returning visitor and waits for the stage. */
  async open({ seed, nodes, speed, theme, hasPanel = true }: OpenOptions = {}): Promise<this> {
    if (theme) await remember(this.page, "raftarium.theme", theme);
    await remember(this.page, "raftarium.newcomer", "no");
    if (hasPanel) await keepPanelOpen(this.page);
    const query = new URLSearchParams();
    if (seed !== undefined) query.set("seed", seed);
    if (nodes !== undefined) query.set("nodes", String(nodes));
    if (speed !== undefined) query.set("speed", speed);
    const text = query.toString().replaceAll("%2F", "/");
    await this.page.goto(text ? `./?${text}` : "./");
    await expect(this.nodes().first()).toBeVisible();
    return this;
  }

  /** Opens the opening at its first sentence. An assertion would move the clock for as long as the program loads. */
  async arrive(query = ""): Promise<void> {
    await this.page.goto(`./${query}`);
    await this.node("E").waitFor();
  }

  nodes(): Locator {
    return this.page.locator("[data-node]");
  }

  node(name: string): Locator {
    return this.page.locator(`[data-node="${name}"]`);
  }

  link(pair: string): Locator {
    return this.page.locator(`[data-link="${pair}"]`);
  }

  /** The button of a command. If it is not in sight, a click first opens the menu, the search or the settings. */
  command(name: string): Locator {
    const found = this.page.locator(`[data-command="${name}"]:visible`).first();
    const click = found.click.bind(found);
    const isElsewhere = async () => (await found.count()) > 0;
    if (WITHOUT_BUTTON.includes(name)) found.click = async (options) => ((await isElsewhere()) ? click(options) : this.choose(name));
    if (IN_SCENES.includes(name))
      found.click = async (options) => {
        await this.command("scenes").click();
        await click(options);
      };
    if (IN_SETTINGS.includes(name))
      found.click = async (options) => {
        await this.choose("settings");
        await click(options);
        await this.page.keyboard.press("Escape");
        await expect(this.page.locator("[data-settings]")).toHaveCount(0);
      };
    return found;
  }

  menu(): Locator {
    return this.page.locator('[data-dialog="menu"]');
  }

  /** Opens the menu if it has this command, or else the search, and returns the command's item. */
  async item(name: string): Promise<Locator> {
    await expect(this.command("menu")).toBeVisible();
    const isInMenu = MENU.includes(name) || (SECTIONS.includes(name) && (await this.page.locator("[data-place]").count()) === 0);
    const button = this.command(isInMenu ? "menu" : "palette");
    // In a low window, a notice covers the button of the search.
    await ((await button.isVisible()) ? button.click() : this.page.keyboard.press("Control+k"));
    return this.page.locator(`[data-dialog="${isInMenu ? "menu" : "palette"}"] [data-item="${name}"]`);
  }

  /** Chooses a command in the menu or in the search. */
  async choose(name: string): Promise<void> {
    await (await this.item(name)).click();
    await expect(this.page.locator('[data-dialog="menu"], [data-dialog="palette"]')).toHaveCount(0);
  }

  /** Unfolds a section of the settings or of a node's details. */
  async unfold(name: "conditions" | "run" | "page" | "members" | "node-settings"): Promise<void> {
    await settle(this.page);
    const section = this.page.locator(`[data-more="${name}"]`);
    if ((await section.getAttribute("open")) === null) await section.locator("summary").click();
  }

  /** Opens a tab of the panel. On a phone, opens the sheet first. */
  async panel(name: string): Promise<void> {
    // These tabs appear once the menu has opened one of them.
    if (["spacetime", "figures"].includes(name)) await this.choose("spacetime");
    const opener = this.page.locator('[data-command^="sheet-"]');
    if ((await opener.isVisible()) && (await this.page.locator("[data-sheet]").count()) === 0) await opener.click();
    await this.command(`tab-${name}`).click();
    await expect(this.command(`tab-${name}`)).toHaveAttribute("aria-pressed", "true");
  }

  /** Chooses a command of the share dialog, or from the search if the dialog lacks it. */
  async share(name: string): Promise<void> {
    if (!["copy-link", "copy-embed", "save-png"].includes(name)) return this.choose(name);
    await this.command("share").click();
    await this.page.locator(`[data-dialog="share"] [data-command="${name}"]`).click();
    await expect(this.page.locator('[data-dialog="share"]')).toHaveCount(0);
  }

  /** Waits for a leader and returns its name. */
  async leader(timeout = 20_000): Promise<string> {
    const leader = this.page.locator('[data-node][data-role="leader"][data-state="running"]').first();
    await expect(leader).toBeVisible({ timeout });
    return (await leader.getAttribute("data-node")) ?? "";
  }

  /** The names of all running nodes with this role. */
  async inRole(role: string): Promise<string[]> {
    const found = this.page.locator(`[data-node][data-role="${role}"][data-state="running"]`);
    return found.evaluateAll((nodes) => nodes.map((node) => node.getAttribute("data-node") ?? ""));
  }

  /** The open menu of a node, or the card of a message. */
  actions(): Locator {
    return this.page.locator("[data-actions]");
  }

  async openMenu(node: string): Promise<void> {
    await this.node(node).locator("[data-disc]").click({ button: "right" });
    await expect(this.actions()).toBeVisible();
  }

  /** Runs a command from the menu of a node. */
  async nodeCommand(node: string, command: string): Promise<void> {
    await this.openMenu(node);
    await this.actions().locator(`[data-command="${command}"]`).click();
  }

  /** Shows the details of a node: in the side panel, or on a phone in a sheet. */
  async inspect(node: string): Promise<void> {
    await this.nodeCommand(node, "details");
    await expect(this.page.locator("[data-inspector]")).toBeVisible();
  }

  async submit(text: string, node?: string): Promise<void> {
    const form = this.page.locator('[data-form="submit"]:visible').first();
    if (node) await chooseOption(form.locator('[data-field="node"]'), node);
    await focusWhenReachable(form.locator('[data-field="command"]'));
    await form.locator('[data-field="command"]').fill(text);
    await form.locator('[data-field="command"]').press("Enter");
  }

  /** Clicks a link where nothing covers it, as far from messages as possible: while time is paused, they win the click. */
  async clickLink(pair: string, button: "left" | "right" = "left"): Promise<void> {
    const point = await this.link(pair).first().evaluate((link) => {
      const root = link.getRootNode() as Document | ShadowRoot;
      const line = link.querySelector<SVGLineElement>(".hit")!;
      const messages = [...root.querySelectorAll<SVGGElement>(".message[data-message]")].map((one) => new DOMPoint().matrixTransform(one.getScreenCTM()!));
      const clearance = ({ x, y }: DOMPoint) => Math.min(60, ...messages.map((at) => Math.hypot(at.x - x, at.y - y)));
      return [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8]
        .map((part) => DOMPoint.fromPoint(line.getPointAtLength(line.getTotalLength() * part)).matrixTransform(line.getScreenCTM()!))
        .filter(({ x, y }) => link.contains(root.elementFromPoint(x, y)))
        .sort((a, b) => clearance(b) - clearance(a))
        .map(({ x, y }) => ({ x, y }))[0];
    });
    if (!point) throw new Error(`link ${pair} is covered`);
    await this.page.mouse.click(point.x, point.y, { button });
  }

  /** A cell of the board. A folded column has the index that a click on it reveals. */
  entry(node: string, index: number): Locator {
    return this.page.locator(`[data-log="${node}"] [data-index="${index}"]`);
  }

  /** The cells of a node's row that the node knows to be committed. */
  committed(node: string): Locator {
    return this.page.locator(`[data-log="${node}"] [data-index][data-status="known"]`);
  }

  timeline(): Locator {
    return this.page.locator("[data-timeline]");
  }

  /** Drags the timeline to a fraction of its length, as a person would: press, move, release. */
  async dragTimeTo(part: number): Promise<void> {
    const box = await this.timeline().boundingBox();
    if (!box) throw new Error("the timeline is not on the page");
    const y = box.y + box.height / 2;
    const max = Number(await this.timeline().getAttribute("aria-valuemax"));
    const now = Number(await this.timeline().getAttribute("aria-valuenow"));
    // Firefox rounds the pointer's position, so a press on the very edge may miss the timeline.
    await this.page.mouse.move(box.x + Math.max(1, box.width * Math.min(0.99, max > 0 ? now / max : 0.99)), y);
    await this.page.mouse.down();
    await this.page.mouse.move(box.x + (box.width * part) / 2, y, { steps: 4 });
    await this.page.mouse.move(box.x + box.width * part, y, { steps: 8 });
    await this.page.mouse.up();
  }

  /** The text of the clock, once the page has handled all input. */
  async clock(): Promise<string> {
    await settle(this.page);
    return (await this.page.locator("[data-clock]").first().textContent()) ?? "";
  }

  /** What changes while time passes: the clock. The opening has none, so there it is the timers. */
  async moment(): Promise<string> {
    await settle(this.page);
    return this.page.evaluate(
      () =>
        document.querySelector("[data-clock]")?.textContent ??
        [...document.querySelectorAll(".timer circle")].map((one) => one.getAttribute("stroke-dasharray")).join(),
    );
  }

  /** Whether the run is paused, or held by a dialog. Only the search's dialog lets it play. */
  async isPaused(): Promise<boolean> {
    await settle(this.page);
    const isHeld = (app: HTMLElement) => app.dataset.playing === "false" || document.querySelector('dialog[open]:not([data-dialog="find"])') !== null;
    return this.page.locator(".app").evaluate(isHeld);
  }

  /** Expects that the page says it is paused, and that its clock stands still. */
  async expectPaused(message = "the run is paused"): Promise<void> {
    await expect.poll(() => this.isPaused(), message).toBe(true);
    const before = await this.moment();
    // At the default speed, the clock's text changes every third frame.
    await letFramesPass(this.page, 10);
    expect(await this.moment(), message).toBe(before);
  }

  /** Expects that the page says it is playing, and that its clock moves. */
  async expectPlaying(message = "the run plays"): Promise<void> {
    await expect.poll(() => this.isPaused(), message).toBe(false);
    await expect.poll(() => this.moment(), message).not.toBe(await this.moment());
  }

  /** Presses *Step* until `there` is on the page and `gone` is not. This is the same step on every machine. */
  async stepUntil(there: string, gone?: string): Promise<void> {
    const found = await this.page.evaluate(
      async ({ there, gone }) => {
        for (let step = 0; step < 1000; step++) {
          if (document.querySelector(there) && !(gone && document.querySelector(gone))) return true;
          document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
          await settled();
        }
        return false;
      },
      { there, gone },
    );
    expect(found, `${there} appears, ${gone ?? "nothing"} disappears`).toBe(true);
  }

  /** Plays a paused run for this much simulated time, to within a frame, on slow and fast machines alike. */
  async playFor(milliseconds: number): Promise<void> {
    const played = await this.page.evaluate(async (milliseconds) => {
      const clock = () => Number.parseFloat(document.querySelector("[data-clock]")?.textContent?.replaceAll(",", "") ?? "") * 1000;
      const space = () => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: " ", bubbles: true }));
      const begin = clock();
      space();
      for (let frames = 0; frames < 2_000 && clock() - begin < milliseconds; frames++) await nextFrame();
      space();
      await nextFrame();
      return clock() - begin;
    }, milliseconds);
    await settle(this.page);
    expect(played, "milliseconds played").toBeGreaterThanOrEqual(milliseconds);
  }

  async pause(): Promise<void> {
    if (!(await this.isPaused())) await this.command("play").click();
    await this.expectPaused();
  }

  /** Lets a playing run go on for at least this much simulated time, and pauses it. */
  async pauseAfter(milliseconds: number): Promise<void> {
    const now = async () => Number(await this.timeline().getAttribute("aria-valuenow"));
    const end = (await now()) + milliseconds;
    await expect.poll(now, { message: "simulated milliseconds", intervals: [50], timeout: 40_000 }).toBeGreaterThanOrEqual(end);
    await this.pause();
  }

  /** Goes to the next stop of a lesson. If the current one still plays, the first click only skips to its end. */
  async nextStop(): Promise<void> {
    const course = this.page.locator(".course");
    const stop = (await course.getAttribute("data-stop"))!;
    await this.command("course-continue").click();
    await settle(this.page);
    if ((await course.getAttribute("data-stop")) === stop) await this.command("course-continue").click();
    await expect(course).not.toHaveAttribute("data-stop", stop);
  }

  /** The button of the opening that leads on: Next, an invitation, or at the end the way to the tour. */
  strongButton(): Locator {
    return this.page.locator("#app .frame-actions > .strong");
  }

  /** Pauses the opening, and presses its strong button until `there` is on the page. */
  async skipTo(there: Locator): Promise<void> {
    await this.pause();
    for (let presses = 0; (await there.count()) === 0; presses++) {
      expect(presses, `presses until ${there}`).toBeLessThan(40);
      await this.strongButton().click();
      await settle(this.page);
    }
  }

  async skipToInvitation(): Promise<void> {
    await this.skipTo(this.page.locator("[data-invitation]"));
  }

  async skipToSentence(words: string): Promise<void> {
    await this.skipTo(this.page.locator(".caption-says", { hasText: words }));
  }

  /** Leaves the opening for the lab: by the header, or on a phone by the menu. */
  async leaveOpening(): Promise<void> {
    await expect(this.nodes().first()).toBeVisible();
    const button = this.page.locator('[data-place="lab"]');
    await ((await button.isVisible()) ? button.click() : this.choose("lab"));
  }

  /** Presses the key for a higher speed. From the default speed of 1/50, two presses lead to 1/10 and five to 1. */
  async faster(presses: number): Promise<void> {
    for (let press = 0; press < presses; press++) await this.page.keyboard.press("+");
  }
}

/** The point of a slider at which its thumb has this value. */
export async function pointOfSlider(slider: Locator, value?: number): Promise<{ x: number; y: number }> {
  return slider.evaluate((input: HTMLInputElement, value) => {
    const thumb = 18;
    const { left, top, width, height } = input.getBoundingClientRect();
    const part = ((value ?? input.valueAsNumber) - Number(input.min)) / (Number(input.max) - Number(input.min));
    return { x: left + thumb / 2 + (width - thumb) * part, y: top + height / 2 };
  }, value);
}

/** Drags a slider's thumb to a value, to within a pixel. `beforeRelease` runs while the button is still down. */
export async function dragSlider(slider: Locator, value: number, beforeRelease?: () => Promise<void>): Promise<void> {
  const { mouse } = slider.page();
  await slider.scrollIntoViewIfNeeded();
  const [from, to] = [await pointOfSlider(slider), await pointOfSlider(slider, value)];
  await mouse.move(from.x, from.y);
  await mouse.down();
  await mouse.move(to.x, to.y, { steps: 2 });
  await beforeRelease?.();
  await mouse.up();
}

/** Presses arrow keys until the focused select, or its open list, is at the option with this value. */
export async function arrowToOption(select: Locator, value: string): Promise<void> {
  const [from, to] = await select.evaluate(
    ({ options, selectedIndex }: HTMLSelectElement, value) => [selectedIndex, [...options].findIndex((option) => option.value === value)] as const,
    value,
  );
  if (to < 0) throw new Error(`there is no option ${value}`);
  for (let left = Math.abs(to - from); left > 0; left--) await select.page().keyboard.press(to > from ? "ArrowDown" : "ArrowUp");
}

/** Behind a dialog that is about to close, `focus()`, `fill()` and `press()` do not wait, and their keys go to the dialog. */
async function focusWhenReachable(control: Locator): Promise<void> {
  await expect.poll(() => control.evaluate((element) => (element.focus(), (element.getRootNode() as Document).activeElement === element))).toBe(true);
}

/** Chooses an option with the keyboard. The list of a select is a window of the browser, which Playwright's mouse cannot reach. */
export async function chooseOption(select: Locator, value: string): Promise<void> {
  await focusWhenReachable(select);
  await arrowToOption(select, value);
  await expect(select).toHaveValue(value);
}

/** Options of a test that exists for several sizes, languages or themes. Those that are not daily run only with `--all`. */
export const daily = (isDaily: boolean) => ({ tag: isDaily ? [] : ["@long"] });

/** Firefox runs only with `--all`, so it leaves out no test for its length. */
const isFirefox = process.env.RAFTARIUM_ENGINE === "firefox";

/** Options of a test that runs only with `--all`, because daily tests notice most of what it would find. */
export const long = { tag: isFirefox ? [] : ["@long"] };

/** The same for a test that exists for several sizes, languages or themes. Firefox runs only the main ones. */
export const longVariant = (isMain: boolean) => (isMain ? long : daily(false));

/** The same for a test that needs an idle machine. `@long` tests run in parallel, `@measure` tests one by one. */
export const longAlone = { tag: isFirefox ? ["@alone"] : ["@measure"] };

/** Drops files on the page, as a person would from another window. */
export async function drop(lab: Lab, files: { name: string; content: string; bytes?: number }[]): Promise<void> {
  const transfer = await lab.page.evaluateHandle((files) => {
    const transfer = new DataTransfer();
    for (const { name, content, bytes } of files)
      transfer.items.add(new File([content, new Uint8Array(bytes ?? 0)], name));
    return transfer;
  }, files);
  await lab.page.dispatchEvent("main", "dragover", { dataTransfer: transfer });
  await expect(lab.page.locator("[data-drop]")).toBeVisible();
  await lab.page.dispatchEvent("main", "drop", { dataTransfer: transfer });
  await expect(lab.page.locator("[data-drop]")).toHaveCount(0);
}

const TAGS = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];

/** The axe rules whose result depends on the theme. */
const COLOURS = ["color-contrast", "link-in-text-block"];

/** The problems that axe finds, one per line: rule, element, reason. */
export async function findings(lab: Lab, rules?: string[]): Promise<string[]> {
  if (!(await lab.page.evaluate(() => "axe" in window)))
    await lab.page.evaluate(await readFile(new URL("../../node_modules/axe-core/axe.min.js", import.meta.url), "utf8"));
  await settle(lab.page);
  const only = rules ? ({ type: "rule", values: rules } as const) : ({ type: "tag", values: TAGS } as const);
  return lab.page.evaluate(async (runOnly) => {
    const { axe } = window as unknown as { axe: typeof import("axe-core") };
    const { violations } = await axe.run(document, { runOnly, resultTypes: ["violations"] });
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html.slice(0, 160)}: ${failureSummary ?? ""}`),
    );
  }, only);
}

/** The themes, the one that is checked daily first. */
export const THEMES = ["light", "dark"] as const;

/** The problems that axe finds in a theme, with a screenshot. Rules that do not depend on colours run only in the light theme. */
export async function findingsInTheme(lab: Lab, theme: (typeof THEMES)[number], picture?: string): Promise<string[]> {
  await lab.page.evaluate((theme) => void (document.documentElement.dataset.theme = theme), theme);
  // Wait for colour transitions, but at most two seconds: Firefox reports some invisible ones as running forever.
  await lab.page
    .waitForFunction(() => document.getAnimations().every((one) => !(one instanceof CSSTransition) || one.playState !== "running"), null, { timeout: 2_000, polling: 20 })
    .catch(() => undefined);
  if (picture) await lab.page.screenshot({ path: `results/screens/${picture}.png` });
  const rules = theme === "dark" ? COLOURS : undefined;
  return (await findings(lab, rules)).map((line) => `${theme}: ${line}`);
}

/** The problems that axe finds in both themes, with a screenshot of each. */
export async function findingsInBothThemes(lab: Lab, picture?: (theme: string) => string): Promise<string[]> {
  const found: string[] = [];
  for (const theme of THEMES) found.push(...(await findingsInTheme(lab, theme, picture?.(theme))));
  return found;
}

/** Main-thread time, in milliseconds, that the page uses while `during` runs. */
export async function threadTime(page: Page, during: () => Promise<void>): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const before = await taskDuration(session);
  await during();
  const after = await taskDuration(session);
  await session.detach();
  return (after - before) * 1000;
}

async function taskDuration(session: CDPSession): Promise<number> {
  const { metrics } = await session.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === "TaskDuration")?.value ?? 0;
}

/**
 * Opens an address like a link from another site: the page loads again even if only the hash differs. Reloading right after a
 * change of the hash would cancel requests in progress, which Firefox reports as errors.
 */
export async function loadAfresh(page: Page, address: string): Promise<void> {
  await page.goto("about:blank");
  await page.goto(address);
}

/** Leaves the page, and then edits its storage. A page that still runs can overwrite the edit at any moment. */
export async function editStorage<T>(page: Page, edit: () => T): Promise<T> {
  await page.route("**/blank.html", (route) => route.fulfill({ contentType: "text/html", body: '<!doctype html><link rel="icon" href="data:,">' }));
  await page.goto("blank.html");
  return page.evaluate(edit);
}

/**
 * Goes one step back or forward in the history of the same document. In Firefox, Playwright misses a step to an address without a
 * hash: `page.goBack` waits forever, and `page.url` keeps the old address.
 */
export async function travel(page: Page, way: "back" | "forward"): Promise<void> {
  await page.evaluate(
    (way) =>
      new Promise<void>((arrived) => {
        addEventListener("popstate", () => arrived(), { once: true });
        history[way]();
      }),
    way,
  );
}

/** Selects the text of a field with a triple click. In Firefox, Playwright's clicks count as three single ones, so there it selects directly. */
export async function tripleClick(field: Locator): Promise<void> {
  await field.click({ clickCount: 3 });
  if (isFirefox) await field.selectText();
}

/** Taps with a finger. Playwright cannot tap in Firefox, so there it clicks with the mouse. */
export async function tap(page: Page, at: Locator | { x: number; y: number }): Promise<void> {
  const clicks = page.context().browser()?.browserType().name() === "firefox";
  if ("x" in at) await (clicks ? page.mouse.click(at.x, at.y) : page.touchscreen.tap(at.x, at.y));
  else await (clicks ? at.click() : at.tap());
}

/** Stores a value before the page loads. The empty page that Firefox shows first has no storage. */
export async function remember(page: Page, key: string, value: string): Promise<void> {
  await page.addInitScript(([key, value]) => {
    if (!location.protocol.startsWith("http")) return;
    try {
      localStorage.setItem(key, value);
    } catch {
      // A test may have disabled the storage.
    }
  }, [key, value] as const);
}

/** Opens the panel in later visits, as a click on one of its tabs does. */
export const keepPanelOpen = (page: Page) => remember(page, "raftarium.panel", "open");

/** The errors that the page reported, and whether the test expects them. */
export interface Complaints {
  errors: string[];
  expected: boolean;
}

/**
 * A test with a lab. It fails if the page logs an error to the console, throws one, or violates its content security
 * policy, unless the test expects complaints. It owns the page's clock (clock.ts), unless it runs alone or has the tag `@realtime`.
 */
export const test = base.extend<{ lab: Lab; complaints: Complaints }>({
  complaints: [
    async ({ page }, use) => {
      const complaints: Complaints = { errors: [], expected: false };
      page.on("console", (message) => {
        if (message.type() === "error" || /violates|Content.Security.Policy|TrustedHTML/i.test(message.text()))
          complaints.errors.push(`console: ${message.text()}`);
      });
      page.on("pageerror", (error) => complaints.errors.push(`thrown: ${error.message}`));
      page.on("requestfailed", (request) => {
        // Leaving the page cancels the downloads in the background, and the request for a real cluster's feed. These are not failures.
        const why = request.failure()?.errorText ?? "";
        const stopped = /\/((tour|cards|worker|raftarium-finder)-[0-9a-f]+(\.txt|\.js|_bg\.wasm)|live\/feed)$/.test(request.url()) && /abort/i.test(why);
        if (!stopped) complaints.errors.push(`not loaded: ${request.url()}`);
      });
      await page.addInitScript(() => {
        addEventListener("securitypolicyviolation", (event) =>
          console.error(`policy: ${event.violatedDirective} blocked ${event.blockedURI} ${event.sample}`),
        );
      });
      await use(complaints);
      if (!complaints.expected) expect(complaints.errors, "errors that the page reported").toEqual([]);
    },
    { auto: true },
  ],
  context: async ({ context }, use, { file, tags }) => {
    await defineSettled(context);
    await (tags.includes("@realtime") || ALONE.test([file, ...tags].join(" ")) ? useRealTime(context) : ownClock(context));
    await use(context);
  },
  page: async ({ page, browserName }, use) => {
    // No screenshots in Firefox: Playwright adds a style to the page before each one, and the page's policy blocks it.
    if (browserName === "firefox") page.screenshot = () => Promise.resolve(Buffer.alloc(0));
    await use(page);
  },
  lab: async ({ page }, use) => use(new Lab(page)),
});
