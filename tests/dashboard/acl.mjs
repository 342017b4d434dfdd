// usage: acl.mjs SCENE
//
// Edits ACL rules, imports users and shows a week of history. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import assert from "node:assert/strict";
import { logInAs } from "./access.mjs";
import { run } from "./run.mjs";

const NAME = "<b>zoë</b>?#%2F";
const stored = ({ hand, scene }, ...words) => JSON.parse(hand.ctl(scene.ctl, "--json", ...words));

/** In the page: whether the chart has data early and late, and a gap in the middle. */
function showsOutage() {
  const plot = document.querySelector('.plot[aria-label="Connections"]');
  const { offsetLeft, offsetTop, offsetWidth, offsetHeight } = plot.querySelector(".u-over");
  const canvas = plot.querySelector("canvas").getContext("2d");
  const y = offsetTop + offsetHeight - 8;
  const filled = (x) => canvas.getImageData(offsetLeft + x * offsetWidth, y, 1, 1).data[3] > 0;
  return filled(0.05) && !filled(0.5) && filled(0.9);
}

await run({
  async "shows seven days"({ page, browser, hand, scene }) {
    await page.goto(scene.url);
    await hand.logIn("admin", scene.password);
    await hand.choose("Time range", "Last 7 days");
    await page.waitForFunction(showsOutage);
    await browser.inspect("week");
    await page.locator("a.node-card").click();
    await page.locator(".grid-charts").waitFor();
    await hand.choose("Time range", "Last 7 days");
    await page.waitForFunction(showsOutage);
  },

  async "adds and edits a single rule"(walk) {
    const { browser, hand } = walk;
    await browser.go("/acl");
    await hand.tab("Username").click();
    await hand.button("Add rule").click();
    await hand.field("Username").fill(NAME);
    await hand.field("Topic").fill("up/#/x");
    await hand.button("Save").click();
    await hand.dialog().getByText("topic must be a valid topic filter").waitFor();
    await hand.field("Topic").fill("up/%c/#");
    await hand.confirm("Save");
    await hand.button("Edit", hand.row(NAME)).click();
    await hand.choose("Permission", "Deny");
    await hand.confirm("Save");
    const rule = { username: NAME, topic: "up/%c/#", action: "pub", access: "deny" };
    assert.deepEqual(stored(walk, "acl", "list"), [rule]);
  },

  async "adds and reorders a list"(walk) {
    const { page, browser, hand } = walk;
    const second = page.getByRole("group", { name: "Rule 2" });
    await hand.button("Add list").click();
    await hand.field("Username").fill(NAME);
    await hand.field("Topic").fill("room/#");
    await hand.choose("Operation", "Publish and subscribe");
    await hand.button("Add rule", hand.dialog()).click();
    await hand.field("Topic", second).fill("eq room/+");
    await hand.choose("Permission", "Deny", second);
    await hand.choose("Retain", "no", second);
    await second.getByRole("checkbox", { name: "0" }).uncheck();
    await hand.confirm("Save");
    await hand.button("Edit", hand.row("room/#")).click();
    await hand.button("Move up", second).click();
    await browser.inspect("list-editor");
    await hand.confirm("Save");
    assert.deepEqual(stored(walk, "acl", "lists")[0].rules, [
      { permission: "deny", action: "publish", topic: "eq room/+", qos: [1, 2], retain: false },
      { permission: "allow", action: "all", topic: "room/#" },
    ]);
    await browser.inspect("acl");
  },

  async "is read-only for a viewer"(walk) {
    const { page, hand, scene } = walk;
    hand.ctl(scene.ctl, "admins", "add", "vera", "her-password", "--role=viewer");
    await logInAs(walk, "admin", "vera", "her-password");
    await hand.tab("Username").click();
    await hand.row(NAME).nth(1).waitFor();
    assert.deepEqual(await page.locator("main .mantine-Button-root:enabled").allTextContents(), ["Refresh"]);
    await logInAs(walk, "vera", "admin", scene.password);
  },

  async "deletes rules and lists"(walk) {
    const { hand } = walk;
    stored(walk, "acl", "add", "_all", "/all/+", "sub", "deny");
    const tabs = { "up/%c/#": "Username", "room/#": "Username", "/all/+": "All clients" };
    for (const [topic, tab] of Object.entries(tabs)) {
      await hand.tab(tab).click();
      await hand.button("Delete", hand.row(topic)).click();
      await hand.confirm("Delete");
      await hand.row(topic).waitFor({ state: "detached" });
    }
    assert.deepEqual([stored(walk, "acl", "list"), stored(walk, "acl", "lists")], [[], []]);
  },

  async "imports a spreadsheet, in Chinese"({ page, browser, hand }) {
    const upload = async (buffer, outcome) => {
      await page.locator("input[type=file]").setInputFiles({ name: "users.csv", mimeType: "text/csv", buffer });
      await hand.button("导入", hand.dialog()).click();
      await hand.dialog().getByText(outcome).waitFor();
    };
    await browser.go("/users");
    await hand.tab("MQTT users").click();
    await hand.button("Language").click();
    await hand.button("导入").click();
    const sheet = `user_id;password\r\n${NAME};"a;b"\r\n;\r\n`;
    await upload(Buffer.from(sheet, "latin1"), "未导入任何用户：第 2 行：不是 UTF-8 编码");
    browser.expected.push("413");
    await upload(Buffer.alloc(800_000), "文件过大");
    await upload(Buffer.from(`\ufeff${sheet}`, "utf16le"), "新增 1 个");
    await hand.row(NAME).waitFor();
    await browser.picture("import");
    await browser.axe("import");
  },
});
