// Commands as a visitor types them.
import { expect, test } from "./lab.ts";

test("commands wait in sight for the earlier ones, and a second Enter sends nothing", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.pause();
  const type = async (command: string) => {
    await page.locator('[data-field="command"]').click();
    await page.keyboard.type(`${command}\n\n`);
  };
  await type("set y 1");
  await lab.node(leader).locator("[data-disc]").click();
  for (const command of ["y += 5", "cas y 6 7", "get y"]) await type(command);
  await expect(page.locator("[data-client] [data-queued]")).toHaveText("+3");
  await expect(page.locator("[data-submission]")).toContainText("waits for set y 1");

  await lab.command("play").click();
  await expect(page.locator("[data-submission]")).toContainText("y = 7");
  await page.locator("[data-client]").click();
  await expect(page.locator(".submission-command")).toHaveText(["get y", "cas y 6 7", "add y 5", "set y 1"]);

  await type("z = 2");
  await expect(page.locator("[data-submission]")).toContainText("z = 2");
  await lab.inspect(await lab.leader());
  await expect(page.locator('[data-group="machine"]')).toContainText("y=7, z=2");
});
