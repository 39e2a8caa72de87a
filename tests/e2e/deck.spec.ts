// Keys in a slide deck that contains the element or a frame.
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import { daily, expect, long, test } from "./lab.ts";

const ROOT = new URL("../../", import.meta.url);

/** Lists what reaches the deck. Like reveal.js, it ignores `defaultPrevented`, and prevents the default itself. */
const DECK = `<!doctype html><link rel="icon" href="data:,"><p id="down"></p><p id="up"></p><script>
  const note = (id, text) => document.getElementById(id).append(text + " ");
  const Reveal = { next: () => note("down", "next"), prev: () => note("down", "prev") };
  document.addEventListener("keydown", (event) => (note("down", event.code), event.preventDefault()));
  document.addEventListener("keyup", (event) => note("up", event.code));
</script>`;

const ELEMENT = '<script type="module" src="index.js"></script><section><raft-cluster autoplay="0"></raft-cluster></section>';

let server: Server;
let slide = "";

test.beforeAll(async () => {
  server = createServer(({ url = "/" }, response) => {
    const type = url === "/" ? "text/html" : url.endsWith(".wasm") ? "application/wasm" : "text/javascript";
    response.setHeader("content-type", type).end(url === "/" ? DECK + slide : readFileSync(new URL(`package${url}`, ROOT)));
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
});

test.afterAll(() => void server.close());

const origin = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

async function open(page: Page, content: string): Promise<void> {
  slide = content;
  await page.goto(origin());
}

/** The guide's example for slides, with `more` at the end of the frame's address. */
function guideExample(more: string): string {
  const guide = readFileSync(new URL("docs/embed.md", ROOT), "utf8");
  const example = /## In slides.*?```html\n(.*?)```/s.exec(guide)![1]!;
  return example.replace("https://example.net/raftarium/", process.env.RAFTARIUM_URL!).replace("remote=1", `remote=1${more}`);
}

test("element keeps the keys that act on a node, and leaves the remote's keys to the deck", async ({ page }) => {
  await open(page, ELEMENT);
  const node = page.locator('[data-node="A"]');
  await node.locator("[data-disc]").click();
  await expect(node).not.toHaveAttribute("data-state", "running");
  await page.keyboard.press("Space");
  await expect(node).toHaveAttribute("data-state", "running");
  await page.keyboard.press("ArrowRight");
  await expect(page.locator('[data-node="B"]')).toBeFocused();
  for (const key of ["Enter", "PageDown", "PageUp"]) await page.keyboard.press(key);
  await expect(page.locator("#down, #up")).toHaveText(["PageDown PageUp", "PageDown PageUp"]);
});

test("element keeps the keys that press a button, and leaves the arrows to the deck", long, async ({ page }) => {
  await open(page, ELEMENT);
  const play = page.locator("button.play");
  await play.click();
  await expect(play).toHaveText("Pause");
  await page.keyboard.press("Space");
  await expect(play).toHaveText("Play");
  await page.keyboard.press("Enter");
  await expect(play).toHaveText("Pause");
  await page.keyboard.press("ArrowRight");
  await expect(page.locator("#down, #up")).toHaveText(["ArrowRight", "ArrowRight"]);
});

test("element uses no key once its slide has been turned", long, async ({ page }) => {
  await open(page, ELEMENT);
  const node = page.locator('[data-node="A"]');
  await node.locator("[data-disc]").click();
  await expect(node).not.toHaveAttribute("data-state", "running");
  await page.locator("section").evaluate((section) => section.setAttribute("aria-hidden", "true"));
  await page.keyboard.press("Space");
  await expect(page.locator("#down")).toHaveText("Space");
  await expect(node).not.toHaveAttribute("data-state", "running");
});

for (const [name, more, clicked] of [
  ["stage", () => "", "main"],
  ["timeline", () => `&host=${origin()}`, "[data-timeline]"],
  ["lesson", () => "#tour/leader/votes", "main"],
] as const)
  test(`remote turns the slides of the guide's example after a click on the frame's ${name}`, daily(name === "stage"), async ({ page }) => {
    await open(page, guideExample(more()));
    const frame = page.frameLocator("iframe");
    if (name === "lesson") await expect(frame.locator(".course")).toBeVisible();
    await frame.locator(clicked).click();
    await page.keyboard.press("PageDown");
    await expect(page.locator("#down")).toHaveText("next");
    await page.keyboard.press("Space");
    await expect(page.locator("#down")).toHaveText("next Space");
    await frame.locator(clicked).click();
    for (const key of ["ArrowDown", "PageUp"]) await page.keyboard.press(key);
    await expect(page.locator("#down")).toHaveText("next Space prev");
    if (name === "lesson") await expect(frame.locator(".course")).toHaveAttribute("data-stop", "votes");
  });
