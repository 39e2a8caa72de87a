// A seeded walk through the places of the page, with the browser's real Back, Forward and reload. After each step, what is in sight must
// be what a plain stack of views says. Most walks run natively, in raft-lab; these add the browser and what only `web` knows.
import type { Page } from "@playwright/test";
import { daily, expect, Lab, test } from "./lab.ts";
import { seeded } from "./seeded.ts";
import { translate } from "./translators.ts";
import { defineSettled } from "./waits.ts";

const STEPS = 30;
const WALKS = Number(process.env.RAFTARIUM_WALKS ?? 12);
const DAILY_WALKS = 2;
const SEARCH = { timeout: 90_000 };

interface View {
  /** What a link must show to another visitor. */
  subject: string;
  /** The visitor's bet, answers and moves. */
  progress: string;
  /** The dialogs and sheets, from the lowest to the highest. */
  covers: string[];
  /** The run of the lab, if that is in sight. All entries of the lab show the same one. */
  lab?: string;
}

function look(): View {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)];
  // The translators add only this letter.
  const text = (selector: string) => all(selector).map((one) => one.textContent).join().replaceAll("ø", "");
  const data = (selector: string, ...names: string[]) => all(selector).map((one) => names.map((name) => one.dataset[name] ?? "").join("/")).join();
  const covers = all("[data-sheet]:not(:has([data-logs])), dialog[open]").map((one) => one.dataset.dialog ?? "sheet");
  const table = document.querySelector<HTMLTextAreaElement>("[data-logs]")?.value;
  const lesson = data(".course", "tour", "stop", "challenge") + text(".practice-asks [data-facts]");
  const run = `${text("[data-seed]")} with ${all("[data-node]").length} nodes`;
  const strip = text('[data-dialog="strip"] h2');
  const list = covers.find((name) => ["chapters", "gallery", "challenges"].includes(name));
  const faults = data('[data-link]:not([data-cut="none"])', "link") + data('[data-node][data-state="stopped"]', "node");
  const isLab = !lesson && table === undefined;
  return {
    subject: list ?? (strip || lesson || (table === undefined ? "lab" : table + data("[data-can-win]", "canWin"))),
    progress: [
      data('[data-answer][aria-pressed="true"]', "answer"),
      text(".practice [data-mark], .practice .lesson-place .quiet"),
      all(".course[data-challenge]").length > 0 ? faults : "",
      /You \w+ your bet/.exec(text('[data-dialog="strip"]')) ?? "",
    ].join("|"),
    covers,
    lab: isLab ? run + (all('[data-scenes] [data-command="keep-failing"]').length > 0 ? ", failing" : "") : undefined,
  };
}

/** How a step changes the stack. Nothing is added if the view stays the same. */
type Effect = "adds" | "replaces" | "removes";

interface Step {
  name: string;
  effect: Effect;
  /** It is possible while this is visible, and nothing covers it. */
  needs?: string;
  changesLab?: boolean;
  /** The menu takes the place of the entries that Forward led to. */
  usesMenu?: boolean;
  take(lab: Lab): Promise<unknown>;
}

const click = (name: string, effect: Effect, needs: string, then?: string): Step => ({
  name,
  effect,
  needs,
  async take({ page }) {
    await page.locator(needs).first().click();
    if (then) await expect(page.locator(then).first()).toBeVisible(SEARCH);
  },
});

const type = (fragment: string, then: string): Step => ({
  name: `go to #${fragment}`,
  effect: "adds",
  async take({ page }) {
    await page.evaluate((fragment) => void (location.hash = fragment), fragment);
    await expect(page.locator(then).first()).toBeVisible(SEARCH);
  },
});

const choose = (item: string, then: string, needs?: string): Step => ({
  name: `choose ${item}`,
  effect: "adds",
  needs,
  usesMenu: true,
  async take(lab) {
    await lab.choose(item);
    await expect(lab.page.locator(then).first()).toBeVisible(SEARCH);
  },
});

const IN_LAB = "[data-scenes]";
const BET = '[data-answer]:enabled:not([aria-pressed="true"])';

