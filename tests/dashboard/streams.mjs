// usage: streams.mjs SCENE
//
// Keeps and shows history. SCENE is JSON: see tests/e2e/browser/test_dashboard_streams.py.

import { openApi } from "./api.mjs";
import { run } from "./run.mjs";

const row = (page, topic) => page.locator(`[role=treeitem][title="${topic}"]`);
const history = (page) => page.getByRole("region", { name: "History" });
const legend = (page, text) => history(page).locator(".legend").getByText(text).waitFor();
const publish = (topic, payload) => api("POST", "mqtt/publish", { topic, payload, qos: 1 });
let api;

async function watch(hand, filter) {
  await hand.field("Filter").fill(filter);
  await hand.button("Watch").click();
}

await run({
  async "one button keeps the history of a branch"({ page, hand, scene }) {
    api = await openApi(scene);
    await page.goto(`${scene.url}#/tree`);
    await hand.logIn("admin", scene.password);
    await row(page, "hall").click();
    await hand.button("Keep history").click();
    await page.getByText("Stored messages: 0").waitFor();
    for (let n = 1; n <= 12; n++) await publish("hall/air", JSON.stringify({ celsius: 10 + n, co2: { ppm: 400 + n } }));
    await publish("hall/power", "-7.5");
    await publish("hall/door", "<b>open</b>");
    await history(page).getByText("<b>open</b>").waitFor();
  },

  async "charts JSON fields after the stream's node was killed"({ page, browser, hand, scene }) {
    const { node } = JSON.parse(hand.ctl(scene.ctl, "--json", "streams", "show", "hall")).stats;
    const { url } = scene.nodes.find(({ name }) => name !== node);
    await page.goto(`${url}?survivor#/tree`);
    if (url !== scene.url) await hand.logIn("admin", scene.password);
    // A read may time out during the failover.
    browser.expected.push("503");
    process.kill(scene.nodes.find(({ name }) => name === node).pid, "SIGKILL");
    await row(page, "hall").click();
    await row(page, "hall/air").click();
    await page.getByText("Stored messages: 12").waitFor();
    await legend(page, "celsius 22");
    await hand.choose("JSON field", "co2.ppm");
    await legend(page, "co2.ppm 412");
    await hand.button("Show older messages").click();
    await history(page).getByText('"ppm":401').waitFor();
    api = await openApi({ ...scene, url });
    await publish("hall/air", '{"co2":{"ppm":650}}');
    await legend(page, "co2.ppm 650");
    await browser.inspect("history");
  },

  async "charts a silent topic"({ page, hand }) {
    await watch(hand, "hall/power");
    await legend(page, "Value -7.5");
  },

  async "shortens the stream and deletes it"({ page, browser, hand }) {
    await page.getByRole("link", { name: "Streams" }).click();
    await hand.button("Edit", hand.row("hall/#")).click();
    await hand.field("Maximum messages").fill("3");
    await hand.button("Save").click();
    await hand.confirm("Save anyway");
    await hand.row("hall/#").getByText("3", { exact: true }).waitFor();
    await browser.inspect("streams");
    await hand.button("Delete", hand.row("hall/#")).click();
    await hand.confirm("Delete");
    await page.getByText("No streams.").waitFor();
  },
});
