// usage: readings.mjs SCENE
//
// Rates, JSON and charts in the topic tree. SCENE is JSON: see tests/e2e/browser/test_dashboard_everyday.py.

import assert from "node:assert/strict";
import { openApi } from "./api.mjs";
import { PHONE, WIDE } from "./browser.mjs";
import { run } from "./run.mjs";

const row = (page, topic) => page.locator(`[role=treeitem][title="${topic}"]`);
const rowAt = (page, index, topic) => page.locator(`#topic-${index}[title="${topic}"]`).waitFor();
const publish = (topic, payload) => api("POST", "mqtt/publish", { topic, payload, qos: 1, retain: true });
let api;

/** In the page: the height of the coloured line and its widest break, as fractions of the canvas. */
function measureLine(canvas) {
  const { data, width, height } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
  const [columns, rows] = [new Set(), new Set()];
  for (let at = 0; at < width * height; at++) {
    const [red, green, blue, alpha] = data.subarray(4 * at, 4 * at + 4);
    if (alpha < 128 || Math.max(red, green, blue) - Math.min(red, green, blue) < 60) continue;
    columns.add(at % width);
    rows.add(Math.floor(at / width));
  }
  const sorted = [...columns].sort((a, b) => a - b);
  const breaks = sorted.slice(1).map((x, at) => x - sorted[at]);
  return { height: rows.size / height, gap: Math.max(...breaks) / width };
}

await run({
  async "sorts by rate, and by name again"({ page, hand, scene }) {
    api = await openApi(scene);
    for (let n = 1; n <= 30; n++) await publish(`plugs/${n}`, "on");
    await page.goto(`${scene.url}#/tree`);
    await hand.logIn("admin", scene.password);
    await page.getByText("Topics: 30").waitFor();
    await row(page, "plugs").click();
    await hand.button("Sort by rate").click();
    const flood = setInterval(() => ["plugs/27", "plugs/27", "plugs/9"].map((topic) => publish(topic, "on")), 300);
    await rowAt(page, 1, "plugs/27");
    await rowAt(page, 2, "plugs/9");
    await rowAt(page, 3, "plugs/1");
    await hand.button("Sort by rate").click();
    await rowAt(page, 1, "plugs/1");
    clearInterval(flood);
    await row(page, "plugs").click();
  },

  async "indents JSON without changing a value"({ page }) {
    await publish("meter", '{"id":12345678901234567890,"note":"a, {\\"b\\": 1}","tags":[ ],"at":[1.50]}');
    await row(page, "meter").click();
    const lines =
      ['"id": 12345678901234567890,', '"note": "a, {\\"b\\": 1}",', '"tags": [ ],', '"at": [', "  1.50", "]"];
    assert.equal(await page.locator("pre").textContent(), `{\n  ${lines.join("\n  ")}\n}`);
    await publish("meter", '{"id":7}');
    await page.locator(".legend").getByText("id 7").waitFor();
  },

  async "fits a chart to its readings, and shows an outage"({ page, browser, hand, scene }) {
    hand.ctl(scene.ctl, "streams", "create", "air", "air");
    await row(page, "meter").click();
    for (let n = 0; n < 20; n++) {
      await page.waitForTimeout(n === 10 ? 7000 : 200);
      await publish("air", JSON.stringify({ hpa: (10130 + (n % 5)) / 10, co2: 400 + n }));
    }
    await row(page, "air").click();
    await page.getByText("Stored messages: 20").waitFor();
    const chart = page.getByRole("img", { name: "Past values" });
    const box = await chart.boundingBox();
    assert.ok(box.width > 450 && box.y + box.height < WIDE.height * 0.7, JSON.stringify(box));
    await browser.picture("chart");
    const line = await chart.locator("canvas").evaluate(measureLine);
    assert.ok(line.height > 0.4 && line.gap > 0.1, JSON.stringify(line));
    await browser.axe("chart");
  },

  async "brings the chart into view on a phone"({ page, browser }) {
    await page.setViewportSize(PHONE);
    await row(page, "plugs").click();
    await row(page, "air").click();
    await page.waitForFunction(() => document.querySelector(".plot")?.getBoundingClientRect().bottom < innerHeight);
    await browser.picture("chart-phone");
  },
});
