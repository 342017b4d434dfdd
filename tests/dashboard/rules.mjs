// usage: rules.mjs SCENE
//
// Creates a webhook and a rule through the pages. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { logInAs } from "./access.mjs";
import { run } from "./run.mjs";

const MARKUP = "<b>hot</b> & ${humid}";
const requests = [];
const webhook = createServer(async (request, response) => {
  let body = "";
  for await (const chunk of request) body += chunk;
  if (body) requests.push([request.headers.authorization, JSON.parse(body)]);
  response.setHeader("Connection", "close").end();
});
await once(webhook.listen(0, "127.0.0.1"), "listening");
const { port } = webhook.address();

async function publish(scene, temps) {
  const post = async (target, body, headers) => {
    const response = await fetch(`${scene.url}api/v4/${target}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", ...headers },
      body: JSON.stringify(body),
    });
    const answer = await response.json();
    assert.equal(answer.code, 0);
    return answer.data;
  };
  const { token } = await post("auth", { username: "admin", password: scene.password });
  for (const temp of temps) {
    const message = { topic: "t/1", qos: 1, clientid: "sensor", payload: JSON.stringify({ temp }) };
    await post("mqtt/publish", message, { Authorization: `Bearer ${token}` });
  }
}

const cell = (hand, row, column, text) =>
  hand.row(row).locator(`td[data-label="${column}"]`).getByText(text, { exact: true });

await run({
  async "creates a resource"({ page, browser, hand, scene }) {
    await page.goto(`${scene.url}#/sinks`);
    await hand.logIn("admin", scene.password);
    await hand.button("New resource").click();
    await hand.field("ID").fill("hook");
    await hand.field("url").fill(`http://127.0.0.1:${port}/in`);
    await hand.button("Test connection").click();
    await page.getByText("The connection works.").waitFor();
    await new Promise((closed) => webhook.close(closed));
    await hand.button("Test connection").click();
    await page.locator("main").getByRole("alert").waitFor();
    await browser.picture("resource");
    await hand.button("Save").click();
    await hand.row("hook").getByText("web_hook").waitFor();
  },

  async "tests a rule as it is typed"({ page, browser, hand }) {
    await browser.go("/rules");
    await hand.button("New rule").click();
    const result = page.getByRole("region", { name: "Result" });
    await hand.field("SQL").fill('SELECT payload.temp AS temp\nFROM "t/#" WHERE > 30');
    await result.getByText("line 2, column 18").waitFor();
    assert.equal(await result.locator("pre").textContent(), `FROM "t/#" WHERE > 30\n${" ".repeat(17)}^`);
    await hand.field("Input").fill(JSON.stringify({ topic: "t/1", payload: '{"temp": 21.5}' }));
    await hand.field("SQL").fill('SELECT payload.temp AS temp FROM "t/#" WHERE temp > 30');
    await result.getByText("No match").waitFor();
    await hand.field("SQL").fill('SELECT payload.temp AS temp FROM "t/#" WHERE temp > 20');
    await result.getByText('"temp": 21.5').waitFor();
  },

  async "creates the rule"({ page, browser, hand }) {
    await hand.field("ID").fill("warm");
    await hand.field("Description").fill(MARKUP);
    await hand.choose("Add an action", "data_to_webserver");
    await hand.choose("Resource", "hook");
    await hand.field("headers").fill("{");
    await hand.button("Save").click();
    await page.getByText("headers: not valid JSON").waitFor();
    await hand.field("headers").fill('{"authorization": "Bearer old"}');
    await browser.picture("rule");
    await browser.axe("rule");
    await hand.button("Save").click();
    await hand.row("warm").getByText(MARKUP).waitFor();
  },

  async "edits the rule"({ page, hand }) {
    await page.getByRole("link", { name: "warm" }).click();
    assert.equal(await hand.field("headers").inputValue(), '{"authorization":"Bearer old"}');
    await hand.field("headers").fill('{"authorization": "Bearer s3cret"}');
    await hand.button("Save").click();
    await hand.row("warm").waitFor();
  },

  async "shows the backlog while the webhook is down"({ page, browser, hand, scene }) {
    await publish(scene, [10, 31, 32, 33]);
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "warm", "Matched", "4"));
    await cell(hand, "warm", "Passed", "3").waitFor();
    await browser.picture("rules");
    await browser.go("/sinks");
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Backlog", "3"));
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Last error", /connect/i));
    await cell(hand, "hook", "Status", "failing").waitFor();
    await browser.picture("sinks");
    await browser.axe("sinks");
    await hand.button("Discard backlog").click();
    await hand.confirm("Discard backlog");
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Backlog", "0"));
  },

  async "delivers when the webhook is back"({ page, hand, scene }) {
    const enabled = page.getByRole("switch", { name: "Enabled hook" });
    await enabled.dispatchEvent("click");
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Status", "stopped"));
    await publish(scene, [34]);
    await once(webhook.listen(port, "127.0.0.1"), "listening");
    await enabled.dispatchEvent("click");
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Written", "1"));
    assert.deepEqual(requests, [["Bearer s3cret", { temp: 34 }]]);
  },

  async "shows, replays and drops dead letters"({ page, browser, hand, scene }) {
    const rejects = (_, response) => {
      response.statusCode = 422;
    };
    webhook.prependListener("request", rejects);
    await publish(scene, [41, 42]);
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Dead letters", "2"));
    webhook.off("request", rejects);
    await browser.go("/sinks/hook");
    await page.getByRole("row").filter({ hasText: ":41}" }).getByRole("button", { name: "Replay" }).click();
    await hand.pressUntil(hand.button("Refresh"), page.getByText("Dead letters: 1."));
    await browser.picture("dead-letters");
    await browser.axe("dead-letters");
    await hand.button("Drop all").click();
    await hand.confirm("Drop all");
    await browser.go("/sinks");
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Dead letters", "0"));
    await hand.pressUntil(hand.button("Refresh"), cell(hand, "hook", "Written", "2"));
  },

  async "is read-only for a viewer"({ page, browser, hand, scene }) {
    hand.ctl(scene.ctl, "admins", "add", "vera", "her-password");
    hand.ctl(scene.ctl, "admins", "role", "vera", "viewer");
    await logInAs({ page, hand }, "admin", "vera", "her-password");
    await page.getByText("You are a viewer").waitFor();
    for (const to of ["/sinks", "/sinks/hook", "/rules", "/rules/warm"]) {
      await browser.go(to);
      const inputs = "main :is(form :is(input, textarea), [role=switch], .mantine-Button-root):enabled";
      assert.deepEqual(await page.locator(inputs).allTextContents(), to === "/rules/warm" ? [] : ["Refresh"]);
      if (to === "/sinks/hook") await browser.picture("resource-viewer");
    }
    assert.equal(await hand.field("headers").inputValue(), '{"authorization":"******"}');
    await logInAs({ page, hand }, "vera", "admin", scene.password);
  },

  async "deletes both"({ browser, hand }) {
    for (const [to, id] of Object.entries({ "/rules": "warm", "/sinks": "hook" })) {
      await browser.go(to);
      await hand.button("Delete", hand.row(id)).click();
      await hand.confirm("Delete");
      await hand.row(id).waitFor({ state: "detached" });
    }
  },
});