/** A walk takes its steps from two of these, and from `EVERYWHERE`. */
const PLACES: Step[][] = [
  [type("tour/agree", '[data-tour="agree"]'), type("tour/leader/candidate", '[data-stop="candidate"]'), click("bet", "replaces", BET), choose("tour", '[data-dialog="chapters"]')],
  [
    type("challenge/two-leaders", "[data-challenge]"),
    choose("challenges", "[data-begin]"),
    { name: "cut a link", effect: "replaces", needs: ".course[data-challenge]", take: (lab) => lab.link("B-C").press("Enter") },
  ],
  [
    type("practice/2a/vote", ".practice"),
    click("answer", "replaces", '[data-command="practice-answer"]:enabled', "[data-mark]"),
    click("next question", "replaces", '[data-command="practice-next"]:enabled'),
  ],
  [
    type("logs/1,1/1/1", "[data-logs]"),
    type("logs", "[data-logs]"),
    click("ask who can win", "replaces", '[data-command="who-can-win"]', "[data-can-win]"),
    click("ask for the history", "adds", '[data-command="logs-history"]', "[data-occurs]"),
  ],
  [type("gallery/stale-read", '[data-tour="stale-read"]'), choose("gallery", "[data-card]"), choose("summary", '[data-dialog="strip"]', IN_LAB)],
  [
    {
      name: "bet on an edit",
      effect: "adds",
      needs: `.app:not(:has([data-rewritten])) ${IN_LAB}`,
      async take(lab) {
        await lab.choose("rules");
        if ((await lab.page.locator('[data-rule="commit"][data-open]').count()) === 0) await lab.page.locator('[data-rule="commit"] .rule-head').click();
        await lab.page.getByRole("button", { name: "Why not commit entries of older terms, too?" }).click();
        await lab.command("bet-loses-data").click();
        await expect(lab.page.locator("[data-framed]")).toBeVisible(SEARCH);
      },
    },
    click("show why", "adds", '[data-command="rule-strip"]', "[data-framed]"),
  ],
];

const EVERYWHERE: Step[] = [
  choose("lab", IN_LAB),
  { ...choose("keep-failing", IN_LAB, IN_LAB), effect: "replaces", changesLab: true },
  click("open the menu", "adds", '[data-command="menu"]', '[data-dialog="menu"]'),
  click("open the story", "adds", '.app:not(:has([data-sheet])) [data-command="sheet-feed"]', "[data-sheet]"),
];

const CLOSE: Step = { name: "close the dialog", effect: "removes", take: ({ page }) => page.locator('dialog:modal [data-command="close"]').click() };

function stubClipboard(): void {
  const writeText = async (text: string) => void (document.documentElement.dataset.copied = text);
  Object.defineProperty(navigator, "clipboard", { value: { writeText } });
}

class Walk {
  private stack: View[] = [];
  private at = 0;
  private run?: string;
  private readonly steps: string[] = [];
  private readonly page: Page;

  constructor(private readonly lab: Lab) {
    this.page = lab.page;
  }

  async begin(): Promise<void> {
    await this.page.addInitScript(stubClipboard);
    await this.lab.open({ seed: "2a", speed: "1" });
    await this.lab.leader();
    this.stack = [await this.read()];
    this.run = this.stack[0]!.lab;
  }

  /** Waits until the page has come to rest: it may still be taking a dialog's entry out of the history. */
  private async read(): Promise<View> {
    await this.page.evaluate(async () => {
      for (let turn = 0; turn < 3; turn++) await nextFrame().then(settled);
    });
    return this.page.evaluate(look);
  }

  private async expectView(): Promise<void> {
    const view = this.stack[this.at]!;
    await expect.poll(() => this.read(), { message: this.steps.join(", "), timeout: 8_000 }).toEqual({ ...view, lab: view.lab && this.run });
  }

  private add(view: View): void {
    this.stack = [...this.stack.slice(0, ++this.at), view];
  }

  async take(step: Step): Promise<void> {
    const before = this.stack[this.at]!;
    const entries = () => this.page.evaluate(() => (window as any).navigation.currentEntry.index as number);
    const index = await entries();
    this.steps.push(step.name);
    await step.take(this.lab);
    const view = await this.read();
    if (step.usesMenu) this.stack.length = this.at + 1;
    if (step.changesLab) this.run = view.lab;
    if (step.effect === "removes") this.at--;
    else if (step.effect === "replaces") this.stack[this.at] = view;
    else if (view.covers.includes("sheet") && !before.covers.includes("sheet") && view.covers.length > 1) {
      this.add({ ...before, covers: ["sheet"] });
      this.add(view);
    }
    // The address of the place in sight may add an entry or not, but no step loses one.
    else if (JSON.stringify({ ...view, lab: 0 }) !== JSON.stringify({ ...before, lab: 0 }) || (await entries()) > index) this.add(view);
    await this.expectView();
  }

