// MQTT.js as a consumer of the queue `jobs`: appends each job to a file before it is acknowledged.
// usage: node queue_worker.mjs HOST PORT FILE

import fs from "node:fs";
import mqtt from "mqtt";

const [host, port, path] = process.argv.slice(2);
const file = fs.openSync(path, "a");
const client = mqtt.connect({ host, port: Number(port), protocolVersion: 5 });
client.on("error", (error) => console.error(error.message));
client.handleMessage = (packet, acknowledge) => {
  fs.writeSync(file, `${packet.payload}\n`);
  acknowledge();
};
client.subscribe("$queue/jobs", { qos: 1 });
