// usage: tree.mjs SCENE
//
// The topic tree, and what viewers see of it. SCENE is JSON: see tests/e2e/browser/test_dashboard_tree.py.

import assert from "node:assert/strict";
import { logInAs } from "./access.mjs";
import { openApi } from "./api.mjs";
import { PATIENCE_MS } from "./browser.mjs";
import { run } from "./run.mjs";

const row = (page, topic) => page.locator(`[role=treeitem][title="${topic}"]`);
const shows = (page, topic, text) => row(page, topic).getByText(text, { exact: true }).waitFor();
const publish = (topic, payload, more = {}) => api("POST", "mqtt/publish", { topic, payload, qos: 1, ...more });
let api;

async function watch(hand, filter) {
  await hand.field("Filter").fill(filter);
  await hand.button("Watch").click();
}

await run({
  async "loads 100,000 topics"({ page, hand, scene }) {
    api = await openApi(scene);
    await page.goto(`${scene.url}#/tree`);
    await hand.logIn("admin", scene.password);
    await page.getByText("Topics: 100,001").waitFor({ timeout: 5 * PATIENCE_MS });
    await shows(page, "meters", "100,000");
  },

  async "opens them in one branch, and reaches the last by keyboard"({ page }) {
    await row(page, "meters").click();
    await shows(page, "meters/2", "2 kWh");
    await page.keyboard.press("End");
    await shows(page, "meters/100000", "100000 kWh");
    assert.ok((await page.getByRole("treeitem").count()) <= 40);
    await page.keyboard.press("ArrowRight");
    await page.keyboard.press("ArrowDown");
    await page.locator("pre").getByText("long end").waitFor();
  },

  async "searches them"({ page, hand }) {
    await hand.field("Search topics").fill("S/54321");
    await shows(page, "meters/54321", "54321 kWh");
    assert.equal(await page.getByRole("treeitem").count(), 1);
    await hand.field("Search topics").fill("");
  },

  async "shows live values, rates and history"({ page, browser }) {
    await publish("hall/door", "<b>open</b>");
    await publish("hall/camera", "/9gA", { encoding: "base64" });
    await publish("hall/freezer", "-18");
    await publish("/".repeat(100), "deep");
    await row(page, "hall").click();
    await shows(page, "hall/door", "<b>open</b>");
    await shows(page, "hall/camera", "0x ff d8 00");
    await row(page, "hall/freezer").click();
    for (const value of ["-15.5", "-12"]) {
      await publish("hall/freezer", value);
      await shows(page, "hall/freezer", value);
    }
    await shows(page, "hall", /^[\d.]+\/s$/);
    await page.locator("dt:text-is('Messages seen') + dd:text-is('3')").waitFor();
    await page.locator(".uplot").waitFor();
    await browser.inspect("tree");
    await row(page, "hall").getByText("/s").waitFor({ state: "detached" });
  },

  async "narrows the filter, and rejects an invalid one"({ page, hand }) {
    await row(page, "meters/2").click();
    await hand.button("Watch only this branch").click();
    await page.getByText("Topics: 1", { exact: true }).waitFor();
    await watch(hand, "a/#/b");
    await page.getByText("invalid topic filter: a/#/b").waitFor();
  },

  async "lets a viewer read retained payloads only, and publish nothing"({ page, browser, hand }) {
    await api("POST", "users", { username: "viewer", password: "viewer-password", role: "viewer" });
    await browser.go("/tools");
    await logInAs({ page, hand }, "admin", "viewer", "viewer-password");
    assert.ok(await hand.button("Publish").isDisabled());
    await browser.go("/tree");
    await watch(hand, "plant/#");
    await page.getByText("Topics: 1", { exact: true }).waitFor();
    await row(page, "plant").click();
    await publish("plant/code", "1234");
    await publish("plant/state", "running", { retain: true });
    await shows(page, "plant/code", "(4 B, hidden)");
    await shows(page, "plant/state", "running");
    await hand.button("Language").click();
    await shows(page, "plant/code", "（4 B，已隐藏）");
    await browser.picture("tree-viewer-zh");
  },
});
