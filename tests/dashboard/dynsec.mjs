// usage: dynsec.mjs SCENE
//
// Shows and searches the entries of dynamic security. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import { run } from "./run.mjs";

await run({
  async "shows and searches the entries"({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await page.getByRole("link", { name: "Authorization", exact: true }).click();
    await page.getByRole("tab", { name: "Dynamic security" }).click();
    await page.getByText("deny publishClientReceive room/secret").waitFor();
    await hand.row("bob").waitFor();
    await browser.inspect("dynsec");
    await page.getByLabel("Clients: Search by name").fill("nn");
    await hand.row("bob").waitFor({ state: "detached" });
    await hand.row("ann").getByText("site").waitFor();
  },
});
