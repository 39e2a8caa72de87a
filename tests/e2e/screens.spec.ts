// Takes screenshots of the main states and checks them for overlaps and with axe. places.spec.ts covers dialogs and other places.
//
// The screenshots are in results/screens, which git ignores.
import { readFile } from "node:fs/promises";
import { boxes, collisions, foreign, SLACK } from "./boxes.ts";
import { drop, expect, findingsInBothThemes, type Lab, long, longVariant, test } from "./lab.ts";

const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

async function look(lab: Lab, name: (theme: string) => string, nodes: number): Promise<void> {
  // For axe, other numbers of nodes add nothing new.
  if (nodes === 5) expect.soft(await findingsInBothThemes(lab, name), `${name("light")}: axe`).toEqual([]);
  else await lab.page.screenshot({ path: `results/screens/${name("light")}.png` });
  // Positions are the same in both themes.
  const { words, discs, controls, tooWide } = await boxes(lab);
  // Without any elements, the checks below would always pass. Each node has at least a name.
  expect(discs.length).toBe(nodes);
  expect(words.length).toBeGreaterThanOrEqual(nodes);
  expect(controls.length).toBeGreaterThan(5);
  const { width, height } = lab.page.viewportSize() ?? { width: 0, height: 0 };
  const outside = words.filter((box) => box.left < -SLACK || box.top < -SLACK || box.right > width + SLACK || box.bottom > height + SLACK);
  expect.soft(collisions(words, words), `${name("light")}: texts overlap`).toEqual([]);
  expect.soft(foreign(words, discs), `${name("light")}: texts overlap other nodes`).toEqual([]);
  expect.soft(collisions(discs, discs), `${name("light")}: nodes overlap`).toEqual([]);
  // The send button is inside the command field, whose text ends before it.
  const onControls = collisions(controls, controls).filter((one) => one !== "command lies on submit");
  expect.soft(onControls, `${name("light")}: controls overlap`).toEqual([]);
  expect.soft(outside.map((box) => box.name), `${name("light")}: texts outside the window`).toEqual([]);
  expect.soft(tooWide, `${name("light")}: scrolls sideways`).toBe(false);
}

for (const nodes of [3, 5, 7, 9, 11]) {
  for (const [size, viewport] of Object.entries(SIZES)) {
    test(`nothing overlaps: ${nodes} nodes, ${size}`, longVariant(nodes === 5 && size === "phone"), async ({ lab, page }) => {
      await page.setViewportSize(viewport);
      const name = (state: string) => (theme: string) => `${nodes}-${size}-${theme}-${state}`;
      await lab.open({ nodes, speed: "1" });
      await lab.leader();
      await lab.pauseAfter(400);
      await look(lab, name("leader"), nodes);
      if (nodes !== 5) return;
      await lab.openMenu("B");
      await look(lab, name("selected"), nodes);
      await lab.command("stop").click();
      await lab.clickLink("A-C");
      await page.keyboard.press("Escape");
      await look(lab, name("broken"), nodes);
      await lab.timeline().focus();
      await lab.timeline().press("Home");
      await look(lab, name("start"), nodes);
    });
  }
}

for (const [size, viewport] of Object.entries(SIZES)) {
  test(`nothing overlaps when invariants, a bad file and a broken run are shown: ${size}`, long, async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    const name = (state: string) => (theme: string) => `instrument-${size}-${theme}-${state}`;
    await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
    await lab.open({ speed: "1" });
    await lab.leader();
    await lab.pauseAfter(400);
    await page.locator("body").press("l");
    await look(lab, name("invariants-hold"), 5);
    await drop(lab, [{ name: "a.json", content: "nonsense" }]);
    await look(lab, name("bad-file"), 5);
    await drop(lab, [{ name: "a.json", content: await readFile(new URL("broken.json", import.meta.url), "utf8") }]);
    if (size === "phone") {
      // The sheet closes, so that the opened run is in sight.
      await expect(page.locator("[data-invariant]")).toHaveCount(0);
      await page.locator("body").press("l");
    }
    await expect(page.locator('[data-invariant][data-state="broken"]')).toBeVisible();
    // Wait until everything has faded in.
    await page.waitForFunction(() => document.getAnimations().every(({ playState }) => playState !== "running"), null, { polling: 20 });
    await look(lab, name("invariant-broken"), 5);
    await page.keyboard.press("Escape");
    await look(lab, name("broken"), 5);
    await lab.share("copy-link");
    await expect(page.locator('[data-field="link"]')).toBeVisible();
    expect.soft(await findingsInBothThemes(lab, name("link")), "axe: dialog with a link").toEqual([]);
    await page.keyboard.press("Escape");
    await expect(page.locator('[data-field="link"]')).toHaveCount(0);
    await page.locator("body").press("/");
    await lab.command("find-begin").click();
    await expect(page.locator('[data-find="found"]')).toBeVisible({ timeout: 50_000 });
    expect.soft(await findingsInBothThemes(lab, name("found")), "axe: dialog with a found run").toEqual([]);
  });
}

test("screenshots can be taken of an election and of a command in flight", long, async ({ lab, page }) => {
  const moment = async (name: string) => {
    // Let the messages move away from the nodes.
    await lab.playFor(10);
    await page.screenshot({ path: `results/screens/5-desk-light-${name}.png` });
  };
  await lab.open({ speed: "1/50" });
  await lab.pause();
  await lab.stepUntil('[data-node][data-role="candidate"]');
  await moment("election");
  await lab.stepUntil('[data-node][data-role="leader"]');
  await lab.submit("set x 5", await lab.leader());
  await page.keyboard.press("Escape");
  await lab.stepUntil(".message.append[data-message]");
  await moment("command");
});