  /** Returns false if the stack ends here. */
  async travel(by: number): Promise<boolean> {
    if (!this.stack[this.at + by]) return false;
    this.steps.push(by < 0 ? "Back" : "Forward");
    this.at += by;
    await this.page.evaluate((by) => history.go(by), by);
    await this.expectView();
    return true;
  }

  async reload(): Promise<void> {
    this.steps.push("reload");
    await this.page.reload();
    await this.expectView();
    // On a phone, the notice about the restored run covers buttons.
    if (!(await this.hasDialog()) && (await this.lab.command("dismiss").isVisible())) await this.lab.command("dismiss").click();
  }

  async share(): Promise<void> {
    const [view, address] = [this.stack[this.at]!, await this.page.evaluate(() => location.href)];
    this.steps.push("share");
    await this.lab.command("share").click();
    await this.read();
    const copy = this.page.locator('[data-dialog="share"] [data-command="copy-link"]');
    if (await copy.isVisible()) await copy.click();
    await expect(this.page.locator("html")).toHaveAttribute("data-copied");
    const link = await this.page.evaluate(() => document.documentElement.getAttribute("data-copied")!);
    await this.page.evaluate(() => document.documentElement.removeAttribute("data-copied"));
    // The dialog has taken the place of the entries that Forward led to.
    this.stack.length = this.at + 1;
    await this.expectView();
    expect(await this.page.evaluate(() => location.href), `the sender's address after ${this.steps.join(", ")}`).toBe(address);
    const verdict = await this.page.locator("[data-verdict=unsafe]:visible").count();
    await this.lab.command("dismiss").click();

    const friend = await this.page.context().browser()!.newContext({ serviceWorkers: "block" });
    await defineSettled(friend);
    const other = await friend.newPage();
    await other.goto(link);
    const subject = verdict > 0 && view.subject === "lab" ? expect.stringContaining("Your Raft loses") : view.subject;
    await expect.poll(async () => (await other.evaluate(look)).subject, { message: `the link after ${this.steps.join(", ")}` }).toEqual(subject);
    await friend.close();
  }

  async hasDialog(): Promise<boolean> {
    return (await this.page.locator("dialog:modal").count()) > 0;
  }

  /** Returns true if nothing covers the first visible match. */
  canReach(selector: string): Promise<boolean> {
    return this.page.evaluate((selector) => {
      const found = [...document.querySelectorAll(selector)].find((one) => one.checkVisibility({ visibilityProperty: true }));
      const isCovered = found?.closest("[inert]") || (document.querySelector("[data-sheet]:not(:has([data-logs]))") && found?.closest(".frame-caption"));
      return found !== undefined && !isCovered;
    }, selector);
  }
}

const PLAIN = Array.from({ length: WALKS }, (_, number) => ({ number, isTranslated: false }));
const TRANSLATED = [0, 1, 2].map((number) => ({ number, isTranslated: true }));

for (const { number, isTranslated } of [...PLAIN, ...TRANSLATED])
  test(`Back, reload and Share mean what is in sight: walk ${number}${isTranslated ? ", translated" : ""} @chromium`, daily(number < DAILY_WALKS && !isTranslated), async ({ lab, page }) => {
    test.setTimeout(300_000);
    if (isTranslated) await translate(page);
    const random = seeded(number);
    const pick = <T>(all: T[]) => all[Math.floor(random(0, all.length))]!;
    await page.setViewportSize(number % 4 === 1 ? { width: 390, height: 844 } : { width: 1366, height: 650 });
    // Three walks in a row visit all places.
    const own = [0, 1].flatMap((next) => PLACES[(2 * number + next + Math.floor(number / 3) * (1 + next)) % PLACES.length]!);
    const walk = new Walk(lab);
    await walk.begin();
    for (let taken = 0; taken < STEPS; taken++) {
      const chance = random();
      if (chance < 0.2 && (await walk.travel(-1))) continue;
      if (chance < 0.3 && (await walk.travel(1))) continue;
      if (chance >= 0.3 && chance < 0.42) await walk.reload();
      else if (await walk.hasDialog()) await walk.take(CLOSE);
      else if (chance >= 0.42 && chance < 0.5) await walk.share();
      else {
        const possible: Step[] = [];
        // What can be done only here is more likely than leaving.
        for (const step of [...own, ...EVERYWHERE])
          if (!step.needs) possible.push(step);
          else if (await walk.canReach(step.needs)) possible.push(...Array<Step>(own.includes(step) ? 4 : 1).fill(step));
        await walk.take(pick(possible));
      }
    }
  });
