// usage: refusals.mjs SCENE
//
// An operator finds out why messages are denied, using only the dashboard. The clients are on two other nodes.
// SCENE is JSON: see tests/e2e/browser/test_dashboard_refusals.py.

import assert from "node:assert/strict";
import { run } from "./run.mjs";

const RULE = "rule 1 (deny publish 'plant/closed') of the built-in ACL database for its username";

const link = (page, name) => page.getByRole("link", { name, exact: true }).first();

async function openDiagnostics({ page, hand }, tab) {
  await page.locator('a[href$="/trace"]').first().click();
  await hand.tab(tab).click();
}

async function explain({ page, hand }, topic, verdict) {
  await hand.field("Topic").fill(topic);
  await hand.button("Explain").click();
  await page.locator(".note").filter({ hasText: verdict }).waitFor();
}

await run({
  async "sees the denial and its rule on the publisher's page"({ page, browser, hand, scene }) {
    await page.goto(`${scene.url}#/clients`);
    await hand.logIn("admin", scene.password);
    await link(page, "writer").click();
    const row = hand.row(RULE);
    await row.getByText("Publish refused").waitFor();
    await row.getByRole("cell", { name: "3", exact: true }).waitFor();
    assert.equal(await row.getByRole("link").textContent(), scene.writerNode);
    await browser.inspect("client");
  },

  async "has the delivery explained"(walk) {
    await openDiagnostics(walk, "Explain delivery");
    await walk.hand.field("Client ID").fill("reader");
    await walk.hand.field("Publisher").fill("writer");
    await explain(walk, "plant/open", /^delivered: 'reader'/);
    await explain(walk, "office/1", "its subscription to 'office/#' was refused: not authorized: rule 1");
    await explain(walk, "plant/closed", RULE);
    await walk.browser.picture("explain");
  },

  async "finds a client that never got in"(walk) {
    const { page, browser, hand } = walk;
    await openDiagnostics(walk, "Recent refusals");
    await hand.row("office/#").waitFor();
    await browser.inspect("all");
    await hand.field("Client ID").fill("hall/7");
    await hand.row("office/#").waitFor({ state: "detached" });
    await link(page, "hall/7").click();
    await page.getByText("Client not found.").waitFor();
    await hand.row("wrong password").getByText("Connection refused").waitFor();
  },
});
