// usage: usability.mjs SCENE
//
// Warnings, exact values, focus and unsaved input. SCENE is JSON: see tests/e2e/browser/test_dashboard_usability.py.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { openApi } from "./api.mjs";
import { run } from "./run.mjs";

let api;

await run({
  async "warns of anonymous access"({ page, hand, scene }) {
    api = await openApi(scene);
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await page.getByText("Anonymous clients can connect from other hosts (listener.tcp.external)").waitFor();
  },

  async "lists the other findings and downloads the support bundle"({ page }) {
    await page.getByRole("button", { name: "Warnings and advice" }).click();
    await page.getByText("Set auth.revocation = enforce.").waitFor();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download support bundle" }).click();
    assert.match(String(execFileSync("tar", ["tzf", await (await download).path()])), /findings\.txt/);
  },

  async "counts undelivered messages by reason"({ page, browser }) {
    await page.locator('dt:text-is("3") + dd').getByText("The ACL denied the publish").waitFor();
    await page.locator('dt:text-is("1") + dd').getByText("No subscription matched").waitFor();
    assert.equal(await page.getByText("refused for another reason").count(), 0);
    await browser.picture("overview");
  },

  async "drops the warning when anonymous access ends"({ page }) {
    await api("PUT", "configs", { changes: { allow_anonymous: "false" } });
    await page.evaluate(() => window.dispatchEvent(new Event("visibilitychange")));
    await page.getByText("Anonymous clients can connect").waitFor({ state: "detached" });
  },

  async "shows the spaces in a name and the queue's limit"({ page, browser }) {
    await browser.go("/clients");
    await page.getByRole("link", { name: "pump 7" }).click();
    await page.getByText("0 / up to 32MB").waitFor();
    await page.getByRole("group", { name: "Recent connections" }).getByText("sent DISCONNECT").waitFor();
    assert.equal(await page.locator("h1").innerText(), "pump  7 ");
    assert.equal(await page.title(), "pump 7 · Clients · MeshMQ dashboard");
    await browser.picture("client");
  },

  async "returns the focus from a dialog"({ page, hand }) {
    await hand.button("Ban").press("Enter");
    await hand.dialog().locator(":focus").press("Escape");
    await hand.dialog().waitFor({ state: "detached" });
    await hand.button("Ban").and(page.locator(":focus")).waitFor();
  },

  async "changes addresses and the rack on one node"({ page, browser, hand }) {
    await browser.go("/settings");
    const expected = { "management.listener.http": false, "node.rack": false, "statsd.server": true };
    for (const [key, everywhere] of Object.entries(expected)) {
      await page.getByRole("textbox").first().fill(key);
      await hand.button(`Change ${key}`).click();
      assert.equal(await hand.dialog().getByRole("checkbox").isChecked(), everywhere, key);
      await hand.confirm("Close");
    }
  },

  async "tests a saved rule on the sample that it shows"({ page, browser }) {
    await api("POST", "rules", { id: "store", rawsql: 'SELECT topic FROM "devices/+"', actions: [] });
    await browser.go("/rules/store");
    await page.getByRole("region", { name: "Result" }).getByText("devices/1").waitFor();
  },

  async "asks before it discards edits"({ page, browser, hand }) {
    await hand.field("Description").fill("edited");
    const byLink = () => page.getByRole("link", { name: "Alarms" }).click();
    for (const leave of [byLink, () => page.evaluate(() => history.back())]) {
      await Promise.all([page.waitForEvent("dialog").then((question) => question.dismiss()), leave()]);
      await page.waitForFunction(() => location.hash === "#/rules/store");
      assert.equal(await hand.field("Description").inputValue(), "edited");
    }
    page.once("dialog", (question) => question.accept());
    await browser.go("/rules");
  },

  async "keeps a sink's switch clear of its actions"({ page, browser, scene }) {
    const config = { url: scene.url };
    await api("POST", "resources", { id: "telemetry-archive-of-plant-7", type: "web_hook", enabled: false, config });
    await browser.go("/sinks");
    const toggle = await page.locator('td[data-label="Enabled"]').boundingBox();
    assert.ok(toggle.x + toggle.width <= (await page.locator("td.acts").boundingBox()).x);
    await browser.picture("sinks");
  },

  async "has all content in distinct landmarks"({ page, browser }) {
    await browser.axe("sinks");
    const { violations } = await page.evaluate(() => window.axe.run({ runOnly: ["region", "landmark-unique"] }));
    assert.deepEqual(violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)), []);
  },
});
