// oidc-provider on 127.0.0.2:9000, which for a browser is another site than 127.0.0.1. Its argument is JSON:
// `secret`, `redirects`, and for HTTPS `cert` and `key`. Users need no password.

import { generateKeyPairSync, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import Provider from "oidc-provider";

const { secret, redirects, cert, key } = JSON.parse(process.argv[2]);
const issuer = `${cert ? "https" : "http"}://127.0.0.2:9000`;
const GROUPS = { ann: ["staff", "mqtt-admins"], vera: ["mqtt-viewers"], admin: ["mqtt-viewers"], nora: ["staff"] };
const REFUSAL = { error: "access_denied", error_description: "not now" };
const FORM = '<link rel="icon" href="data:,"><form><input name="user" aria-label="User"></form>';
/** Codes, verifiers and tokens, which no log may contain. */
const secrets = [];

function claimsOf(sub) {
  const name = sub.replace("id-", "");
  const roles = ["ops"];
  const others = { mqtt_role: "viewer", realm_access: { roles }, "https://example.com/roles": roles };
  return { sub, preferred_username: name, groups: GROUPS[name], ...others };
}

function withNewKey() {
  const jwk = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
  const made = new Provider(issuer, {
    clients: [{ client_id: "meshmq", client_secret: secret, redirect_uris: redirects }],
    jwks: { keys: [{ ...jwk, kid: randomUUID() }] },
    pkce: { required: () => true },
    claims: {
      profile: ["preferred_username"],
      groups: ["groups", "mqtt_role", "realm_access", "https://example.com/roles"],
    },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, accountId) => ({ accountId, claims: () => claimsOf(accountId) }),
  });
  made.on("grant.success", ({ body, oidc }) =>
    secrets.push(body.access_token, body.id_token, oidc.params.code, oidc.params.code_verifier),
  );
  return made;
}

let provider = withNewKey();

async function interact(request, response, user) {
  if (!user) return response.setHeader("Content-Type", "text/html").end(FORM);
  if (user === "cancel") return provider.interactionFinished(request, response, REFUSAL);
  const accountId = `id-${user}`;
  const grant = new provider.Grant({ accountId, clientId: "meshmq" });
  grant.addOIDCScope("openid profile groups");
  const consent = { grantId: await grant.save() };
  await provider.interactionFinished(request, response, { login: { accountId }, consent });
}

function serve(request, response) {
  const { pathname, searchParams } = new URL(request.url, issuer);
  if (pathname.startsWith("/interaction/")) return interact(request, response, searchParams.get("user"));
  if (pathname === "/test/secrets") return response.end(JSON.stringify(secrets));
  if (pathname !== "/test/rotate") return provider.callback()(request, response);
  provider = withNewKey();
  response.end();
}

const server = cert ? https.createServer({ cert: readFileSync(cert), key: readFileSync(key) }) : http.createServer();
server.on("request", serve).listen(9000, "127.0.0.2");
