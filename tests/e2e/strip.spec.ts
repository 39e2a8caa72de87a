// The strip, as whole visits: for the verdict about an edit, and as the summary of a run.
import type { Page } from "@playwright/test";
import { download } from "./download.ts";
import { expect, findingsInBothThemes, type Lab, long, longVariant, test } from "./lab.ts";

const SEARCH = { timeout: 90_000 };
const strip = (page: Page) => page.locator('[data-dialog="strip"]');
const panels = (page: Page) => page.locator("[data-strip-panel]");

async function openFigure8(lab: Lab): Promise<void> {
  await lab.page.goto("./?seed=2a#rules/commit");
  await lab.page.getByRole("button", { name: "Why not commit entries of older terms, too?" }).click();
  await lab.command("bet-loses-data").click();
  await expect(strip(lab.page)).toContainText(/Your Raft loses a confirmed write: x=1\.You win your bet/, SEARCH);
}

for (const viewport of [{ width: 1366, height: 650 }, { width: 390, height: 844 }])
  test(`figure 8 is a strip whose panels lead into the run at ${viewport.width} px`, longVariant(viewport.width > 400), async ({ lab, page }) => {
    test.slow();
    await page.setViewportSize(viewport);
    await openFigure8(lab);
    expect(await findingsInBothThemes(lab, (theme) => `strip-${viewport.width}-${theme}`)).toEqual([]);
    const boxes = await panels(page).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
    expect(boxes.length).toBeLessThanOrEqual(5);
    expect(new Set(boxes.map((box) => (viewport.width > 400 ? box.top : box.left))).size, "in one row, or one column").toBe(1);
    expect(Math.max(...boxes.map((box) => box.right))).toBeLessThanOrEqual(viewport.width);
    await expect(panels(page).last().locator('[data-status="lost"]').first()).toContainText("x=1");

    await lab.command("strip-compare").click();
    await expect(strip(page)).toContainText("With the paper’s rule, no confirmed write is lost.");
    await expect(panels(page).last()).toContainText("The client was not told that x=1 is done.");
    await page.screenshot({ path: `results/screens/strip-${viewport.width}-paper.png` });
    await lab.command("strip-compare").click();

    const framed = page.locator("[data-framed]");
    const sentence = (await framed.locator(".strip-says").textContent())!;
    const leader = await framed.locator('[data-leads]:has([data-followed][data-status="known"])').getAttribute("data-row");
    await framed.getByRole("button").click();
    await expect(strip(page)).toHaveCount(0);
    await expect(page.locator("[data-caption]")).toContainText(sentence);
    expect(await lab.inRole("leader")).toContain(leader);
  });

test("a strip is saved with its rule", async ({ lab, page }) => {
  test.slow();
  await openFigure8(lab);
  const { name, bytes } = await download(page, () => lab.command("strip-save").click());
  expect(name).toBe("raftarium-strip.svg");
  expect(bytes.toString()).toContain("copies &gt; nodes / 2");
  const [notice, key] = [(await page.locator("[data-notice]").boundingBox())!, (await page.locator(".strip-foot").boundingBox())!];
  expect(notice.y + notice.height, "the notice is above the key").toBeLessThan(key.y);
});

// Firefox's driver cannot emulate print.
test("a strip is printed without the page around it @chromium", long, async ({ lab, page }) => {
  test.slow();
  await openFigure8(lab);
  await page.emulateMedia({ media: "print" });
  await expect(panels(page).last()).toBeVisible();
  await expect(page.locator("#stage")).toBeHidden();
  await expect(lab.command("strip-save")).toBeHidden();
});

test("the summary has a panel for each leader of the visitor's own run", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const first = await lab.leader();
  await lab.submit("set x 5");
  await expect(page.locator('#stage [data-index="2"][data-status="known"]').first()).toBeVisible();
  await lab.nodeCommand(first, "stop");
  await expect.poll(async () => (await lab.inRole("leader")).filter((node) => node !== first)).toHaveLength(1);
  await lab.choose("summary");
  await expect(panels(page)).toHaveCount(2);
  await expect(panels(page).first().locator("[data-leads]")).toHaveAttribute("data-row", first);
  await expect(panels(page).last()).toContainText(`${first} stops.`);
  await expect(panels(page).last().locator("[data-stopped]")).toContainText("x=5");
  await expect(lab.command("rule-watch")).toHaveCount(0);
  await panels(page).first().getByRole("button").click();
  await lab.expectPaused();
  expect(await lab.inRole("leader")).toEqual([first]);
});
