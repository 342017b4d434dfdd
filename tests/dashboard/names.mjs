// usage: names.mjs SCENE
//
// Names that a browser treats specially in a path. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import { run } from "./run.mjs";

await run({
  async "shows and disconnects the client named .."({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await browser.go("/clients");
    await page.getByRole("link", { name: "..", exact: true }).click();
    await hand.row("its/filter").waitFor();
    await hand.button("Disconnect").click();
    await hand.confirm("Disconnect");
    await hand.told("Disconnected.");
  },
});
