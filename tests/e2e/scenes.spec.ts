// The scenes: each plays in its own run, has a link that restores it, and leads back to the previous run.
import { download } from "./download.ts";
import { loadAfresh, expect, long, test, type Lab } from "./lab.ts";

const notice = (lab: Lab) => lab.page.locator("[data-notice]");
const app = (lab: Lab) => lab.page.locator(".app");
const LEADS = '[data-node][data-role="leader"][data-state="running"]';

async function saved(lab: Lab): Promise<{ seed: string; fingerprint: string; settings: { check_quorum: boolean } }> {
  const { bytes } = await download(lab.page, () => lab.page.locator("body").press("e"));
  return JSON.parse(bytes.toString()) as Awaited<ReturnType<typeof saved>>;
}

/** What the page shows once the main event of a scene has happened. */
const DRAMAS: Record<string, (lab: Lab) => Promise<void>> = {
  "leader-fails": async ({ page }) => expect(page.locator('[data-node][data-state="stopped"]')).toHaveCount(1),
  "minority-leader": async ({ page }) => expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(6),
  "two-leaders": async (lab) => {
    await lab.faster(2);
    await expect(lab.page.locator(LEADS)).toHaveCount(2, { timeout: 20_000 });
  },
  "split-vote": async ({ page }) => expect(page.locator('[data-node][data-role="candidate"]')).toHaveCount(2, { timeout: 20_000 }),
  "uneven-logs": async (lab) => {
    await lab.faster(2);
    await expect(lab.page.locator('[data-link][data-cut="none"]')).toHaveCount(10);
    const lastKnown = (rows: Element[]) => rows.map((row) => Math.max(0, ...[...row.querySelectorAll<SVGElement>('[data-status="known"]')].map((cell) => Number(cell.dataset.index))));
    const ends = () => lab.page.locator("[data-log]").evaluateAll(lastKnown);
    await expect.poll(async () => new Set(await ends()).size, { timeout: 30_000 }).toBe(1);
    expect((await ends()).length).toBe(5);
    expect((await ends())[0]).toBeGreaterThan(0);
  },
  "lose-messages": async ({ page }) => expect(page.locator("[data-message].lost, .message.lost").first()).toBeAttached({ timeout: 20_000 }),
};

for (const [name, drama] of Object.entries(DRAMAS))
  test(`scene ${name} reaches its main event, and its link restores it`, long, async ({ lab, page }) => {
    await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.command(name).click();
    await expect(app(lab)).toHaveAttribute("data-playing", "true");
    await expect(notice(lab)).toContainText(/[Ww]atch/);
    await drama(lab);
    await page.keyboard.press(" ");
    const { fingerprint, settings } = await saved(lab);
    expect(settings.check_quorum).toBe(name !== "two-leaders");
    await lab.share("copy-link");
    await loadAfresh(page, await page.locator('[data-field="link"]').inputValue());
    await expect(app(lab)).toHaveAttribute("data-playing", "false");
    await expect(page.locator("[data-seed]")).not.toHaveText("2a");
    expect((await saved(lab)).fingerprint).toBe(fingerprint);
  });

test("one click returns to the run before the scenes, unchanged, after several scenes", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pause();
  const clock = await lab.clock();
  const before = await saved(lab);
  for (const scene of ["split-vote", "two-leaders", "leader-fails"]) await lab.command(scene).click();
  expect((await saved(lab)).seed).not.toBe(before.seed);
  await expect(lab.command("scenes")).toHaveAttribute("aria-current", "true");
  await lab.command("previous-branch").click();
  await expect(page.locator("[data-clock]").first()).toHaveText(clock ?? "");
  expect(await saved(lab)).toEqual(before);
  await expect(page.locator("[data-lane]")).toHaveCount(0);
});

test("on a phone, one button leads to the scenes, and the hint is above the stage", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await lab.open({ seed: "2a", speed: "1" });
  await expect(page.locator("[data-scenes] button:visible")).toHaveText(["Stop the leader", "Split the network", "More"]);
  await lab.command("scenes").click();
  await expect(page.locator("[data-prepared] p")).toHaveText(Array(3).fill(/^Start another run/));
  const last = page.locator('[data-command="lose-messages"]');
  await expect.poll(async () => (await last.boundingBox())?.height).toBeGreaterThanOrEqual(44);
  await last.click();
  await expect(notice(lab)).toContainText("lost");
  const [stage, hint] = [await page.locator("#stage").boundingBox(), await notice(lab).boundingBox()];
  expect(hint!.y + hint!.height).toBeLessThanOrEqual(stage!.y);
});

test("a scene says that it has five nodes, clips no button, and keeps its hint in the lab", long, async ({ lab, page }) => {
  await lab.open({ nodes: 7, speed: "1" });
  await lab.command("minority-leader").click();
  await expect(notice(lab)).toContainText("This scene uses 5 nodes.");
  await expect(lab.command("mend-all")).toHaveText("Heal all");
  const [more, heal] = [await lab.command("scenes").boundingBox(), await lab.command("mend-all").boundingBox()];
  expect(heal!.x + heal!.width).toBeLessThanOrEqual(more!.x);
  await expect(lab.command("scenes")).toBeInViewport({ ratio: 1 });
  await page.locator('[data-place="challenges"]').click();
  await expect(page).toHaveTitle("Challenges \u2013 Raftarium");
  expect(await notice(lab).count()).toBe(0);
});
