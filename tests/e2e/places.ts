// Every place of the page, and how to open and leave it, for checks that apply to all places.
import { readFileSync } from "node:fs";
import { drop, expect, type Lab } from "./lab.ts";

export interface Place {
  name: string;
  /** The user must see the nodes here, and be able to pause. */
  showsNetwork?: boolean;
  go(lab: Lab): Promise<void>;
  leave(lab: Lab): Promise<void>;
}

/** A dialog that is opened by a command. */
export const dialog = (command: string, name = command): Place => ({
  name: `dialog ${name}`,
  async go(lab) {
    await lab.page.keyboard.press("Escape");
    await lab.choose(command);
    await expect(lab.page.locator("dialog[open]")).toHaveCount(1);
  },
  async leave(lab) {
    await lab.page.keyboard.press("Escape");
    await expect(lab.page.locator("dialog[open]")).toHaveCount(0);
  },
});

const menu: Place = {
  ...dialog("menu"),
  async go(lab) {
    await lab.command("menu").click();
    await expect(lab.menu()).toBeVisible();
  },
};

/** The search, which lists all commands. It is not in its own list. */
const palette: Place = {
  ...dialog("palette"),
  async go(lab) {
    await expect(await lab.item("play")).toBeVisible();
  },
};

const unfoldedSettings = (compact: boolean): Place => ({
  ...panel("settings", compact),
  name: "panel settings, unfolded",
  async go(lab) {
    await lab.panel("settings");
    for (const name of ["conditions", "run", "page"] as const) await lab.unfold(name);
  },
});

const panel = (name: string, compact: boolean): Place => ({
  name: `panel ${name}`,
  go: (lab) => lab.panel(name),
  async leave(lab) {
    if (compact) await lab.command("close-panel").click();
  },
});

/** The legend of the symbols, opened from the stage. */
const legend: Place = {
  name: "the legend",
  async go(lab) {
    await lab.page.keyboard.press("Escape");
    await lab.command("legend").click();
    await expect(lab.page.locator("[data-legend]")).toBeVisible();
  },
  async leave(lab) {
    await lab.command("close-panel").click();
  },
};

export const address = (name: string, hash: string, selector: string): Place => ({
  name,
  async go(lab) {
    await lab.page.evaluate((hash) => void (location.hash = hash), hash);
    await expect(lab.page.locator(selector).first()).toBeVisible();
  },
  async leave() {},
});

/** The opening, at its beginning, with an invitation, and at its end. Only a first visit has it. */
export const opening = (language: string): Place[] => [
  {
    name: "opening",
    showsNetwork: true,
    async go(lab) {
      await lab.page.goto(`./?lang=${language}`);
      await expect(lab.nodes()).toHaveCount(5);
    },
    async leave() {},
  },
  {
    name: "opening, an invitation",
    showsNetwork: true,
    async go(lab) {
      await lab.skipToInvitation();
    },
    async leave() {},
  },
  {
    name: "opening, the ending",
    showsNetwork: true,
    async go(lab) {
      await lab.command("play").click();
      await lab.faster(5);
      await expect(lab.page.locator("[data-ending]")).toBeVisible({ timeout: 60_000 });
      await lab.pause();
    },
    leave: (lab) => lab.leaveOpening(),
  },
];

/** The lab, paused just after the commit of a command. */
export const pausedLab = (query: string): Place => ({
  name: "lab",
  showsNetwork: true,
  async go(lab) {
    await lab.page.goto(`./?seed=2a&speed=1/1000${query}`);
    await expect(lab.nodes().first()).toBeVisible();
    await lab.stepUntil('[data-node][data-role="leader"]');
    await lab.submit("set x 5");
    await lab.page.keyboard.press("Escape");
    await lab.stepUntil('[data-log] [data-index="2"][data-status="known"]');
  },
  async leave() {},
});

