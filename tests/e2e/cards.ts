// The cards of Break Raft: their source file, and the way to their comparison.
import { readFileSync } from "node:fs";
import type { Lab } from "./lab.ts";

const CARDS = readFileSync(new URL("../../web/cards.txt", import.meta.url), "utf8").split(/^card: /m).slice(1);

export const NAMES = CARDS.map((text) => text.slice(0, text.indexOf("\n")));

/** The values of one key of a card, such as `say`, in the order of the file and without the marks of nouns. */
export function written(card: string, key: string): string[] {
  const lines = CARDS[NAMES.indexOf(card)]!.split("\n").filter((line) => line.startsWith(`${key}: `));
  return lines.map((line) => line.slice(key.length + 2).replace(/\[@(.+?)\]/g, "$1"));
}

/** Goes to the last step of the open card, and compares its run with correct Raft. */
export async function compare(lab: Lab): Promise<void> {
  const card = await lab.page.locator(".course").getAttribute("data-tour");
  await lab.page.evaluate((card) => void (location.hash = `gallery/${card}/rule-on`), card);
  await lab.command("card-compare").click();
}
