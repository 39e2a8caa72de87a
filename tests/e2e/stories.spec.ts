// A newcomer accepts every invitation, with the pointer alone. At each sentence, the picture must agree with it.
// results/screens gets a picture of each sentence.
import { expect, long, test } from "./lab.ts";
import { crowding } from "./layout-faults.ts";

const CASES = [
  { width: 390, height: 844, language: "en" },
  { width: 1440, height: 810, language: "en" },
  { width: 820, height: 1180, language: "de" },
  { width: 1366, height: 650, language: "de" },
];
/** The milliseconds that a glance at a sentence takes. */
const GLANCE = 1_600;
const INVITED = "[data-invitation]";

/** Plays until the caption changes or a button waits for the visitor. */
async function playSentence(invited: string) {
  const caption = () => document.querySelector("[data-caption]")!.textContent!;
  const before = caption();
  let stood = 0;
  while (caption() === before && !document.querySelector(invited) && stood < 60_000) {
    await advanceClock(100);
    stood += 100;
  }
  await settled();
  return { stood, hasChanged: caption() !== before, text: caption() };
}

/** What the board or the client shows against the caption. */
function contradictions(): string[] {
  const faults: string[] = [];
  const caption = document.querySelector("[data-caption]")!.textContent!;
  const cells = [...document.querySelectorAll<SVGElement>(".board .entry")].map((cell) => ({
    text: cell.querySelector(".entry-text")?.textContent ?? "",
    status: cell.dataset.status,
  }));
  for (const [words, status] of [[/x=3 (stays dashed|bleibt gestrichelt)/, "uncommitted"], [/never committed|nie committet/, "lost"]] as const)
    if (words.test(caption) && !cells.some((cell) => cell.text === "x=3" && cell.status === status)) faults.push("x=3 is not in sight");
  if (cells.some((cell) => cell.text === "")) faults.push("a cell has no words");
  const lines = [...document.querySelectorAll<SVGPolylineElement>(".client-line")];
  const wall = document.querySelector(".network .wall-line")?.getBoundingClientRect();
  for (const { left, right } of lines.filter((line) => line.points.length > 0).map((line) => line.getBoundingClientRect()))
    if (wall && wall.height > wall.width && left < wall.left && wall.right < right) faults.push("a client reaches through the wall");
  for (const [line, disc] of lines.flatMap((line) => [...document.querySelectorAll("[data-disc]")].map((disc) => [line, disc] as const))) {
    const { x, y, width } = disc.getBoundingClientRect();
    for (let along = 0; line.points.length > 0 && along < line.getTotalLength(); along += 4) {
      const at = DOMPoint.fromPoint(line.getPointAtLength(along)).matrixTransform(line.getScreenCTM()!);
      if (Math.hypot(x + width / 2 - at.x, y + width / 2 - at.y) < width / 2) faults.push("the client's line runs through a node");
    }
  }
  return faults;
}

for (const [number, { width, height, language }] of CASES.entries())
  test(`the invitations tell whole stories: ${width}x${height}, ${language} @chromium`, long, async ({ lab, page }) => {
    test.setTimeout(300_000);
    await page.setViewportSize({ width, height });
    // The nodes are at their places at once, so that a picture shows no move half done.
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.goto(`./?lang=${language}`);
    await expect(lab.nodes()).toHaveCount(5);
    await lab.skipToInvitation();
    await lab.command("play").click();
    const [found, pressed, said] = [new Set<string>(), [] as string[], [] as string[]];
    for (let stood = Infinity; said.length < 90 && (await page.locator("[data-ending]").count()) === 0; ) {
      if ((await page.locator(INVITED).count()) > 0) {
        pressed.push((await page.locator(INVITED).getAttribute("data-command"))!);
        await page.locator(INVITED).click();
        await page.evaluate(() => nextFrame().then(settled));
        said.push((await page.locator("[data-caption]").textContent())!);
        stood = 0;
      } else {
        const played = await page.evaluate(playSentence, INVITED);
        stood += played.stood;
        if (!played.hasChanged && played.stood < 60_000) continue;
        if (stood < GLANCE) found.add(`changed while read: ${said.at(-1)}`);
        said.push(played.text);
        stood = 0;
      }
      const faults = [...(await page.evaluate(contradictions)), ...(await page.evaluate(crowding)).faults];
      for (const fault of faults) found.add(`${said.at(-1)}: ${fault}`);
      await page.screenshot({ path: `results/screens/story-${width}-${String(said.length).padStart(2, "0")}.png` });
    }
    expect([...found]).toEqual([]);
    expect(pressed).toEqual(["try-stop", "try-split", "try-heal"]);
    if (language === "en") expect(said.join()).toMatch(/You stopped A.*y=2 is committed.*second client sends x=3.*two leaders.*x=8 is committed.*nobody was promised.*You stopped a leader/);
  });

test("a leader that will not go is told, and one button cures it", long, async ({ lab, page }) => {
  await lab.open();
  await lab.stepUntil('[data-log="A"] [data-index="1"][data-status="known"]');
  await lab.faster(2);
  await lab.node("E").click();
  for (const link of ["A-C", "A-D"]) await lab.clickLink(link);
  await lab.command("play").click();
  await expect(page.locator(".caption-says")).toHaveText("A cannot commit, and will not step down.");
  await lab.command("remedy").click();
  await expect(page.locator(".story")).toContainText("Check-quorum is now on");
  await expect(page.locator(".story")).toContainText("Writes resumed");
  await lab.command("tab-settings").click();
  for (const rule of ["pre-vote", "check-quorum"]) await expect(lab.command(rule)).toBeChecked();
});

test("a removed node is labelled so, and can be taken off the stage", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const node = (await lab.leader()) === "B" ? "C" : "B";
  await expect(lab.committed(node)).toHaveCount(1);
  await lab.nodeCommand(node, "remove");
  await expect(page.locator('.label[data-member="outside"]')).toHaveText(/^removed, term \d+$/);
  await lab.nodeCommand(node, "take-off");
  await expect(lab.node(node)).toBeHidden();
  expect(await page.locator("[data-link]").evaluateAll((links) => links.filter((link) => link.getClientRects().length > 0).length)).toBe(6);
  await expect(page.locator("[data-log]")).toHaveCount(4);
});
