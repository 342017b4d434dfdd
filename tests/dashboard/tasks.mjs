// usage: tasks.mjs SCENE
//
// An operator's tasks without the API, the command line or a WebSocket listener. It kills a node. SCENE is JSON: see
// tests/e2e/browser/test_dashboard_tasks.py.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { Hand } from "./hand.mjs";
import { run } from "./run.mjs";

const mqtt = createRequire(new URL("../../dashboard/package.json", import.meta.url))("mqtt");
const banner = (page) => page.getByRole("region", { name: "Data safety" }).locator(".note");
const card = (page, name) => page.locator(`.safety-card:has(.tile-label:text-is("${name}"))`);
const devices = [];

/** One message on each node. */
async function publishEverywhere(prefix) {
  for (const [index, device] of devices.entries()) await device.publishAsync(`${prefix}/${index}`, "21.5", { qos: 1 });
}

async function subscribe(hand, filter) {
  await hand.field("Filter").fill(filter);
  await hand.button("Subscribe").click();
  await hand.page.getByText("Subscribed to").waitFor();
}

async function save(hand, id) {
  await hand.button("Save").click();
  await hand.told("Done");
  await hand.row(id).first().waitFor();
}

await run({
  async "sees the topics of all nodes"({ page, hand, scene }) {
    for (const [index, node] of scene.nodes.entries())
      devices.push(await mqtt.connectAsync(`mqtt://${node.mqtt}`, { clientId: `device-${index}`, reconnectPeriod: 0 }));
    for (const device of devices) device.on("error", () => undefined);
    await page.goto(`${scene.url}#/tree`);
    await hand.logIn("admin", scene.password);
    await page.getByText("Topics: 0").waitFor();
    await publishEverywhere("plant");
    await page.getByText("Topics: 3").waitFor();
  },

  async "creates a bridge and sees messages cross"({ page, browser, hand, scene }) {
    await browser.go("/sinks");
    await hand.button("New resource").click();
    await hand.choose("Type", "MQTT bridge");
    await hand.field("ID").fill("cloud");
    await hand.field("address").fill(scene.remote.mqtt);
    await hand.field("forwards").fill("testtopic/#");
    await save(hand, "cloud");

    const remote = new Hand(await page.context().newPage());
    await remote.page.goto(`${scene.remote.url}#/tools`);
    await remote.logIn("admin", scene.password);
    await subscribe(remote, "#");
    await browser.go("/tools");
    await subscribe(hand, "testtopic/#");
    await publishEverywhere("testtopic/device");
    await hand.choose("QoS", "1");
    await hand.button("Publish").click();
    await hand.told("Published");
    for (const side of [page, remote.page])
      for (const text of ['{"hello": "world"}', ...devices.map((_, index) => `testtopic/device/${index}`)])
        await side.getByRole("log").getByText(text, { exact: true }).first().waitFor();
    await remote.page.close();
    await browser.inspect("tools");
  },

  async "corrects a broken sink and replays its dead letters"({ page, browser, hand, scene }) {
    const stored = new Set();
    const webhook = createServer(async (request, response) => {
      const body = Buffer.concat(await request.toArray()).toString();
      if (request.url === "/v2" && body) stored.add(JSON.parse(body).topic);
      response.writeHead(request.url === "/v2" ? 200 : 410).end();
    });
    await once(webhook.listen(0, scene.hosts[0]), "listening");
    const origin = `http://${scene.hosts[0]}:${webhook.address().port}`;
    await browser.go("/sinks");
    await hand.button("New resource").click();
    await hand.field("ID").fill("archive");
    await hand.field("url").fill(`${origin}/v1`);
    await save(hand, "archive");
    await browser.go("/rules");
    await hand.button("New rule").click();
    await hand.field("SQL").fill('SELECT topic FROM "orders/#"');
    await hand.choose("Add an action", "data_to_webserver");
    await hand.choose("Resource", "archive");
    await save(hand, "orders/#");
    await publishEverywhere("orders");

    await browser.go("/");
    await banner(page).getByText(/archive: Dead letters: [3-9]/).waitFor();
    await card(page, "Sinks").getByText("warning").waitFor();
    await banner(page).getByRole("link", { name: "archive" }).first().click();
    await hand.row("orders/2").getByText("HTTP 410").first().waitFor();
    await browser.inspect("dead-letters");
    await hand.field("url").fill(`${origin}/v2`);
    await save(hand, "archive");
    await page.getByRole("link", { name: "archive", exact: true }).click();
    await hand.button("Replay all").click();
    await hand.told("Done");
    await browser.go("/sinks");
    const written = hand.row("archive").locator('[data-label="Written"]').getByText(/^[3-9]$/);
    await hand.pressUntil(hand.button("Refresh"), written);
    assert.deepEqual([...stored].sort(), ["orders/0", "orders/1", "orders/2"]);
  },

  async "notices a full queue"({ page, browser, hand }) {
    await browser.go("/queues");
    await hand.button("New queue").click();
    await hand.field("Name", hand.dialog()).fill("jobs");
    await hand.field("Topic filter", hand.dialog()).fill("jobs/#");
    await hand.dialog().getByText("Advanced").click();
    await hand.field("Maximum messages").fill("3");
    await browser.picture("queue-form");
    await save(hand, "jobs");
    await hand.row("jobs").getByText("Unavailable").waitFor({ state: "detached" });
    await publishEverywhere("jobs");
    await browser.go("/");
    await banner(page).getByText("jobs: The queue is full.").waitFor();
    await card(page, "Backlogs").getByText("3", { exact: true }).waitFor();
    await card(page, "Sinks").getByText("OK").waitFor();
  },

  async "notices a killed node, and still sees the others' topics"({ page, browser, scene }) {
    const { pid, name } = scene.nodes[2];
    devices.pop();
    process.kill(pid, "SIGKILL");
    await banner(page).getByText(`${name}: The node is down or unreachable.`).waitFor();
    await card(page, "Nodes").getByText("2 / 3").waitFor();
    await browser.inspect("node-killed");
    await browser.go("/tree");
    await page.getByText("Topics: 0").waitFor();
    await publishEverywhere("plant");
    await page.getByText("Topics: 2").waitFor();
  },
});