const why: Place = {
  name: "why",
  showsNetwork: true,
  async go(lab) {
    // On a phone, the caption of a step opens its parts instead.
    const hasOpener = (await lab.page.locator(".step-opener").count()) > 0;
    await (hasOpener ? lab.choose("ask-why") : lab.command("why-caption").click());
    await expect(lab.page.locator("[data-why-panel]")).toBeVisible();
  },
  leave: (lab) => lab.command("why-back").click(),
};

/** A tab and a button show the name of the selection. Links have the longest names. */
const link: Place = {
  name: "lab, a link selected",
  async go(lab) {
    await lab.link("A-C").press("Shift+Enter");
    await expect(lab.link("A-C")).toHaveAttribute("data-selected", "true");
  },
  async leave(lab) {
    await lab.page.keyboard.press("Escape");
    await lab.page.keyboard.press("Escape");
  },
};

const node: Place = {
  name: "lab, the menu of a node",
  go: (lab) => lab.openMenu("B"),
  // Selects B, for the places that follow.
  leave: (lab) => lab.page.keyboard.press("2"),
};

/** Every place, ordered so that each can be opened from the previous one. */
export function places({ compact, query = "" }: { compact: boolean; query?: string }): Place[] {
  return [
    pausedLab(query),
    why,
    ...["feed", "rules", "invariants", "spacetime", "figures", "settings"].map((name) => panel(name, compact)),
    unfoldedSettings(compact),
    legend,
    link,
    node,
    panel("inspector", compact),
    menu,
    palette,
    ...["share", "find", "keys", "recent-runs", "partition", "change-members"].map((name) => dialog(name)),
    dialog("tour"),
    dialog("glossary"),
    dialog("challenges"),
    dialog("gallery"),
    address("given logs", "logs/1,2,4/1,2/1,2/1/1,3", "[data-logs]"),
    address("history of logs", "logs/1,2,4/1,2/1,2/1/1,3&history", "[data-occurs]"),
    address("challenge", "challenge/swap-all", ".task"),
    address("practice", "practice/2a", ".practice"),
    address("chapter", "tour/leader", ".course[data-tour]"),
  ];
}

/** A dialog that `open` leads to. */
const opened = (name: string, selector: string, open: Place["go"]): Place => ({
  ...dialog(name),
  async go(lab) {
    await open(lab);
    await expect(lab.page.locator(selector).first()).toBeVisible({ timeout: 120_000 });
  },
});

const dropped = (name: string, file: string, content: string): Place => opened(name, "dialog[open]", (lab) => drop(lab, [{ name: file, content }]));

/** The places that take too long for the checks in places.spec.ts, or have tests of their own. They follow a chapter. */
export const FURTHER_PLACES: Place[] = [
  opened("end of the tour", '[data-dialog="recap"]', async (lab) => {
    await address("", "tour/figure-8/lab", '.course[data-stop="lab"][data-progress="done"]').go(lab);
    await lab.command("course-continue").click();
  }),
  address("card", "gallery/figure-8", '.course[data-tour="figure-8"]:not([data-stop="safe"])'),
  address("end of a card", "gallery/late-vote/rule-on", ".course-why"),
  pausedLab(""),
  opened("link, without a clipboard", '[data-dialog="link"]', async (lab) => {
    await lab.page.evaluate(() => void Object.defineProperty(navigator, "clipboard", { value: undefined }));
    await lab.share("copy-link");
  }),
  opened("scenes", '[data-dialog="scenes"]', async (lab) => {
    await lab.command("scenes").click();
  }),
  dialog("branches"),
  dialog("summary"),
  dropped("trace", "late-vote.trace", readFileSync(new URL("late-vote.trace", import.meta.url), "utf8")),
  dropped("errors in a lesson", "lesson.txt", "chapter: mine\ntitle: Mine\n\nstop: first\nwait: nothing\n"),
  opened("verdict", "[data-framed]", async (lab) => {
    await address("", "rules/commit", '[data-rule="commit"]').go(lab);
    await lab.page.getByRole("button", { name: "Why not commit entries of older terms, too?" }).click();
    await lab.command("bet-loses-data").click();
  }),
];
