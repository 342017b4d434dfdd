// usage: safety.mjs SCENE
//
// What the dashboard shows when a cluster is in trouble. It kills the scene's nodes. SCENE is JSON: see
// tests/e2e/browser/test_dashboard_operating.py.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { openApi } from "./api.mjs";
import { run } from "./run.mjs";

const banner = (page) => page.getByRole("region", { name: "Data safety" }).locator(".note");
const tile = (page, name) => page.locator(".card").filter({ has: page.locator(`.tile-label:text-is("${name}")`) });

async function shows(page, name, ...texts) {
  for (const text of texts) await tile(page, name).getByText(text, { exact: true }).waitFor();
}

/** A page whose feed the test writes, because real timing varies. `report` returns the rate that is then shown. */
async function withScriptedFeed(page, scene) {
  const other = await page.context().newPage();
  let opened;
  const feed = new Promise((resolve) => (opened = resolve));
  await other.routeWebSocket(/live$/, (socket) =>
    socket.connectToServer().onMessage((raw) => JSON.parse(raw).type === "live" && opened([socket, JSON.parse(raw)])),
  );
  const login = await page.evaluate(() => ({ ...sessionStorage }));
  await other.addInitScript((items) => Object.assign(sessionStorage, items), login);
  await other.goto(scene.url);
  const [socket, real] = await feed;
  let connections = 0;
  const report = async (seconds, received, uptime_s = Math.floor(seconds)) => {
    const at = real.at + seconds * 1000;
    connections += 1;
    socket.send(JSON.stringify({ ...real, at, nodes: [{ ...real.nodes[0], at, received, uptime_s, connections }] }));
    await shows(other, "Connections", String(connections));
    return Number.parseFloat(await tile(other, "Messages in").locator(".tile-value").textContent());
  };
  return { report, close: () => other.close() };
}

await run({
  async "logs in"({ page, hand, scene }) {
    await page.goto(`${scene.url}#/trace`);
    await hand.logIn("admin", scene.password);
    await hand.tab("Explain delivery").click();
  },

  async "shows a steady rate for 500 messages every five seconds"({ page, scene }) {
    const { report, close } = await withScriptedFeed(page, scene);
    const rates = [];
    // The extra update at 14.02 is what a node sends when another page connects.
    for (const at of [0, 2, 4, 6, 8, 10, 12, 14, 14.02, 16, 18]) rates.push(await report(at, Math.floor(at / 5) * 500));
    assert.deepEqual(rates.slice(5).map(Math.round), Array(6).fill(100));
    assert.equal(await report(28, 1500), 0, "the traffic has ended");
    assert.equal(await report(30, 9000, 1), Number.NaN, "the node has restarted");
    assert.equal(await report(32, 9040, 3), 20);
    await close();
  },

  async "explains the denial of a publisher on another node"({ page, browser, hand }) {
    const explain = async (publisher, topic, expected) => {
      await hand.field("Publisher").fill(publisher);
      await hand.field("Topic").fill(topic);
      await hand.button("Explain").click();
      await page.getByText(expected).first().waitFor();
    };
    await hand.field("Client ID").fill("reader");
    await explain("writer", "plant/closed", "'writer' may not publish");
    await browser.picture("explain");
    await explain("writer", "plant/open", /^delivered: /);
    await explain("no/body", "plant/closed", "undetermined: 'no/body' is not connected");
  },

  async "shows a healthy cluster"({ page, browser }) {
    await browser.go("/");
    await shows(page, "Nodes", "3 / 3", "OK");
    await shows(page, "Replicas", "1", "OK");
    await shows(page, "Sinks", "0", "none");
    assert.equal(await banner(page).count(), 0);
  },

  async "notices a failing sink and its recovery"({ page, browser, scene }) {
    let status = 503;
    const webhook = createServer((_, response) => response.writeHead(status).end());
    await once(webhook.listen(0, scene.hosts[0]), "listening");
    const api = await openApi(scene);
    const config = { url: `http://${scene.hosts[0]}:${webhook.address().port}/` };
    await api("POST", "resources", { id: "archive", type: "web_hook", config });
    const actions = [{ name: "data_to_webserver", params: { $resource: "archive" } }];
    await api("POST", "rules", { rawsql: 'SELECT * FROM "t"', actions });
    for (const payload of "abc") await api("POST", "mqtt/publish", { topic: "t", qos: 1, payload });
    await banner(page).getByText("archive: Sink status: failing. Records waiting: 3.").waitFor();
    await shows(page, "Sinks", "0 / 1", "problem");
    await shows(page, "Backlogs", "3");
    await browser.picture("sink-failing");
    status = 200;
    await api("POST", "resources/archive");
    await shows(page, "Sinks", "1 / 1", "OK");
    await shows(page, "Backlogs", "0", "OK");
    await banner(page).waitFor({ state: "detached" });
  },

  async "notices killed nodes and missing replicas"({ page, browser, scene }) {
    process.kill(scene.nodes[2].pid, "SIGKILL");
    await banner(page).getByText(`${scene.nodes[2].name}: The node is down or unreachable.`).waitFor();
    await shows(page, "Nodes", "2 / 3", "problem");
    await shows(page, "Replicas", "1", "OK");
    process.kill(scene.nodes[1].pid, "SIGKILL");
    await shows(page, "Replicas", "Missing", "problem");
    await browser.inspect("nodes-killed");
  },

  async "reports nothing as healthy without a connection"({ page, browser, scene }) {
    browser.expected.push("net::ERR_", "WebSocket connection");
    process.kill(scene.nodes[0].pid, "SIGKILL");
    await page.getByText("The figures below are outdated").waitFor();
    assert.equal(await page.locator(".safety-card .tag.good").count(), 0);
  },
});
