// usage: devices.mjs SCENE
//
// Adds devices, an export and a rule. SCENE is JSON: see tests/e2e/browser/test_dashboard_everyday.py.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { openApi } from "./api.mjs";
import { PHONE } from "./browser.mjs";
import { run } from "./run.mjs";

const valueOf = (page, label) => page.locator(`dt:text-is("${label}") + dd`);

async function addUser(hand, name, password) {
  await hand.button("Add").click();
  await hand.field("Username", hand.dialog()).fill(name);
  await hand.password(0, password);
  await hand.button("Save").click();
}

await run({
  async "generates a password, and shows how to connect"({ page, browser, hand, scene }) {
    await page.goto(`${scene.url}#/users`);
    await hand.logIn("admin", scene.password);
    await hand.tab("MQTT users").click();
    await addUser(hand, "plug-7", "");
    const password = await valueOf(page, "Password").locator("strong").textContent();
    assert.match(password, /^[0-9a-f]{32}$/);
    const address = await valueOf(page, "TLS (devices)").textContent();
    assert.equal(address, `${scene.hosts[0]}:8883`);
    const name = await valueOf(page, "Names in the certificates").textContent();
    writeFileSync(scene.shown, JSON.stringify({ password, address, name }));
    await page.locator("pre").getByText("devices/${username}/#").waitFor();
    await hand.dialog().waitFor({ state: "detached" });
    await browser.inspect("device");
  },

  async "shows no password that was refused or typed"({ page, hand }) {
    await hand.button("Close", page.locator("main")).click();
    await addUser(hand, "plug-7", "");
    await hand.dialog().getByRole("alert").waitFor();
    assert.equal(await page.getByText("Device added").count(), 0);
    await page.keyboard.press("Escape");
    await hand.dialog().waitFor({ state: "detached" });
    await addUser(hand, "plug-8", "my-own");
    await valueOf(page, "Password").getByText("The one that you entered").waitFor();
  },

  async "tells an export from a backup"({ page, browser, hand }) {
    await browser.go("/backups");
    await hand.button("Create export").click();
    await hand.row(".json").waitFor();
    await hand.told("Done");
    await page.getByText("never been backed up").waitFor();
    await page.locator("pre").getByText("meshmq_ctl data backup").waitFor();
    await browser.inspect("backups");
  },

  async "proposes dialect 5 for new rules only"({ page, browser, hand, scene }) {
    const api = await openApi(scene);
    const actions = [{ name: "do_nothing", params: {} }];
    await api("POST", "rules", { id: "overheating", rawsql: 'SELECT 1 / 0 AS x FROM "t"', actions });
    await api("POST", "mqtt/publish", { topic: "t", payload: "1", qos: 1 });
    const dialect = page.getByRole("combobox", { name: "SQL dialect" });
    await browser.go("/rules/overheating");
    assert.equal(await dialect.inputValue(), "EMQ X 4.3");
    await browser.go("/rules");
    await hand.button("New rule").click();
    assert.equal(await dialect.inputValue(), "EMQX 5");
  },

  async "keeps a failing rule's ID and a listener's port readable on a phone"({ page, browser, hand }) {
    await page.setViewportSize(PHONE);
    await browser.go("/rules");
    await hand.pressUntil(hand.button("Refresh"), page.getByText("Last error"));
    assert.ok((await page.getByRole("link", { name: "overheating" }).boundingBox()).height < 30);
    await browser.picture("rules-phone");
    await browser.go("/listeners");
    const address = hand.row("mqtt:ssl:devices").first().getByText("0.0.0.0:8883");
    assert.ok(await address.evaluate((one) => one.scrollWidth <= one.clientWidth && one.clientHeight < 30));
    await browser.picture("listeners-phone");
  },
});
