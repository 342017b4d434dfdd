// Single sign-on against oidc-provider. Started by tests/e2e/browser/test_dashboard_sso.py.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { run } from "./run.mjs";

const BUTTON = "Log in with single sign-on";
const EXPIRED = "expired or was started in another browser";
const BAN = { as: "clientid", who: "x" };
const requested = [];
const tokens = [];

const alerted = (page, text) => page.getByRole("alert").filter({ hasText: text }).waitFor();

async function status(base, token, method, route, body) {
  const headers = { Authorization: `Bearer ${token}` };
  return (await fetch(`${base}api/v5/${route}`, { method, headers, body: JSON.stringify(body) })).status;
}

async function goToProvider({ page, hand }) {
  await page.context().clearCookies();
  await hand.button(BUTTON).click();
  await hand.field("User").waitFor();
}

async function authenticate(walk, user) {
  await goToProvider(walk);
  await walk.hand.field("User").fill(user);
  await walk.hand.field("User").press("Enter");
}

async function loggedIn({ page, hand }, user, role) {
  await hand.button(`oidc:${user}`).waitFor();
  await page.getByText("live", { exact: true }).first().waitFor();
  const session = await page.evaluate(() => JSON.parse(sessionStorage.getItem("meshmq.session")));
  assert.equal(session.role, role);
  tokens.push(session.token);
  return session.token;
}

async function logOut({ page, hand, browser }, user) {
  await browser.settle();
  await hand.button(`oidc:${user}`).click();
  await page.getByRole("menuitem", { name: "Log out" }).waitFor();
  assert.equal(await page.getByRole("menuitem").count(), 1, "there is no password to change");
  await page.getByRole("menuitem").click();
  await hand.button(BUTTON).waitFor();
}

/** Authenticates with the browser's cookies, but does not follow the last redirect. */
async function callbackOf(walk, user) {
  await goToProvider(walk);
  let address = `${walk.page.url()}?user=${user}`;
  while (address.startsWith(walk.scene.issuer))
    address = (await walk.page.request.get(address, { maxRedirects: 0 })).headers().location;
  return address;
}

await run({
  async "no role"(walk) {
    const { page, scene, browser } = walk;
    page.on("request", (request) => requested.push(request.url()));
    await page.goto(`${scene.url}#/alarms`);
    await authenticate(walk, "nora");
    await alerted(page, "no access");
    await browser.picture("refused");
    await browser.axe("login");
  },

  async "an administrator returns to the page, and logs out on all nodes"(walk) {
    await authenticate(walk, "ann");
    const token = await loggedIn(walk, "ann", "administrator");
    assert.equal(walk.page.url(), `${walk.scene.url}#/alarms`);
    assert.equal(await status(walk.scene.other, token, "POST", "banned", BAN), 200);
    await logOut(walk, "ann");
    assert.equal(await status(walk.scene.other, token, "GET", "banned"), 401);
  },

  async "a viewer named admin is neither local account"(walk) {
    const { scene, hand } = walk;
    hand.ctl(scene.ctl, "admins", "add", "oidc:admin", scene.password);
    await authenticate(walk, "admin");
    const token = await loggedIn(walk, "admin", "viewer");
    assert.equal(await status(scene.url, token, "GET", "banned"), 200);
    assert.equal(await status(scene.url, token, "POST", "banned", BAN), 403);
    const change = { old_pwd: scene.password, new_pwd: "taken-over" };
    for (const name of ["admin", "oidc:admin"])
      assert.equal(await status(scene.url, token, "POST", `users/${name}/change_pwd`, change), 403);
    await logOut(walk, "admin");
  },

  async "the callback in another browser, on another node, and repeated"(walk) {
    const { page, scene, browser } = walk;
    const callback = await callbackOf(walk, "vera");
    const cookies = await page.context().cookies(callback);
    const stranger = await browser.program.newPage({ locale: "en-US" });
    await stranger.goto(callback);
    await alerted(stranger, EXPIRED);
    await stranger.close();
    await page.goto(callback.replace(scene.url, scene.other));
    await loggedIn(walk, "vera", "viewer");
    await logOut(walk, "vera");
    assert.deepEqual(await page.context().cookies(callback), []);
    await page.context().addCookies(cookies);
    await page.goto(callback);
    await alerted(page, EXPIRED);
  },

  async "rotated keys"(walk) {
    await fetch(`${walk.scene.issuer}/test/rotate`);
    await authenticate(walk, "ann");
    await loggedIn(walk, "ann", "administrator");
    await logOut(walk, "ann");
  },

  async "nginx with a path prefix, from another name of the node"(walk) {
    const { page, scene, hand } = walk;
    hand.ctl(scene.ctl, "conf", "set", `dashboard.sso.oidc.dashboard_addr=${scene.proxy}`, "--cluster");
    await page.goto(scene.other.replace("127.0.0.1", "localhost"));
    await authenticate(walk, "vera");
    await loggedIn(walk, "vera", "viewer");
    assert.equal(page.url(), `${scene.proxy}/#/`);
  },

  async "other settings end the login, and an unreachable provider is reported"({ page, scene, hand, browser }) {
    browser.expected.push("401", "503");
    hand.ctl(scene.ctl, "conf", "set", "dashboard.sso.oidc.issuer=http://127.0.0.2:1", "--cluster");
    await hand.button(BUTTON).click();
    await alerted(page, "Local users can still log in");
  },

  async "no token in a URL"({ scene }) {
    assert.deepEqual(tokens.filter((token) => requested.join().includes(token)), []);
    const issued = await (await fetch(`${scene.issuer}/test/secrets`)).json();
    writeFileSync(scene.secrets, JSON.stringify([...tokens, ...issued]));
  },
});
