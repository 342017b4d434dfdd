// usage: forms.mjs SCENE
//
// Resource and action forms, and the SQL editor. SCENE is JSON: see tests/e2e/browser/test_dashboard_operating.py.

import assert from "node:assert/strict";
import { logInAs } from "./access.mjs";
import { openApi } from "./api.mjs";
import { run } from "./run.mjs";

const unfold = (page, name) => page.locator("summary").filter({ hasText: name }).click();
const result = (page, text) => page.getByRole("region", { name: "Result" }).getByText(text).waitFor();
const editorIsLoaded = () => performance.getEntriesByType("resource").some(({ name }) => name.includes("/sql_editor-"));
let api;

/** The labels, descriptions and titles of the form that have no Chinese text. */
function untranslated() {
  const parts = "form :is(label, [id$=-description], .card-head > *)";
  const ownText = (part) => [...part.childNodes].map((child) => child.nodeValue ?? "").join("");
  return [...document.querySelectorAll(parts)].map(ownText).filter((text) => !/^(ID|SQL)$|[\u4e00-\u9fff]/.test(text));
}

await run({
  async "creates a bridge with safe presets"({ page, browser, hand, scene }) {
    api = await openApi(scene);
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await page.getByText("Single node: its disk has the only copy").waitFor();
    await browser.go("/sinks");
    await hand.button("New resource").click();
    await hand.choose("Type", "MQTT bridge");
    await hand.field("ID").fill("cloud");
    await page.locator("label").filter({ hasText: "Remote broker" }).fill(scene.remote);
    assert.equal(await page.locator(".param-key:visible").count(), 6);
    await browser.inspect("bridge");
    await unfold(page, "Advanced");
    await hand.field("mountpoint").fill("site/");
    await hand.field("mountpoint").fill("");
    await browser.picture("bridge-advanced");
    await hand.button("Save").click();
    await hand.row("cloud").waitFor();
    const { config } = await api("GET", "resources/cloud");
    assert.deepEqual(config, { address: scene.remote, verify: true, mountpoint: "" });
  },

  async "keeps an existing resource's settings, and warns"({ page, browser, hand, scene }) {
    const config = { address: scene.remote, ssl: "on", disk_cache: "off" };
    await api("POST", "resources", { id: "old", type: "bridge_mqtt", enabled: false, config });
    const saved = async () => {
      await hand.button("Save").click();
      await page.getByRole("link", { name: "old", exact: true }).waitFor();
      return (await api("GET", "resources/old")).config;
    };
    await browser.go("/sinks/old");
    await page.getByText("certificate is not verified").waitFor();
    await unfold(page, "Advanced");
    assert.equal(await hand.field("mountpoint").inputValue(), "bridge/aws/${node}/");
    assert.deepEqual(await saved(), config);
    await browser.go("/sinks/old");
    await unfold(page, "TLS");
    await page.getByRole("checkbox", { name: "verify", exact: true }).check();
    await page.getByText("certificate is not verified").waitFor({ state: "detached" });
    assert.deepEqual(await saved(), { ...config, verify: true });
  },

  async "highlights and completes SQL"({ page, browser, hand }) {
    await browser.go("/rules");
    assert.equal(await page.evaluate(editorIsLoaded), false);
    await hand.button("New rule").click();
    await hand.field("SQL").fill("");
    assert.equal(await page.evaluate(editorIsLoaded), true);
    const complete = async (typed, name) => {
      await page.keyboard.type(typed);
      await page.locator(".cm-tooltip:not(.cm-tooltip-autocomplete-disabled)").getByRole("option", { name }).click();
    };
    await complete("sel", /^SEL ?ECT/);
    await complete(" upp", /^upp ?er/);
    await complete('clientid) AS id FROM "$events/client_dis', /client_dis ?connected/);
    await complete(" WHERE rea", /^rea ?son$/);
    await page.keyboard.type(" = 'normal'");
    await result(page, '"id": "SENSOR"');
    assert.deepEqual(await page.locator(".tok-keyword").allTextContents(), ["SELECT", "AS", "FROM", "WHERE"]);
    await page.keyboard.type(" AND is_");
    await page.locator(".cm-tooltip").waitFor();
    await browser.picture("completion");
  },

  async "follows FROM with the sample"({ page, hand }) {
    await hand.field("SQL").fill('SELECT event FROM "$events/message/delivery_dropped"');
    await result(page, "delivery.dropped");
    assert.equal(await page.getByRole("combobox", { name: "Sample event" }).inputValue(), "Delivery dropped");
    await hand.field("SQL").fill(`SELECT topic, payload.from AS f, 'FROM "a"' AS g -- FROM "b"\nfrom "c/+/d/#"`);
    await result(page, '"topic": "c/1/d/1"');
    await hand.field("Input").fill('{"topic": "my/own", "payload": "edited"}');
    await result(page, "No match");
    await hand.field("SQL").fill('SELECT topic FROM "c", "my/#"');
    await result(page, '"topic": "my/own"');
    await hand.field("SQL").fill('SELECT topic, payload -- unchanged\nFROM "plant/+/state"\nWHERE qos > 0');
    await result(page, '"topic": "plant/1/state"');
    await result(page, '"payload": "edited"');
  },

  async "sends a message over the bridge"({ page, browser, hand }) {
    await hand.field("ID").fill("up");
    await page.getByRole("combobox", { name: "Add an action" }).click();
    await page.getByRole("option").filter({ hasText: "Publish to an MQTT broker" }).click();
    await hand.choose("Resource", "cloud");
    await hand.field("payload_tmpl").fill("${payload}");
    await browser.inspect("rule");
    await hand.button("Save").click();
    await hand.row("plant/+/state").getByText("Publish to an MQTT broker").waitFor();
    await api("POST", "mqtt/publish", { topic: "plant/7/state", qos: 1, payload: "running" });
  },

  async "has a short Chinese form for every type"({ page, browser, hand }) {
    const pick = async (name, index) => {
      await page.getByRole("combobox", { name, exact: true }).click();
      await page.getByRole("option").nth(index).click();
      assert.deepEqual(await page.evaluate(untranslated), [], "see zh_params.ts and zh_integration.ts");
      assert.ok((await page.locator("form .param-key:visible").count()) <= 6, "see form_layouts.ts");
    };
    await hand.button("Language").click();
    await hand.button("新建规则").click();
    for (const index of (await api("GET", "actions")).keys()) {
      await pick("添加动作", index);
      await hand.button("移除动作").click();
    }
    await browser.go("/sinks");
    await hand.button("新建资源").click();
    for (const index of (await api("GET", "resource_types")).keys()) await pick("类型", index);
    await browser.picture("resource-zh");
    await hand.button("语言").click();
  },

  async "does not let a viewer edit the SQL"({ page, browser, hand }) {
    await api("POST", "users", { username: "viewer", password: "viewer-password", role: "viewer" });
    await logInAs({ page, hand }, "admin", "viewer", "viewer-password");
    await browser.go("/rules/up");
    await hand.field("SQL").focus();
    await page.keyboard.type("x");
    assert.match(await hand.field("SQL").textContent(), /^SELECT[^x]+$/);
  },
});
