// Opens every stop of the tour by its link, checks it with axe, and takes screenshots in both themes for review.
// This takes minutes, and other tests cover part of it, so it runs only with `--all`.
import { loadAfresh, expect, findingsInBothThemes, test } from "./lab.ts";
import { CHAPTERS } from "./chapters.ts";

const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

for (const [size, viewport] of Object.entries(SIZES)) {
  for (const [at, { chapter, stops }] of CHAPTERS.entries()) {
    test(`axe finds no faults at any stop of chapter ${at + 1}: ${size} @long`, async ({ lab, page }) => {
      test.setTimeout(400_000);
      await page.setViewportSize(viewport);
      await page.emulateMedia({ reducedMotion: "reduce" });
      const found: Record<string, string[]> = {};
      for (const stop of stops) {
        await loadAfresh(page, `./#tour/${stop}`);
        const course = page.locator(".course");
        await expect(course).toHaveAttribute("data-tour", chapter);
        // If the stop asks a question, choose any answer: the stop continues either way. Then wait for its event, or until it waits for
        // the reader to do an exercise.
        const guess = course.locator("[data-answer]").first();
        if ((await guess.count()) > 0) await guess.click();
        await expect(course).toHaveAttribute("data-progress", /done|tries/, { timeout: 90_000 });
        const name = `stop-${String(at + 1).padStart(2, "0")}-${stops.indexOf(stop) + 1}-${size}`;
        const faults = await findingsInBothThemes(lab, (theme) => `${name}-${theme}`);
        if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.push("scrolls sideways");
        if (faults.length > 0) found[stop] = faults;
      }
      expect(found).toEqual({});
    });
  }
}
