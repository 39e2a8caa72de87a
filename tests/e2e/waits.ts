// Waits that count the page's own turns, so that they last longer on a slow machine.
import type { BrowserContext, FrameLocator, Page } from "@playwright/test";

declare global {
  /** `settle`, for code that runs in the page. It exists after `defineSettled`. */
  function settled(): Promise<void>;
}

/** yew works until it is done, or for 16 ms and then continues in a timer. So it is done after a shorter turn of the event loop. */
async function shortTurn(): Promise<void> {
  for (let turns = 0; turns < 20; turns++) {
    const begin = performance.now();
    await new Promise((done) => setTimeout(done));
    if (performance.now() - begin < 15) return;
  }
}

/** Waits until the page has handled all input so far. Call it before reading a value that no retrying assertion can wait for. */
export const settle = (page: Page): Promise<void> => page.evaluate(shortTurn);

export async function defineSettled(page: Page | BrowserContext): Promise<void> {
  await page.addInitScript(`globalThis.settled = ${shortTurn}`);
}

/**
 * Gives the page this many animation frames in which to do what it must not do. A headless browser draws at most 60 a second.
 * To wait for something that does happen, use a retrying assertion.
 */
export async function letFramesPass(page: Page | FrameLocator, count: number): Promise<void> {
  await page.locator(":root").evaluate(async (_, count) => {
    for (let frame = 0; frame < count; frame++) await nextFrame();
  }, count);
}
