// The figures tab: charts that follow the run, jump to the measured event, and export as CSV.
import { download } from "./download.ts";
import { expect, findings, findingsInBothThemes, type Lab, long, longVariant, test } from "./lab.ts";

const NAMES = { election: "election", commit: "commit", messages: "messages a commit", bytes: "bytes a commit" } as const;
type Name = keyof typeof NAMES;

const figure = (lab: Lab, name: Name) => lab.page.locator(`[data-figure="${name}"]`);

/** A number of a figure, in microseconds or thousandths; 0 if it is not shown. */
async function number(lab: Lab, name: Name, which: string): Promise<number> {
  const shown = figure(lab, name).locator(`[data-number="${which}"]`);
  return (await shown.count()) ? Number(await shown.getAttribute("data-value")) : 0;
}

/** Waits for a leader and its first entry, commits `commands` one by one, then pauses. */
async function committed(lab: Lab, commands: string[]): Promise<void> {
  await lab.panel("figures");
  await expect.poll(() => number(lab, "commit", "count")).toBe(1);
  for (const [at, command] of commands.entries()) {
    await lab.submit(command);
    await expect.poll(() => number(lab, "commit", "count")).toBe(at + 2);
  }
  await lab.command("play").click();
  await expect(lab.page.locator("[data-playing]")).toHaveAttribute("data-playing", "false");
}

test("figures grow with the run, follow time travel, and link to where they were measured", async ({ lab, page }) => {
  await lab.open({ speed: "1", seed: "7f3a" });
  await committed(lab, ["set x 1", "set x 2"]);
  await expect(figure(lab, "election").locator("[role=img]")).toHaveAttribute("aria-label", /Election time: 1 measured, median \d+(\.\d)? ms/);
  await expect.poll(() => number(lab, "messages", "count")).toBe(3);
  const late = await lab.clock();
  await page.locator("body").press("<");
  await page.locator("body").press("<");
  await expect.poll(() => number(lab, "commit", "count")).toBe(2);
  await page.locator("body").press("End");
  await expect.poll(() => number(lab, "commit", "count")).toBe(3);

  // The only election fills one column, so a click anywhere on the plot goes to the moment the leader was elected.
  await figure(lab, "election").locator("[role=img]").click({ position: { x: 5, y: 20 } });
  await expect.poll(() => number(lab, "commit", "count")).toBe(0);
  await expect.poll(() => number(lab, "election", "count")).toBe(1);
  await expect.poll(() => lab.clock()).not.toBe(late);
  await page.locator("body").press("End");
  await expect.poll(() => number(lab, "commit", "count")).toBe(3);
  const worst = await number(lab, "commit", "worst");
  await figure(lab, "commit").locator('[data-number="worst"]').click();
  await expect.poll(() => number(lab, "commit", "latest")).toBe(worst);
  await page.locator("body").press("Home");
  for (const name of Object.keys(NAMES) as Name[]) await expect(figure(lab, name)).toContainText("Appears");
  await expect(lab.command("save-figures")).toBeDisabled();
});

test("the CSV export contains the numbers shown on the page", long, async ({ lab, page }) => {
  await lab.open({ speed: "1", seed: "7f3a" });
  await committed(lab, ["set x 1", "set y 22", "add x 3"]);
  const file = await download(page, () => lab.command("save-figures").click());
  expect(file.name).toBe("raftarium-7f3a.csv");
  const [header, ...lines] = file.bytes.toString().trimEnd().split("\n");
  expect(header).toBe("what,at_us,value,unit");
  const rows = lines.map((line) => line.split(","));
  const times = rows.map(([, at]) => Number(at));
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  for (const [name, what] of Object.entries(NAMES) as [Name, string][]) {
    const of = rows.filter((row) => row[0] === what);
    const unit = { election: "us", commit: "us", messages: "messages", bytes: "bytes" }[name];
    expect(new Set(of.map((row) => row[3]))).toEqual(new Set([unit]));
    const values = of.map((row) => Math.round(Number(row[2]) * (unit === "us" ? 1 : 1000)));
    const sorted = values.toSorted((a, b) => a - b);
    const expected = { count: values.length, latest: values.at(-1), worst: sorted.at(-1), median: sorted[Math.ceil(values.length / 2) - 1], ninety: sorted[Math.ceil(values.length * 0.9) - 1] };
    for (const [which, value] of Object.entries(expected)) expect(await number(lab, name, which), `${which} of ${name}`).toBe(value);
  }
});

test("axe finds no problems in the figures, next to the stage and in a phone's sheet", long, async ({ lab, page }) => {
  await lab.open({ speed: "1", seed: "7f3a" });
  await committed(lab, ["set x 1"]);
  expect(await findingsInBothThemes(lab), "with numbers").toEqual([]);
  await page.locator("body").press("Home");
  await expect(figure(lab, "election")).toContainText("Appears");
  expect(await findings(lab), "nothing measured").toEqual([]);
  await page.locator("body").press("End");
  await page.setViewportSize({ width: 390, height: 844 });
  await expect(lab.command("sheet-feed")).toBeVisible();
  await lab.panel("figures");
  await expect(page.locator('[data-sheet] [data-figure="commit"] [role=img]')).toBeVisible();
  expect(await findingsInBothThemes(lab), "on a phone").toEqual([]);
  // The page must not scroll sideways on a phone.
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
});

for (const lang of ["en", "de"]) {
  test(`the tabs fit in one line, also on a phone: ${lang}`, longVariant(lang === "de"), async ({ page }) => {
    await page.goto(`./?lang=${lang}&seed=7f3a`);
    await expect(page.locator("[data-node]").first()).toBeVisible();
    const cramped = (row: string, button: string) =>
      page.evaluate(
        ([row, button]) => {
          const line = document.querySelector(row)?.getBoundingClientRect();
          const buttons = [...document.querySelectorAll<HTMLElement>(`${row} ${button}`)];
          const heights = buttons.map((button) => {
            const range = document.createRange();
            range.selectNodeContents(button);
            // Text for screen readers only takes no room, but Firefox gives it a box on its own line.
            const heard = button.querySelector(".unseen");
            if (heard) range.setEndBefore(heard);
            return range.getBoundingClientRect().height;
          });
          return {
            count: buttons.length,
            lines: new Set(buttons.map((button) => button.offsetTop)).size,
            cut: buttons.filter((button) => button.scrollWidth > button.clientWidth).map((button) => button.innerText),
            outside: buttons.filter((button) => button.getBoundingClientRect().right > (line?.right ?? 0) + 1).map((button) => button.innerText),
            broken: buttons.filter((_, at) => (heights[at] ?? 0) > 24).map((button) => button.innerText),
          };
        },
        [row, button] as const,
      );
    await page.locator('[data-command="tab-feed"]').click();
    await expect.poll(() => cramped(".tabs", ".tab")).toEqual({ count: 4, lines: 1, cut: [], outside: [], broken: [] });
    await page.setViewportSize({ width: 390, height: 844 });
    await page.locator('[data-command="sheet-feed"]').click();
    await expect(page.locator(".sheet")).toBeVisible();
    await expect.poll(() => cramped(".tabs", ".tab")).toEqual({ count: 4, lines: 1, cut: [], outside: [], broken: [] });
  });
}
