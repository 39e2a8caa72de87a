// Files that the page offers for download.
import { readFile } from "node:fs/promises";
import type { Page } from "@playwright/test";
import { expect } from "./clock.ts";

export interface Download {
  name: string;
  bytes: Buffer;
}

/** Returns the file that the page creates and downloads while `during` runs. */
export async function download(page: Page, during: () => Promise<void>): Promise<Download> {
  if (page.context().browser()?.browserType().name() === "firefox") return interceptDownload(page, during);
  const waiting = page.waitForEvent("download");
  await during();
  const file = await waiting;
  return { name: file.suggestedFilename(), bytes: await readFile(await file.path()) };
}

/**
 * Playwright gets no download event from Firefox for blob URLs, so this intercepts the download link in the page, whether a script or
 * the user clicks it. `during` must also create the file: blobs created earlier are not recorded.
 */
async function interceptDownload(page: Page, during: () => Promise<void>): Promise<Download> {
  type Holder = { intercepted?: { name: string; blob: Blob }; watch?: AbortController };
  await page.evaluate(() => {
    const blobs = new Map<string, Blob>();
    const create = URL.createObjectURL.bind(URL);
    URL.createObjectURL = (blob: Blob) => {
      const address = create(blob);
      blobs.set(address, blob);
      return address;
    };
    const intercept = (link: HTMLAnchorElement) => {
      const blob = blobs.get(link.href);
      if (blob) (window as Holder).intercepted = { name: link.download, blob };
      return blob !== undefined;
    };
    HTMLAnchorElement.prototype.click = function () {
      intercept(this);
    };
    const watch = ((window as Holder).watch = new AbortController());
    const pressed = (event: Event) => {
      const link = (event.target as Element).closest("a");
      if (link && intercept(link)) event.preventDefault();
    };
    addEventListener("click", pressed, { capture: true, signal: watch.signal });
  });
  await during();
  await expect.poll(() => page.evaluate(() => (window as Holder).intercepted !== undefined), "a download").toBe(true);
  const { name, bytes } = await page.evaluate(async () => {
    const { intercepted } = window as Holder;
    if (!intercepted) throw new Error("no download was intercepted");
    return { name: intercepted.name, bytes: [...new Uint8Array(await intercepted.blob.arrayBuffer())] };
  });
  await page.evaluate(() => {
    Reflect.deleteProperty(HTMLAnchorElement.prototype, "click");
    (window as Holder).watch?.abort();
    Reflect.deleteProperty(window, "intercepted");
  });
  return { name, bytes: Buffer.from(bytes) };
}
