// usage: details.mjs SCENE
//
// The details of users and listeners. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import assert from "node:assert/strict";
import { run } from "./run.mjs";

await run({
  async "marks superusers, and searches users"({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await browser.go("/users");
    await page.getByRole("tab", { name: "MQTT users" }).click();
    await hand.row("chief").getByText("Superuser").waitFor();
    await browser.picture("users");
    await hand.field("Search by name").fill("mp-");
    await hand.row("chief").waitFor({ state: "detached" });
    assert.doesNotMatch(await hand.row("pump-7").innerText(), /Superuser/i);
  },
  async "shows a listener's certificate"({ browser, hand }) {
    await browser.go("/listeners");
    assert.match(await hand.row("mqtt:ssl:devices").innerText(), /mqtt\.example\.com\s+Expires .*20\d\d/);
    await browser.inspect("listeners");
  },
});
