// Every panel and dialog, at sizes that a seed chooses: no text is covered, cut off or out of reach, and columns line up.
// In the opening, in the lab and beside "Why?", the nodes have room and pause is in sight.
import { daily, expect, test } from "./lab.ts";
import { crowding, lackOfRoom, misalignment } from "./layout-faults.ts";
import { opening, places } from "./places.ts";
import { seeded } from "./seeded.ts";

/** Sizes at which faults were found, and the corners of the range. */
const KNOWN = [[390, 844], [1920, 1080], [800, 600], [1024, 487], [844, 390], [1093, 520], [1366, 650], [1280, 720], [320, 560], [2560, 1440], [320, 1440], [2560, 360], [320, 360], [375, 667], [667, 375], [640, 360]];
const CASES = 49;

for (let number = 0; number < CASES; number++) {
  const random = seeded(number);
  // Narrow windows have more layouts, so they come more often.
  const [width, height] = (KNOWN[number] ?? [320 * 8 ** random(), 360 * 4 ** random()]).map(Math.round) as [number, number];
  const [nodes, language] = [[0, 1, 3, 4, 5].includes(number) ? 5 : Math.floor(random(3, 12)), number % 2 === 0 ? "de" : "en"];
  test(`layout ${number}: ${width}x${height}, ${nodes} nodes, ${language} @chromium`, daily(number === 0), async ({ lab, page }) => {
    test.setTimeout(180_000);
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ reducedMotion: "reduce" });
    const found: string[] = [];
    const compact = width < 760 || (width < 960 && (height < 480 || height >= 1.3 * width));
    for (const place of [...opening(language), ...places({ compact, query: `&nodes=${nodes}&lang=${language}` })]) {
      await place.go(lab);
      // The stage follows a panel's size in the next frame.
      await page.evaluate(() => nextFrame().then(settled));
      const { faults, count } = await page.evaluate(crowding);
      expect(count, `number of texts in ${place.name}`).toBeGreaterThan(2);
      faults.push(...(await page.evaluate(misalignment)));
      if (place.showsNetwork) faults.push(...(await page.evaluate(lackOfRoom)));
      const fresh = faults.filter((fault) => !found.some((old) => old.endsWith(fault)));
      if (fresh.length > 0) await page.screenshot({ path: `results/screens/layout-${number}-${place.name.replaceAll(/[^a-z]+/g, "-")}.png` });
      found.push(...fresh.map((fault) => `${place.name}: ${fault}`));
      await place.leave(lab);
    }
    expect(found).toEqual([]);
  });
}
