// A notice covers no text and no control that a person needs while it is shown.
import { compare } from "./cards.ts";
import { boxes, collisions } from "./boxes.ts";
import { daily, drop, expect, type Lab, long, test } from "./lab.ts";
import { settle } from "./waits.ts";

/** What a notice must not cover: nodes, captions, tasks and hints, buttons, and the controls of an open dialog. */
const FREE = [
  ".caption-says", ".caption-why", ".course-caption", ".course-task", ".course-task .quiet", ".course-hint", ".course-news", ".task-steps li", ".course-judged", ".frame-bar button",
  ".difference p", ".difference dt", ".difference dd", ".difference button", "[data-disc]",
  ".sheet header button", '[data-compact="false"] .top nav a',
  ".dialog-body :is(button, input, select, label)",
].join(", ");

/** Reports what the notice covers, and whether something covers the notice. */
async function covered(lab: Lab): Promise<string[]> {
  const notice = lab.page.locator("[data-notice]");
  await expect(notice).toBeVisible();
  return lab.page.evaluate((free) => {
    const notice = document.querySelector("[data-notice]")!;
    const box = notice.getBoundingClientRect();
    const found: string[] = [];
    const header = document.querySelector('[data-compact="true"] .top');
    if (header && innerHeight >= 620 && box.top < header.getBoundingClientRect().bottom) found.push("the header");
    // An open dialog covers the rest of the page anyway.
    const dialog = document.querySelector("dialog[open]");
    for (const one of (dialog ?? document).querySelectorAll(free)) {
      if (notice.contains(one)) continue;
      if (!one.checkVisibility({ opacityProperty: true })) continue;
      // Elements with `visibility: hidden` count too: hiding them while a notice is shown is no better than covering them.
      const range = document.createRange();
      range.selectNodeContents(one);
      const textBox = one.matches("p, dt, dd, label, div") ? range.getBoundingClientRect() : one.getBoundingClientRect();
      // Content that is scrolled out of a dialog's view cannot be covered.
      const room = one.closest(".dialog-body")?.getBoundingClientRect();
      const bottom = Math.min(textBox.bottom, room?.bottom ?? textBox.bottom);
      const wide = Math.min(textBox.right, box.right) - Math.max(textBox.left, box.left);
      const high = Math.min(bottom, box.bottom) - Math.max(textBox.top, box.top);
      if (wide > 1 && high > 1) found.push(`${one.getAttribute("class") ?? ""} “${(one.textContent ?? "").trim().slice(0, 24)}”`);
    }
    if (box.left < 0 || box.right > innerWidth || box.top < 0 || box.bottom > innerHeight) found.push("it leaves the window");
    const met = document.elementFromPoint(box.left + 20, box.top + box.height / 2);
    if (!met || !notice.contains(met)) found.push("something lies on it");
    return found;
  }, FREE);
}

const nonsense = (lab: Lab) => drop(lab, [{ name: "a.json", content: "nonsense" }]);

for (const [width, height] of [[1280, 720], [390, 844], [320, 568]] as const)
  for (const language of ["en", "de"])
    test(`a notice covers no text or control that people need: ${width}x${height}, ${language} @chromium`, daily(width === 1280 && language === "en"), async ({ lab, page }) => {
      test.setTimeout(120_000);
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ reducedMotion: "reduce" });
      const found: Record<string, string[]> = {};
      const look = async (place: string) => {
        // The page scrolls in a small window, and the notice is at its top.
        await page.evaluate(() => void scrollTo(0, 0));
        await settle(page);
        const { discs } = await boxes(lab);
        const faults = [...(await covered(lab)), ...collisions(discs, discs)];
        await page.screenshot({ path: `results/screens/notice-${place}-${width}-${language}.png` });
        if (faults.length > 0) found[place] = faults;
      };
      await page.goto(`./?seed=2a&speed=10&lang=${language}`);
      await lab.leader();
      await lab.pauseAfter(4_000);
      await nonsense(lab);
      await look("lab");
      await lab.choose("settings");
      // The longest notice: it also mentions the timeouts.
      await page.locator('[data-command="preset-wan"]').click();
      await expect(page.locator("[data-notice]")).toContainText("Timeouts");
      await look("settings");
      await page.keyboard.press("Escape");
      // A notice with buttons.
      await lab.timeline().scrollIntoViewIfNeeded();
      const time = (await lab.timeline().boundingBox())!;
      await page.mouse.click(time.x + time.width * 0.3, time.y + time.height / 2);
      await lab.nodeCommand("B", "stop");
      await expect(page.locator("[data-notice] .notice-buttons")).toBeVisible();
      await look("branch");
      await page.locator('[data-notice] [data-command="compare"]').click();
      await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(5);
      await nonsense(lab);
      await look("compare");
      for (const [place, hash, there] of [
        ["tour", "tour/leader/waiting", ".course"],
        ["challenge", "challenge/figure-8", ".course"],
        ["card", "gallery/figure-8", ".course"],
      ] as const) {
        await page.goto(`./?lang=${language}#${hash}`);
        await page.reload();
        await expect(page.locator(there)).toBeVisible();
        if (place === "challenge") await lab.command("course-hint").click();
        await nonsense(lab);
        await look(place);
      }
      await compare(lab);
      await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(3);
      await nonsense(lab);
      await look("beside");
      // The line about the disabled rule ends above the names of the two runs.
      if (width === 1280) {
        const [line, head] = [(await page.locator(".rule-off").boundingBox())!, (await page.locator(".pane-head").first().boundingBox())!];
        expect(line.y + line.height).toBeLessThanOrEqual(head.y + 1);
      }
      expect(found).toEqual({});
    });

test("a notice is inside the window of a small phone although eleven nodes make the page taller", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 320, height: 568 });
  await page.goto("./?seed=2a&nodes=11&speed=10");
  await lab.leader();
  await lab.pauseAfter(4_000);
  await lab.choose("settings");
  await page.locator('[data-command="preset-wan"]').click();
  await lab.command("close-panel").click();
  await page.evaluate(() => void scrollTo(0, 0));
  await expect.poll(async () => (await page.locator(".app").boundingBox())!.height).toBeGreaterThan(568);
  await settle(page);
  expect(await covered(lab)).toEqual([]);
});
