// The nouns of a caption look like their objects, and point at them.
import { expect, long, test } from "./lab.ts";

test("a caption's node and command have the colours of their objects, mark them, and are copied as plain text", async ({ lab, page }) => {
  await lab.arrive();
  await lab.skipToSentence("copies x=5");
  const [says, node, command] = [".caption-says", ".caption-says .noun-node", ".caption-says .noun-command"].map((selector) => page.locator(selector));
  const style = (selector: string, name: string) => page.locator(selector).first().evaluate((one, name) => getComputedStyle(one).getPropertyValue(name), name);
  await expect(command).toHaveCSS("border-top-style", "dashed");
  await expect(command).toHaveCSS("color", await style('[data-log="A"] [data-index="1"] text', "fill"));
  await expect(node).toHaveCSS("background-color", await style('[data-log="A"] .row-disc', "fill"));
  await says.selectText();
  expect(await page.evaluate(() => getSelection()!.toString().trim())).toBe("A copies x=5 to the others.");
  await expect(says).toMatchAriaSnapshot("- paragraph: A copies x=5 to the others.");

  const pointed = () => page.locator("[data-pointed]").evaluateAll((all) => all.map((one) => one.getAttribute("data-node") ?? one.getAttribute("data-log") ?? one.getAttribute("data-index")));
  await node.hover();
  await expect.poll(pointed).toEqual(["A", "A"]);
  await command.hover();
  await expect.poll(pointed).toEqual(["1"]);
  await page.mouse.move(0, 0);
  await expect.poll(pointed).toEqual([]);
});

test("a noun of the tour follows its node while the sentence stands", long, async ({ lab, page }) => {
  await page.goto("./#tour/elections/again");
  const nouns = page.locator(".course-caption .noun-node");
  await expect(nouns).toHaveText(["C", "A", "C", "B", "B"]);
  await expect(nouns.nth(1)).toHaveAttribute("data-look", "stopped");
  await expect(nouns.last()).toHaveAttribute("data-look", "leader", { timeout: 60_000 });
  await expect(lab.node("B")).toHaveAttribute("data-role", "leader");
});

test("a command that is sent again does not look like its older entry, and a long one finds its cell", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1/20" });
  await lab.leader();
  const noun = page.locator(".caption-says .noun-command");
  for (let round = 0; round < 2; round++) {
    await page.locator('[data-field="command"]').fill("set temperature-in-the-kitchen 21");
    await lab.command("submit").click();
    await expect(page.locator(".caption-says")).toContainText("sends");
    expect(await noun.getAttribute("data-look")).toBe("absent");
    await expect(page.locator(".caption-says")).toContainText("is committed");
    await expect(noun).toHaveAttribute("data-look", "known");
  }
});

test("a new noun has its colour before the browser can draw it, also on a slow machine", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1/20" });
  await lab.leader();
  await page.evaluate(() => {
    // Yew lets the browser draw whenever it has worked for 16 ms.
    let now = Date.now();
    Date.now = () => (now += 20);
    const seen = (window.seenNouns = []);
    new MutationObserver(async () => {
      for (let turn = 0; turn < 10; turn++) await undefined;
      for (const noun of document.querySelectorAll("[data-noun]")) seen.push(noun.hasAttribute("data-look"));
    }).observe(document.querySelector(".caption"), { childList: true, subtree: true });
  });
  await page.locator('[data-field="command"]').fill("set x 1");
  await lab.command("submit").click();
  await expect(page.locator(".caption-says")).toContainText("is committed");
  expect(new Set(await page.evaluate(() => window.seenNouns))).toEqual(new Set([true]));
});
