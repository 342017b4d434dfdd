// usage: recovery.mjs SCENE
//
// A node buffers messages for a stopped member. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import { run } from "./run.mjs";

await run({
  async "shows what is buffered, and how much"({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await browser.go("/nodes");
    await page.getByText(scene.text).waitFor();
    await page.getByText(/B left$/).waitFor();
  },
});
