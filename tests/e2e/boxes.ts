// Positions of elements on the page, and which of them overlap.
import type { Lab } from "./lab.ts";

interface Box {
  name: string;
  left: number;
  top: number;
  right: number;
  bottom: number;
}

/** Elements that must not overlap: text on the stage, node discs and controls. */
export async function boxes(lab: Lab): Promise<{ words: Box[]; discs: Box[]; controls: Box[]; tooWide: boolean }> {
  return lab.page.evaluate(() => {
    const box = (element: Element, name: string) => {
      const { left, top, right, bottom } = element.getBoundingClientRect();
      return { name, left, top, right, bottom };
    };
    // Measure the shape without its outline. Firefox includes the outline in `getBoundingClientRect`.
    const filled = (element: Element, name: string) => {
      const drawn = element as SVGGraphicsElement;
      const { x, y, width, height } = drawn.getBBox();
      const seen = (x: number, y: number) => new DOMPoint(x, y).matrixTransform(drawn.getScreenCTM() ?? undefined);
      // The two lines of a cell are set close, so measure their letters, which are less high than their line.
      const air = element.matches(".entry text") ? (height - Number.parseFloat(getComputedStyle(element).fontSize)) / 2 : 0;
      const [start, end] = [seen(x, y + air), seen(x + width, y + height - air)];
      return { name, left: start.x, top: start.y, right: end.x, bottom: end.y };
    };
    // Chromium's `checkVisibility` calls SVG text visible even if its group is not displayed.
    const shown = (element: Element) => element.getClientRects().length > 0 && element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
    const stage = document.querySelector("[data-node]")?.closest(".stage-svg");
    const words = [...(stage?.querySelectorAll("text") ?? [])]
      // A message is opaque and travels over whatever lies on its link, so its place depends on the moment.
      .filter((text) => shown(text) && text.textContent?.trim() && !text.closest("[data-decoration], .message, .tip"))
      .map((text) => filled(text, `"${text.textContent?.trim()}" of ${text.closest<SVGElement>("[data-node]")?.dataset.node ?? text.closest<SVGElement>("[data-chip]")?.dataset.chip ?? "the stage"}`));
    const discs = [...document.querySelectorAll("[data-node]")].map((node) => {
      const disc = node.querySelector("[data-disc]") ?? node.querySelector("circle") ?? node;
      return filled(disc, `node ${node.getAttribute("data-node")}`);
    });
    const controls = [...document.querySelectorAll("button[data-command], [data-form] input, [data-form] select, [data-form] button, [data-timeline]")]
      .filter(shown)
      // Controls that are scrolled out of view cannot overlap anything.
      .filter((control) => {
        const { top, bottom } = control.getBoundingClientRect();
        const scrolls = control.closest(".scroll")?.getBoundingClientRect();
        return !scrolls || (top >= scrolls.top && bottom <= scrolls.bottom);
      })
      .map((control) => box(control, control.getAttribute("data-command") ?? control.getAttribute("data-field") ?? control.tagName));
    return { words, discs, controls, tooWide: document.documentElement.scrollWidth > innerWidth };
  });
}

/** Boxes may overlap by this many pixels. */
export const SLACK = 1;

function overlap(a: Box, b: Box): boolean {
  return a.left + SLACK < b.right && b.left + SLACK < a.right && a.top + SLACK < b.bottom && b.top + SLACK < a.bottom;
}

export function collisions(these: Box[], those: Box[]): string[] {
  const found: string[] = [];
  for (const [at, one] of these.entries()) {
    for (const other of these === those ? those.slice(at + 1) : those) {
      if (overlap(one, other)) found.push(`${one.name} lies on ${other.name}`);
    }
  }
  return found;
}

/** Text that overlaps another node's disc. A node's own name is inside its disc. */
export function foreign(words: Box[], discs: Box[]): string[] {
  return words.flatMap((word) => discs.filter((disc) => overlap(word, disc) && !word.name.endsWith(disc.name.slice(-1))).map((disc) => `${word.name} lies on ${disc.name}`));
}
