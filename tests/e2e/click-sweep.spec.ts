// Clicks and taps along the whole of each link and over each disc: the thing under the pointer is what changes.
import { daily, expect, tap, test } from "./lab.ts";
import { seeded } from "./seeded.ts";

const CASES = [
  { width: 1366, height: 650, nodes: 5, touch: false },
  { width: 390, height: 844, nodes: 5, touch: true },
  { width: 1280, height: 720, nodes: 11, touch: false },
  { width: 1920, height: 1080, nodes: 3, touch: false },
  { width: 820, height: 1180, nodes: 8, touch: true },
  { width: 2560, height: 1440, nodes: 7, touch: false },
];
/** About this many points are tried on the links of a case. */
const POINTS = 60;

interface Point {
  x: number;
  y: number;
}

function distance(point: Point, [from, to]: Point[]): number {
  const [x, y] = [to!.x - from!.x, to!.y - from!.y];
  const along = Math.min(1, Math.max(0, ((point.x - from!.x) * x + (point.y - from!.y) * y) / (x * x + y * y)));
  return Math.hypot(from!.x + x * along - point.x, from!.y + y * along - point.y);
}

function geometry() {
  const links = [...document.querySelectorAll<SVGLineElement>(".link .line")].map((line) => ({
    name: line.closest("[data-link]")!.getAttribute("data-link")!,
    ends: [0, line.getTotalLength()].map((along) => DOMPoint.fromPoint(line.getPointAtLength(along)).matrixTransform(line.getScreenCTM()!).toJSON() as Point),
  }));
  const discs = [...document.querySelectorAll<SVGElement>("[data-node]")].map((node) => {
    const { x, y, width } = node.querySelector("[data-disc]")!.getBoundingClientRect();
    const rim = node.querySelector(".halo")!.getBoundingClientRect().width / 2;
    return { name: node.dataset.node!, x: x + width / 2, y: y + width / 2, radius: width / 2, rim };
  });
  return { links, discs };
}

/** What is cut or stopped, once the page has reacted or has had a second to do so. */
async function faults(expected: string): Promise<string> {
  const now = () =>
    [...document.querySelectorAll<SVGElement>('[data-link]:not([data-cut="none"]), [data-node][data-state="stopped"]')]
      .map(({ dataset }) => dataset.node ?? `${dataset.link} ${dataset.cut}`)
      .join();
  for (let turns = 0; turns < 200 && now() !== expected; turns++) await new Promise((done) => setTimeout(done, 5));
  return now();
}

for (const [number, { width, height, nodes, touch }] of CASES.entries())
  test.describe(() => {
    test.use({ viewport: { width, height }, hasTouch: touch });
    test(`${touch ? "taps" : "clicks"} change what is under the pointer: ${width}x${height}, ${nodes} nodes @chromium`, daily(number === 0), async ({ lab, page }) => {
      test.setTimeout(240_000);
      const random = seeded(number);
      // Time runs, slowly enough that the leader's first messages stay on the links.
      await lab.open({ seed: "2a", nodes, speed: "1/1000" });
      await lab.stepUntil('[data-node][data-role="leader"]');
      await page.keyboard.press(" ");
      const { links, discs } = await page.evaluate(geometry);
      const press = (at: Point) => (touch ? tap(page, at) : page.mouse.click(at.x, at.y));
      const found: string[] = [];
      let tried = 0;
      const each = Math.ceil(POINTS / links.length);
      for (const { name, ends: [from, to] } of links)
        for (let part = 0; part < each; part++) {
          const along = (part + random()) / each;
          const at = { x: Math.round(from!.x + (to!.x - from!.x) * along + random(-4, 4)), y: Math.round(from!.y + (to!.y - from!.y) * along + random(-4, 4)) };
          const [nearest, second] = links.map((link) => ({ name: link.name, distance: distance(at, link.ends) })).sort((a, b) => a.distance - b.distance);
          const isOnNode = discs.some((disc) => Math.hypot(disc.x - at.x, disc.y - at.y) < disc.rim + 3);
          // The ballot of a node reaches beyond its rim.
          const isOnBallot = await page.evaluate(({ x, y }) => document.elementFromPoint(x, y)?.closest(".ballot") != null, at);
          if (isOnNode || isOnBallot || second!.distance - nearest!.distance < 1) continue;
          tried++;
          await press(at);
          const seen = await page.evaluate(faults, `${nearest!.name} both`);
          if (seen !== `${nearest!.name} both`) found.push(`${name} at ${along.toFixed(2)}, nearest to ${nearest!.name}: “${seen}”`);
          if (!touch && seen === `${nearest!.name} both`) await expect(page.locator("[data-hint]")).toHaveText(new RegExp(nearest!.name.replace("-", ".–.")));
          if (/^[A-K]$/.test(seen)) await lab.node(seen).press("Enter");
          await page.keyboard.press("m");
          expect(await page.evaluate(faults, "")).toBe("");
        }
      for (const disc of discs)
        for (const expected of [disc.name, "", disc.name, ""]) {
          const [angle, out] = [random(0, 2 * Math.PI), Math.sqrt(random()) * disc.radius];
          tried++;
          await press({ x: disc.x + Math.cos(angle) * out, y: disc.y + Math.sin(angle) * out });
          const seen = await page.evaluate(faults, expected);
          if (seen !== expected) found.push(`disc ${disc.name}: “${seen}”`);
        }
      test.info().annotations.push({ type: "points", description: String(tried) });
      expect(tried).toBeGreaterThan(POINTS / 2);
      expect(found, `of ${tried} points`).toEqual([]);
    });
  });
