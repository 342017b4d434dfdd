// usage: queues.mjs SCENE
//
// Manages queues and looks into backlogs. SCENE is JSON: see tests/e2e/support/browser_steps.py.

import { run } from "./run.mjs";

const shows = ({ hand, scene }, queue, text) =>
  hand.ctlSays(scene.ctl, ["queues", "show", queue], (said) => said.includes(text));

/** Opens a backlog of the queue `jobs`, and empties it with this button. */
async function clear({ page, browser, hand }, backlog, action) {
  await page.reload();
  await hand.button(backlog, hand.row("jobs")).click();
  await hand.row("<b>poison</b>").waitFor();
  await browser.picture(action);
  await hand.button(action).click();
  await hand.button(action, page.getByRole("dialog", { name: action })).click();
  await page.getByText("0 of 0 messages").waitFor();
}

await run({
  async "declares, edits and deletes a queue"(walk) {
    const { page, browser, hand, scene } = walk;
    await page.goto(`${scene.url}#/queues`);
    await hand.logIn("admin", scene.password);
    await hand.button("New queue").click();
    await hand.field("Name", hand.dialog()).fill("mail");
    await hand.field("Topic filter", hand.dialog()).fill("mail/+");
    await hand.choose("Dispatch strategy", "hash_topic");
    await hand.confirm("Save");
    await shows(walk, "mail", "dispatch_strategy = hash_topic");
    await hand.button("Edit", hand.row("mail/+")).click();
    await hand.field("Maximum size").fill("1MB");
    await hand.confirm("Save");
    await shows(walk, "mail", "max_shard_message_bytes = 1MB");
    await browser.inspect("queues");
    await hand.button("Delete", hand.row("mail/+")).click();
    await hand.confirm("Delete");
    await hand.row("mail/+").waitFor({ state: "detached" });
  },

  async "requeues a dead letter and purges it"(walk) {
    await clear(walk, "Dead letters", "Requeue");
    await clear(walk, "Backlog", "Purge");
    await shows(walk, "jobs", "messages=0, inflight=0, consumers=0, dead_letters=0");
  },

  async "retries a dead letter of the second page"(walk) {
    const { page, hand } = walk;
    await page.reload();
    await hand.button("Dead letters", hand.row("large")).click();
    await hand.button("Next page", hand.dialog()).click();
    await page.getByText("3 of 23 messages").waitFor();
    await hand.button("Retry").first().click();
    await shows(walk, "large", "messages=1, inflight=0, consumers=0, dead_letters=22");
  },

  async "shows the backlog of a session"({ browser, hand }) {
    await browser.go("/clients/crashes");
    await hand.button("Backlog").click();
    await hand.row("<b>poison</b>").getByText("In flight").waitFor();
  },
});
