// Touch targets: every control is large enough for a finger and reachable in small windows. Each window size loads the page once.
import { type Page } from "@playwright/test";
import { daily, expect, type Lab, test } from "./lab.ts";
import { places } from "./places.ts";

/** Minimum size of a touch target, in CSS pixels (WCAG 2.5.5). */
const FINGER = 44;

/** Visible controls that are smaller than a finger, and elements that overflow sideways. */
async function faults(page: Page): Promise<{ small: string[]; wide: string[]; count: number }> {
  return page.evaluate((finger) => {
    const top = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body;
    const controls = [...top.querySelectorAll<HTMLElement>("button, select, summary, [role=slider], a[href], input")].filter(
      (one) => one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !one.closest("[hidden], .skip, .stage-host"),
    );
    const name = (one: HTMLElement) =>
      one.dataset.command ?? one.dataset.field ?? one.dataset.item ?? `${one.tagName.toLowerCase()}.${one.className} ${one.textContent?.trim().slice(0, 24) ?? ""}`;
    const small: string[] = [];
    for (const one of controls) {
      // A checkbox can also be tapped on its label, so the larger size counts.
      const met = [one, ...(one instanceof HTMLInputElement ? (one.labels ?? []) : [])].map((part) => part.getBoundingClientRect());
      const width = Math.max(...met.map((box) => box.width));
      const height = Math.max(...met.map((box) => box.height));
      if (width < finger - 0.5 || height < finger - 0.5) small.push(`${name(one)} ${Math.round(width)}x${Math.round(height)}`);
    }
    for (const field of top.querySelectorAll<HTMLElement>("input.field, select, textarea"))
      if (field.checkVisibility() && Number.parseFloat(getComputedStyle(field).fontSize) < 16) small.push(`${name(field)}: an iPhone would zoom in`);
    const clipped = (one: Element) => {
      for (let at = one.parentElement; at; at = at.parentElement) if (/auto|scroll/.test(getComputedStyle(at).overflowX)) return at !== document.documentElement && at !== document.body && at.getBoundingClientRect().right <= innerWidth + 1;
      return false;
    };
    const wide = controls
      .filter((one) => (one.getBoundingClientRect().right > innerWidth + 1 || one.getBoundingClientRect().left < -1) && !clipped(one))
      .map(name);
    if (document.documentElement.scrollWidth > innerWidth) wide.push("the page");
    return { small: [...new Set(small)], wide: [...new Set(wide)], count: controls.length };
  }, FINGER);
}

for (const [width, height] of [
  [390, 844],
  [320, 568],
  // A 1280x720 desktop window at 400 % zoom.
  [320, 180],
] as const) {
  test.describe(`${width}x${height}`, () => {
    test.use({ viewport: { width, height }, hasTouch: true, isMobile: true });
    test(`every control is finger-sized and nothing overflows sideways: ${width}x${height} @chromium`, daily(width === 390), async ({ lab, page }) => {
      test.setTimeout(90_000);
      const seen = await walk(lab, faults);
      expect(seen).toEqual({});
    });
  });
}

/** The faults of each place. */
async function walk(lab: Lab, look: typeof faults): Promise<Record<string, string[]>> {
  const found: Record<string, string[]> = {};
  for (const place of places({ compact: true })) {
    await place.go(lab);
    const { small, wide, count } = await look(lab.page);
    expect(count, `${place.name} has controls`).toBeGreaterThan(0);
    const all = [...small, ...wide.map((name) => `sticks out: ${name}`)];
    if (all.length > 0) found[place.name] = all;
    await place.leave(lab);
  }
  return found;
}
