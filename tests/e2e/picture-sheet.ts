// Lays out screenshots, callouts and text on a sheet, and saves it in docs/pictures.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Page } from "@playwright/test";
import { expect } from "./lab.ts";
import { letFramesPass } from "./waits.ts";

export const inRepository = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));
export const escapeHtml = (text: string): string => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** A label whose centre is `dx` and `dy` pixels from an edge of the first element that matches. */
export type Callout = [text: string, selector: string, edge: keyof typeof EDGES, dx: number, dy: number];
const EDGES = { top: [0.5, 0], right: [1, 0.5], bottom: [0.5, 1], left: [0, 0.5], centre: [0.5, 0.5] } as const;

function fontFace(name: string): string {
  const file = readdirSync(inRepository("web/fonts")).find((file) => file.startsWith(name));
  const data = readFileSync(inRepository(`web/fonts/${file}`), "base64");
  return `@font-face { font-family: ${name}; font-weight: 400 700; src: url(data:font/woff2;base64,${data}); }`;
}

const STYLE = `${readFileSync(inRepository("web/styles/tokens.css"), "utf8")} ${fontFace("inter")} ${fontFace("jetbrains-mono")}
  body { display: flex; width: max-content; margin: 0; border: 2px solid #d0d4d9; background: var(--paper); color: var(--ink); font: 17px/1.25 inter; }
  figure { position: relative; margin: 0; }
  img { display: block; }
  svg { position: absolute; inset: 0; overflow: visible; stroke: #b3124f; stroke-width: 2; }
  label { position: absolute; translate: -50% -50%; padding: 3px 9px; border-radius: 5px; background: #b3124f; color: white; font-weight: 600; white-space: pre; text-align: center; }
  pre { margin: 0; padding: 20px; background: #1f2328; color: #e6e8eb; font: 14px/22px jetbrains-mono, inter; white-space: pre-wrap; font-variant-ligatures: none; }
  mark { background: none; color: #ffd866; }`;

async function boxOf(page: Page, selector: string): Promise<{ x: number; y: number; width: number; height: number }> {
  const element = page.locator(selector).first();
  await expect(element).toBeAttached();
  return element.evaluate((element) => element.getBoundingClientRect().toJSON());
}

/** Returns HTML with a screenshot of an element, taken once the page has stopped moving. */
export async function figure(page: Page, selector: string, callouts: Callout[] = []): Promise<string> {
  await page.mouse.move(0, 0);
  await page.evaluate(() => document.fonts.ready);
  for (let before = ""; before !== (await page.content()); ) {
    before = await page.content();
    await letFramesPass(page, 20);
  }
  const box = await boxOf(page, selector);
  // An even number of CSS pixels is a whole number of device pixels, so the sheet does not blur the screenshot.
  const even = (length: number) => 2 * Math.round(length / 2);
  const clip = { x: even(box.x), y: even(box.y), width: even(box.width), height: even(box.height) };
  const png = await page.screenshot({ clip, animations: "disabled" });
  let html = `<img width="${clip.width}" src="data:image/png;base64,${png.toString("base64")}">`;
  for (const [text, target, edge, dx, dy] of callouts) {
    const at = await boxOf(page, target);
    const x = Math.round(at.x - clip.x + at.width * EDGES[edge][0]);
    const y = Math.round(at.y - clip.y + at.height * EDGES[edge][1]);
    html += `<svg><path d="M${x} ${y}l${dx} ${dy}"/></svg><label style="left: ${x + dx}px; top: ${y + dy}px">${text}</label>`;
  }
  return `<figure>${html}</figure>`;
}

/** Saves HTML as a PNG with a palette, which makes it much smaller. */
export async function save(page: Page, name: string, html: string): Promise<void> {
  const sheet = await page.context().newPage();
  await sheet.setContent(`<!doctype html><style>${STYLE}</style>${html}`);
  await sheet.evaluate(() => document.fonts.ready);
  const input = await sheet.locator("body").screenshot();
  const palette = "split[a][b];[a]palettegen=max_colors=96:reserve_transparent=0[p];[b][p]paletteuse=dither=none";
  const file = inRepository(`docs/pictures/${name}.png`);
  execFileSync("ffmpeg", ["-loglevel", "error", "-y", "-i", "-", "-vf", palette, "-compression_level", "9", "-frames:v", "1", file], { input });
}
