// Addresses and exports of the single file, which has no origin and no directory index.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { download } from "./download.ts";
import { daily, drop, expect, loadAfresh, long, test, travel } from "./lab.ts";

const PROGRAM = process.env.RAFTARIUM_PROGRAM ?? join(import.meta.dirname, "../../target/debug/raftarium");

let directory: string;
let address: string;

test.beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "raftarium-"));
  const path = join(directory, "Übung #3.html");
  execFileSync(PROGRAM, ["site", "--single-file", path]);
  address = pathToFileURL(path).href;
});

test.afterAll(() => rmSync(directory, { recursive: true }));

for (const [language, warning] of [["en", "only on this computer"], ["de", "nur auf diesem Computer"]] as const)
  test(`file says where its links work, and a copied link opens the run (${language})`, daily(language === "en"), async ({ lab, page }) => {
    await page.addInitScript(() => {
      const writeText = async (text: string) => void (document.body.dataset.copied = text);
      Object.defineProperty(navigator, "clipboard", { value: { writeText } });
    });
    await page.goto(`${address}?seed=2a&lang=${language}`);
    await lab.command("share").click();
    await expect(page.locator('[data-dialog="share"]')).toContainText(warning);
    await lab.command("copy-link").click();
    await expect(page.locator("[data-notice]")).toContainText(warning);
    const link = (await page.locator("body").getAttribute("data-copied"))!;
    expect(link.split("#run=")[0]).toBe(address);
    await loadAfresh(page, link);
    await expect(page.locator("[data-seed]")).toHaveText("2a");
  });

test("page from a server does not warn about its links", long, async ({ lab, page }) => {
  await lab.open();
  await lab.command("share").click();
  await expect(page.locator('[data-dialog="share"]')).not.toContainText("this computer");
});

test("Share in the file saves the run and a picture", long, async ({ lab, page }) => {
  await page.goto(`${address}?seed=2a`);
  for (const [command, name] of [["save", /\.json$/], ["save-png", /\.png$/]] as const) {
    await lab.command("share").click();
    const file = await download(page, () => lab.command(command).click());
    expect(file.name).toMatch(name);
  }
});

test("tabs of the file are steps in the history", long, async ({ page }) => {
  await page.goto(`${address}#lab`);
  await page.locator('[data-place="tour"]').click();
  await expect(page).toHaveURL(/\.html#tour\//);
  await travel(page, "back");
  await expect(page.locator("[data-place][aria-current]")).toHaveText("Lab");
});

test("trace links to its card in the same file", long, async ({ lab, page }) => {
  await page.goto(`${address}?seed=2a`);
  await expect(lab.nodes().first()).toBeVisible();
  await drop(lab, [{ name: "late-append.trace", content: readFileSync(new URL("late-append.trace", import.meta.url), "utf8") }]);
  await page.locator("[data-card]").click();
  await expect.poll(() => page.url()).toContain(address);
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "cut-too-much");
});
