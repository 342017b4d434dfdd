// A hook server on @grpc/grpc-js. See ../hooks/server.py, which behaves the same.
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const grpc = require("@grpc/grpc-js");
const loader = require("@grpc/proto-loader");

const settings = JSON.parse(process.argv[2]);
const form = { keepCase: true, defaults: true, longs: String, enums: String, bytes: String };
const service = loader.loadSync("exhook.proto", form)["emqx.exhook.v2.HookProvider"];
const record = (method, request) => fs.writeSync(1, JSON.stringify([method, request]) + "\n");

async function misbehave(word, call) {
  if (word === "error") throw { code: grpc.status.INTERNAL, details: "no database" };
  while (word === "hold" && !call.cancelled && !fs.existsSync("release")) await sleep(10);
}

async function publish(message, call) {
  const word = message.topic.split("/").pop();
  const payload = Buffer.from(message.payload, "base64");
  await misbehave(word, call);
  if (word === "garbage") return Buffer.from([0x22, 0x7f]);
  if (word === "drop") message.headers.allow_publish = "false";
  if (word === "move") [message.topic, message.qos] = payload.toString().split(" ");
  message.payload = Buffer.concat([payload, word === "huge" ? Buffer.alloc(2 << 20) : Buffer.from(settings.mark)]);
  return { type: word === "stop" ? "STOP_AND_RETURN" : "CONTINUE", message };
}

async function respond(method, call) {
  const { clientinfo: client, topic, message } = call.request;
  record(method, call.request);
  if (method === "OnProviderLoaded") return { hooks: settings.hooks };
  if (method === "OnClientAuthenticate") {
    await misbehave(client.username, call);
    return { type: client.username ? "CONTINUE" : "IGNORE", bool_result: client.password === "pw" };
  }
  if (method === "OnClientAuthorize") return { bool_result: !topic.startsWith("secret") };
  return method === "OnMessagePublish" ? publish(message, call) : {};
}

const handlers = {};
for (const [name, method] of Object.entries(service)) {
  const serialize = method.responseSerialize;
  method.responseSerialize = (response) => (Buffer.isBuffer(response) ? response : serialize(response));
  handlers[name] = (call, done) => respond(name, call).then((response) => done(null, response), done);
}
const [ca, cert_chain, private_key] = settings.tls.map((text) => Buffer.from(text));
const credentials = ca
  ? grpc.ServerCredentials.createSsl(ca, [{ cert_chain, private_key }], true)
  : grpc.ServerCredentials.createInsecure();
const server = new grpc.Server(settings.options);
server.addService(service, handlers);
server.bindAsync(settings.address, credentials, (error) => {
  if (error) throw error;
  record("ready", {});
});
