// usage: consent.mjs SCENE
//
// Changes that the dashboard asks about. SCENE is JSON: see tests/e2e/browser/test_dashboard_everyday.py.

import assert from "node:assert/strict";
import { openApi } from "./api.mjs";
import { run } from "./run.mjs";

const PREVIEW = "**/access/preview";
const rulesFor = (user) => `{deny, {user, "${user}"}, pubsub, ["#"]}.\n{allow, all}.`;
const isSaved = ({ hand, scene }, user) => hand.ctl(scene.ctl, "conf", "acl").includes(`"${user}"`);

async function expectIncomplete(walk, user, reason) {
  await walk.hand.field("Rules").fill(rulesFor(user));
  await walk.hand.button("Save").click();
  await walk.page.locator(".note", { hasText: "The preview is incomplete" }).getByText(reason).waitFor();
  assert.ok(!isSaved(walk, user));
}

async function edit(hand, label, value) {
  await hand.field(label).fill(value);
  await hand.button("Save").click();
}

await run({
  async "asks before a stream loses messages"({ page, browser, hand, scene }) {
    const api = await openApi(scene);
    const stream = () => JSON.parse(hand.ctl(scene.ctl, "--json", "streams", "show", "hall"));
    hand.ctl(scene.ctl, "streams", "create", "hall", "hall/#");
    hand.ctl(scene.ctl, "queues", "create", "jobs", "hall/#");
    await page.goto(`${scene.url}#/streams`);
    await hand.logIn("admin", scene.password);
    await hand.row("hall/#").getByText("0 B").waitFor();
    for (let n = 0; n < 5; n++)
      await api("POST", "mqtt/publish", { topic: "hall/a", payload: "x".repeat(500), qos: 1 });
    await hand.button("Edit").click();
    await edit(hand, "Maximum messages", "5");
    await hand.dialog().waitFor({ state: "detached" });
    await hand.button("Edit").click();
    await edit(hand, "Maximum messages", "4");
    await page.getByText("4 is less than the 5 stored now. The oldest messages will be deleted.").waitFor();
    await edit(hand, "Maximum size", "1KB");
    await page.getByText(/1KB is less than the [\d.]+ kB stored now/).waitFor();
    await browser.picture("stream");
    assert.equal(stream().stats.messages, 5);
    await hand.confirm("Save anyway");
    await hand.row("hall/#").getByText("1", { exact: true }).waitFor();
  },

  async "says what a queue does at a lower limit"({ page, browser, hand }) {
    await browser.go("/queues");
    await hand.button("Edit").click();
    await edit(hand, "Maximum size", "1KB");
    await page.getByText("The queue will be full, and refuse publishers.").waitFor();
    await hand.choose("When full", "drop_oldest");
    await hand.button("Save").click();
    await page.getByText("The oldest messages will be deleted.").waitFor();
    await hand.field("Maximum size").fill("1MB");
    await hand.dialog().getByText("Advanced").click();
    await edit(hand, "Retention", "10ms");
    await page.getByText("All messages older than 10ms will be deleted.").waitFor();
    await edit(hand, "Retention", "1h30m");
    await hand.dialog().waitFor({ state: "detached" });
    await hand.row("hall/#").getByText("5", { exact: true }).waitFor();
  },

  async "asks after a failed preview, and saves after a clean one"(walk) {
    const { page, browser, hand, scene } = walk;
    await browser.go("/acl");
    await hand.tab("ACL file").click();
    await page.getByText("It does not check publishing").waitFor();
    browser.expected.push("net::ERR_FAILED");
    await page.route(PREVIEW, (route) => route.abort(), { times: 1 });
    await expectIncomplete(walk, "ann", "The node is unreachable.");
    await hand.button("Try again").click();
    await hand.ctlSays(scene.ctl, ["conf", "acl"], (rules) => rules.includes('"ann"'));
  },

  async "asks about unchecked subscriptions"(walk) {
    const json = [{ node: "n", clients: 0, subscriptions: 0, unchecked: 2, examples: [], error: "" }];
    await walk.page.route(PREVIEW, (route) => route.fulfill({ json }), { times: 1 });
    await expectIncomplete(walk, "bob", "2 could not be checked");
  },

  async "asks if a node gives no result"(walk) {
    const { browser, hand, scene } = walk;
    process.kill(scene.other.pid, "SIGKILL");
    await expectIncomplete(walk, "eve", `${scene.other.name}:`);
    await browser.inspect("incomplete");
    await hand.button("Save anyway").click();
    await hand.ctlSays(scene.ctl, ["conf", "acl"], (rules) => rules.includes('"eve"'));
  },
});
