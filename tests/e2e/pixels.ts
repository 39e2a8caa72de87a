// Compares a saved picture with a screenshot of the page.
import { execFileSync } from "node:child_process";
import type { Locator, Page } from "@playwright/test";

/** Chromium moves text to whole pixels of the screen, so these are small. */
export const DENSITY = 2;
/** Renderers smooth edges differently, so the pictures are compared by the mean colour of squares with this side. */
const TILE = 8 * DENSITY;
/** The most by which a square's red, green or blue may differ, of 255. */
export const TOLERANCE = 40;

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** A part of the window in whole pixels, and the same part in the coordinates of a drawing. */
export interface Region {
  clip: Box;
  box: Box;
}

/** A saved file does not contain the page's fonts, so the page takes fonts that the machine has. */
export async function useInstalledFonts(page: Page): Promise<void> {
  await page.addInitScript(() =>
    addEventListener("DOMContentLoaded", () => {
      document.documentElement.style.setProperty("--sans", "Arial, sans-serif");
      document.documentElement.style.setProperty("--mono", "'Courier New', monospace");
    }),
  );
}

/** The visible region of a drawing between two heights. */
export function regionOf(drawing: Locator, from = -Infinity, to = Infinity): Promise<Region> {
  return drawing.evaluate(
    (drawing, [from, to]) => {
      const svg = drawing.closest("svg") ?? drawing.querySelector("svg")!;
      const [bounds, { a: scale, e, f }] = [svg.getBoundingClientRect(), svg.getScreenCTM()!];
      const [x, y] = [Math.ceil(Math.max(bounds.left, 0)), Math.ceil(Math.max(bounds.top, 0, f + from * scale))];
      const [right, bottom] = [Math.min(bounds.right, innerWidth), Math.min(bounds.bottom, innerHeight, f + to * scale)];
      const [width, height] = [Math.floor(right - x), Math.floor(bottom - y)];
      return { clip: { x, y, width, height }, box: { x: (x - e) / scale, y: (y - f) / scale, width: width / scale, height: height / scale } };
    },
    [from, to] as const,
  );
}

/** A screenshot of a drawing without the controls that lie on it. A browser draws ligatures such as "ff"; librsvg does not. */
export async function screenshotOf(drawing: Locator, { clip }: Region, hasLigatures = false): Promise<Buffer> {
  await drawing.evaluate((svg: SVGElement, value) => void (svg.style.fontVariantLigatures = value), hasLigatures ? "normal" : "none");
  const hide = (svg: SVGElement, isHidden: boolean) => {
    document.querySelector<HTMLElement>(".app")!.style.visibility = isHidden ? "hidden" : "";
    svg.style.visibility = isHidden ? "visible" : "";
  };
  await drawing.evaluate(hide, true);
  const shot = await drawing.page().screenshot({ clip });
  await drawing.evaluate(hide, false);
  return shot;
}

/** Draws a region of an SVG file with librsvg, which is no browser. */
export function drawn(svg: string, { clip, box }: Region): Buffer {
  const frame = `<svg xmlns="http://www.w3.org/2000/svg" width="${DENSITY * clip.width}" height="${DENSITY * clip.height}" viewBox="${box.x} ${box.y} ${box.width} ${box.height}">`;
  return execFileSync("rsvg-convert", { input: svg.replace(/^<svg[^>]*>/, () => frame), maxBuffer: 1 << 26 });
}

/** The largest difference of a square, and its place. `part` is the part of `saved` to compare, if not all of it. */
export function difference(page: Page, shot: Buffer, saved: Buffer, part?: Box): Promise<{ size: number; x: number; y: number }> {
  return page.evaluate(
    async ({ files, part, tile }) => {
      const [shot, saved] = await Promise.all(files.map((file) => createImageBitmap(new Blob([Uint8Array.from(atob(file), (char) => char.charCodeAt(0))]))));
      const { width, height } = shot;
      const pixels = (image: ImageBitmap, from = { x: 0, y: 0, width, height }) => {
        const context = new OffscreenCanvas(width, height).getContext("2d")!;
        context.drawImage(image, from.x, from.y, from.width, from.height, 0, 0, width, height);
        return context.getImageData(0, 0, width, height).data;
      };
      const [one, other] = [pixels(shot), pixels(saved, part)];
      let worst = { size: 0, x: 0, y: 0 };
      for (let y = 0; y + tile <= height; y += tile / 2)
        for (let x = 0; x + tile <= width; x += tile / 2)
          for (let channel = 0; channel < 3; channel++) {
            let sum = 0;
            for (let row = y; row < y + tile; row++)
              for (let at = 4 * (row * width + x) + channel, left = tile; left > 0; left--, at += 4) sum += one[at] - other[at];
            const size = Math.round(Math.abs(sum) / tile / tile);
            if (size > worst.size) worst = { size, x, y };
          }
      return worst;
    },
    { files: [shot, saved].map((file) => file.toString("base64")), part, tile: TILE },
  );
}
