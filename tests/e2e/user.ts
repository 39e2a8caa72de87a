// A user who operates the page's controls with only the mouse, or with only the keyboard.
import { readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";
import { arrowToOption, dragSlider, expect, MENU, tripleClick, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const rows = (file: string, start: RegExp) => readFileSync(new URL(`../../crates/${file}`, import.meta.url), "utf8").split(start).slice(1);

/** The page's commands by name, from the tables of commands and of presets. */
export const COMMANDS = new Map<string, { key?: string; label: string }>([
  ...rows("raft-lab/src/command/table.rs", /^\s*entry\(/m).map((entry) => {
    const [, name, key, label] = /"([^"]+)", &\[(?:"([^"]+)")?[^]*?Text::\w+\(\s*"([^"]+)"/.exec(entry)!;
    return [name!, { key: key?.replace("Ctrl", "Control"), label: label! }] as const;
  }),
  ...rows("raft-narration/src/conditions/presets/table.rs", /^\s*command: /m).map((preset) => {
    const [, name, label] = /"([^"]+)"[^]*?label: Text::\w+\(\s*"([^"]+)"/.exec(preset)!;
    return [name!, { label: label! }] as const;
  }),
]);

/** Controls without `data-command` or `data-field`. */
const SELECTORS: Record<string, string> = {
  "stage:node": "[data-node]",
  "node-menu": "[data-node-menu]",
  "stage:link": "[data-link]",
  "stage:message": ".message[role=button]",
  "stage:client": "[data-client]",
  "stage:election": "[data-election]",
  "radio:way": "[name=way]",
  "radio:variant": "[name=variant]",
  "radio:theme": "[name=theme]",
  "radio:language": "[name=language]",
  "radio:member": "[name^=member-]",
  timeline: "[data-timeline]",
  diagram: "[data-spacetime]",
  "skip-link": "a.skip",
  place: "[data-place]",
  door: "[data-door]",
  "menu-item": "[role=menuitem]",
  "palette-hit": ".palette-hit",
  fold: "[data-more] > summary",
  "rule-switches": ".rule-switches > summary",
  side: "button[data-side]",
  "story-line": ".story-go",
  "event-time": ".feed-time",
  "log-entry": "[data-log] [data-index]",
  "why-step": ".why-step",
  lane: "[data-lane]",
  "table-node": ".cluster-table th button",
  "table-action": "[data-act]",
  chapter: "[data-chapter]",
  answer: "[data-answer]",
  word: "dfn",
  "word-chapter": "[data-word] button",
  challenge: "[data-begin]",
  card: ".run-card[data-card]",
};

/** `field:note` is `[data-field="note"]`. A name without a prefix is a `data-command`, unless it is listed above. */
export const selectorOf = (name: string) =>
  SELECTORS[name] ?? (name.startsWith("field:") ? `[data-field="${name.slice("field:".length)}"]` : `[data-command="${name}"]`);

const CONTROLS = "button, a[href], input, select, textarea, summary, [role=button], [role=slider], [role=option], [data-index], [data-spacetime]";

export abstract class User {
  /** The names of the controls that this user has operated. */
  readonly used = new Set<string>();
  readonly page: Page;

  /** The test fails as soon as the page has a control that is not among `known`. */
  constructor(readonly lab: Lab, private readonly known: string[]) {
    this.page = lab.page;
  }

  /** Presses a control, or runs a command. `which` is appended to the selector, to choose among controls of one name. */
  async press(name: string, which = ""): Promise<void> {
    const { control, exists, inDialog } = await this.find(name, which);
    if (COMMANDS.has(name) && !which) await this.command(name, exists ? control : undefined, inDialog);
    else await this.activate(control, name);
  }

  /** Moves a slider to about this value, and returns the value that both its thumb and its text then show. */
  async slide(name: string, value: number): Promise<number> {
    const { control } = await this.find(name);
    await this.move(control, value);
    const [shown, text, max] = await control.evaluate(async (input: HTMLInputElement) => {
      await settled();
      return [input.valueAsNumber, input.closest("label")!.textContent!, Number(input.max)] as const;
    });
    expect(Math.abs(shown - value), `distance of ${name} from ${value}`).toBeLessThanOrEqual(max / 50);
    expect(text).toMatch(new RegExp(`\\D${shown}\\D*$`));
    return shown;
  }

  /** Replaces the text of a field, and stays in the field. */
  async write(name: string, text: string, which = ""): Promise<void> {
    await this.replace((await this.find(name, which)).control, text);
  }

  async choose(name: string, value: string): Promise<void> {
    const { control } = await this.find(name);
    await this.pick(control, value);
    await expect(control).toHaveValue(value);
  }

  /** Opens the menu of a node: with the button that appears beside it, or with Shift+Enter. */
  async openMenu(node: string): Promise<void> {
    const mouse = async (control: Locator) => {
      await control.locator("[data-disc]").hover();
      await this.page.locator(`[data-node-menu="${node}"]`).click();
    };
    await this.operate("stage:node", { mouse, keys: () => this.page.keyboard.press("Shift+Enter") }, `[data-node="${node}"]`);
    await expect(this.lab.actions()).toBeFocused();
    this.used.add("node-menu");
  }

  /** For controls that mouse and keyboard operate in unlike ways. The keyboard's way starts with the focus on the control. */
  abstract operate(name: string, ways: { mouse(control: Locator): Promise<unknown>; keys(): Promise<unknown> }, which?: string): Promise<void>;

  protected abstract command(name: string, button: Locator | undefined, inDialog: boolean): Promise<void>;
  protected abstract activate(control: Locator, name: string): Promise<void>;
  protected abstract move(slider: Locator, value: number): Promise<void>;
  protected abstract replace(field: Locator, text: string): Promise<void>;
  protected abstract pick(select: Locator, value: string): Promise<void>;

  protected async find(name: string, which = ""): Promise<{ control: Locator; exists: boolean; inDialog: boolean }> {
    this.used.add(name);
    const selector = selectorOf(name) + which;
    const { unknown, exists, inDialog, fold } = await this.page.evaluate(
      async ({ controls, known, selector }) => {
        await settled();
        const dialog = document.querySelector("dialog:modal");
        const unknown = [...document.querySelectorAll(controls)].filter((control) => !control.matches(known));
        const exists = [...(dialog ?? document).querySelectorAll(selector)].some((control) => control.checkVisibility());
        const fold = (dialog ?? document).querySelector<HTMLElement>(`[data-more]:not([open]):has(${selector})`)?.dataset.more;
        return { fold, unknown: unknown.map((control) => control.outerHTML.slice(0, 200)), exists, inDialog: dialog !== null };
      },
      { controls: `#app :is(${CONTROLS})`, known: this.known.map(selectorOf).join(), selector },
    );
    expect(unknown, "controls that no test operates: add them to controls.spec.ts").toEqual([]);
    if (!exists && fold) {
      await this.press("fold", `:is([data-more="${fold}"] > *)`);
      return this.find(name, which);
    }
    // A straight link has no area, so Playwright does not count it as visible.
    const visible = name === "stage:link" ? "" : ":visible";
    return { control: this.page.locator(`${inDialog ? "dialog:modal " : ""}${selector}${visible}`).first(), exists, inDialog };
  }
}

export class MouseUser extends User {
  async operate(name: string, ways: Parameters<User["operate"]>[1], which = ""): Promise<void> {
    await ways.mouse((await this.find(name, which)).control);
  }

  protected async command(name: string, button: Locator | undefined): Promise<void> {
    if (button) return this.activate(button, name);
    const isInMenu = MENU.includes(name);
    await this.press(isInMenu ? "menu" : "palette");
    await this.press(isInMenu ? "menu-item" : "palette-hit", `[data-item="${name}"]`);
  }

  protected async activate(control: Locator, name: string): Promise<void> {
    if (name === "stage:link") return this.lab.clickLink((await control.getAttribute("data-link"))!);
    // Quicker than `click()`, which waits several frames for the control to stand still. That is needed only if the control is covered.
    const point = await control.evaluate((element) => {
      const target = element.closest("label") ?? element.querySelector("[data-disc], .message-hit, .lane-name") ?? element;
      target.scrollIntoView({ block: "nearest", inline: "nearest", behavior: "instant" });
      const { left, top, width, height } = target.getBoundingClientRect();
      const [x, y] = [left + width / 2, top + height / 2];
      const hit = document.elementFromPoint(x, y);
      const isFree = element.matches(".message") || element.contains(hit) || target.contains(hit);
      const moves = document.getAnimations().some(({ playState, effect }) => playState === "running" && (effect as KeyframeEffect).target?.contains(element));
      return isFree && !moves && !element.matches(":disabled") ? { x, y } : undefined;
    });
    await (point ? this.page.mouse.click(point.x, point.y) : control.click());
  }

  protected move = (slider: Locator, value: number) => dragSlider(slider, value);

  protected async replace(field: Locator, text: string): Promise<void> {
    await tripleClick(field);
    // As if pasted: the page gets no key events.
    await this.page.keyboard.insertText(text);
  }

  /** The open list is a window of the browser, which Playwright's mouse cannot reach. */
  protected async pick(select: Locator, value: string): Promise<void> {
    await select.click();
    await arrowToOption(select, value);
    await this.page.keyboard.press("Enter");
  }
}

export class KeyboardUser extends User {
  async operate(name: string, ways: Parameters<User["operate"]>[1], which = ""): Promise<void> {
    await this.reach((await this.find(name, which)).control, name);
    await ways.keys();
  }

  protected async command(name: string, button: Locator | undefined, inDialog: boolean): Promise<void> {
    const { key, label } = COMMANDS.get(name)!;
    if (key && !inDialog) return shortcut(this.page, key);
    if (button) return this.activate(button, name);
    await this.press("palette");
    await this.write("field:palette", label);
    await settle(this.page);
    const hit = this.page.locator(`.palette-hit[data-item="${name}"]`);
    for (let left = Number((await hit.getAttribute("id"))!.replace("hit-", "")); left > 0; left--) {
      await this.page.keyboard.press("ArrowDown");
      await settle(this.page);
    }
    await this.page.keyboard.press("Enter");
    await expect(hit).toHaveCount(0);
  }

  protected async activate(control: Locator, name: string): Promise<void> {
    const type = await this.reach(control, name);
    // The arrow key that reaches a radio button also chooses it.
    if (type !== "radio") await this.page.keyboard.press(type === "checkbox" ? "Space" : "Enter");
  }

  protected async move(slider: Locator, value: number): Promise<void> {
    await this.reach(slider);
    for (let presses = 0; presses < 30; presses++) {
      const [now, min, max] = await slider.evaluate(({ value, min, max }: HTMLInputElement) => [value, min, max].map(Number) as [number, number, number]);
      if (Math.abs(value - now) <= Math.floor(max / 200) * 4) return;
      const far = Math.abs(value - now) > (max - min) / 20 + 1;
      const [down, up] = far ? ["PageDown", "PageUp"] : ["ArrowLeft", "ArrowRight"];
      await this.page.keyboard.press(value === max ? "End" : value === min ? "Home" : value > now ? up : down);
    }
  }

  protected async replace(field: Locator, text: string): Promise<void> {
    await this.reach(field);
    await this.page.keyboard.press("ControlOrMeta+a");
    await this.page.keyboard.type(text);
  }

  protected async pick(select: Locator, value: string): Promise<void> {
    await this.reach(select);
    await arrowToOption(select, value);
  }

  /** Moves the focus to a control: with Tab, and with an arrow key inside a group that is one tab stop. Returns the control's `type`. */
  private async reach(control: Locator, name?: string): Promise<string | null> {
    const handle = (await control.elementHandle())!;
    let tab: string | undefined;
    for (let presses = 0; presses < 200; presses++) {
      const { next, type, turns } = await handle.evaluate((target: HTMLInputElement, group) => {
        const [focused, type] = [document.activeElement!, target.getAttribute("type")];
        // A radio button can replace the page when it is chosen.
        if (focused === target || (type === "radio" && target.checked)) return { type };
        const roves = type === "radio" ? focused.matches(`[name="${target.name}"]`) : target.tabIndex < 0 && group && focused.matches(group);
        if (roves) return { next: "ArrowDown", type };
        const precedes = focused !== document.body && focused.compareDocumentPosition(target) & Node.DOCUMENT_POSITION_PRECEDING;
        // The buttons of a node's menu are reached only from the node.
        return { next: precedes ? "Shift+Tab" : "Tab", type, turns: focused.matches("[data-node]") };
      }, name && selectorOf(name));
      if (!next) return type;
      if (turns) tab = undefined;
      // Otherwise the direction stays the same, because the order of tab stops is not always that of the document.
      await this.page.keyboard.press(next === "ArrowDown" ? next : (tab ??= next));
    }
    throw new Error(`the keyboard does not reach ${control}`);
  }
}

/** Presses a shortcut of the page. First takes the focus from a control that would use the key itself. */
export async function shortcut(page: Page, key: string): Promise<void> {
  await page.evaluate(async (key) => {
    await settled();
    const focused = document.activeElement as HTMLElement;
    if (key.length > 1 || key === " " || focused.matches("input, select, [data-spacetime]")) focused.blur();
  }, key);
  await page.keyboard.press(key);
}
