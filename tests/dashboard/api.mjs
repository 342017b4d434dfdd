// The REST API, to prepare and check what the pages show.

import assert from "node:assert/strict";

/** Logs in, and returns a function that makes a request and returns its data. */
export async function openApi(scene) {
  const headers = { "Content-Type": "application/json" };
  const call = async (method, target, body) => {
    const response = await fetch(`${scene.url}api/v4/${target}`, { method, headers, body: JSON.stringify(body) });
    const answer = await response.json();
    assert.equal(answer.code, 0, answer.message);
    return answer.data;
  };
  const { token } = await call("POST", "auth", { username: "admin", password: scene.password });
  headers.Authorization = `Bearer ${token}`;
  return call;
}
