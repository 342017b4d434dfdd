// usage: blocking.mjs SCENE
//
// Retries and skips the record that blocks a key. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import assert from "node:assert/strict";
import { run } from "./run.mjs";

await run({
  async "shows, retries and skips a blocking record"({ page, browser, hand, scene }) {
    await page.goto(`${scene.url}#/sinks/out`);
    await hand.logIn("admin", scene.password);
    const row = page.getByRole("row").filter({ hasText: "poison" });
    const retried = page.waitForResponse(/sinks\/out\/retry/);
    await hand.button("Retry now", row).click();
    assert.equal((await (await retried).json()).count, 1);
    await browser.picture("blocking");
    await browser.axe("blocking");
    await hand.button("Skip", row).click();
    await hand.confirm("Skip");
    await hand.pressUntil(hand.button("Refresh"), page.getByText("Dead letters: 1."));
  },
});
