"""Sparkplug B in rules, against pysparkplug."""

import json
import subprocess

from harness import PATIENCE, SceneTest, eventually, main
from kafka_cluster import ROOT, installed

INTEGERS = {
    **{f"INT{bits}": -(2 ** (bits - 1)) for bits in (8, 16, 32, 64)},
    **{f"UINT{bits}": 2**bits - 1 for bits in (8, 16, 32, 64)},
}
SCALARS = {**INTEGERS, "FLOAT": 1.5, "DOUBLE": -0.1, "BOOLEAN": False, "STRING": "é"}
DECODED = {**SCALARS, "TEXT": "", "UUID": "0-1", "BYTES": "AP8=", "DATETIME": 1735689600000, "INT16_ARRAY": "/v8DAA=="}
FIELDS = [*["int", "int", "int", "long"] * 2, "float", "double", "boolean", "string"]
DECODE = """FOREACH spb_decode(payload) AS p, p.metrics AS m DO m.name AS name, spb_value(m) AS value
            FROM "spBv1.0/+/DDATA/+/+" """


class Sparkplug(SceneTest):
    def setUp(self):
        self.peer = [installed("sparkplug") / "bin/python", ROOT / "tests/interop/sparkplug_peer.py"]
        super().setUp()
        self.node = self.scene.node(self.scene.host(alone=True)).start()
        self.client = self.node.client("observer")
        self.client.subscribe("out")

    def republish(self, sql, template):
        action = {"name": "republish", "params": {"target_topic": "out", "payload_tmpl": template}}
        self.node.ctl("rules", "create", "--dialect", "5", sql, json.dumps([action]))

    def start_edge_node(self):
        """Returns its two births."""
        observer = self.node.client("births")
        observer.subscribe("spBv1.0/works/NBIRTH/#", "spBv1.0/works/DBIRTH/#")
        self.output = self.scene.directory / "edge.out"
        with open(self.output, "w") as output:
            command = [*self.peer, self.node.mqtt_port]
            self.edge = self.scene.spawn(self.node.host, command, stdin=subprocess.PIPE, stdout=output)
        return [observer.receive(), observer.receive()]

    def send_data(self):
        print(file=self.edge.stdin, flush=True)

    def test_names_and_types_come_from_the_birth(self):
        self.republish(DECODE, "${.}")
        self.start_edge_node()
        self.send_data()
        results = map(json.loads, self.client.receive_payloads(len(DECODED)))
        self.assertEqual({result["name"]: result["value"] for result in results}, DECODED)

    def test_births_and_the_will_survive_a_round_trip(self):
        self.republish('SELECT spb_encode(json_encode(spb_decode(payload))) AS p FROM "spBv1.0/#"', "${p}")
        births = self.start_edge_node()
        self.assertEqual([self.client.receive().payload for _ in births], [birth.payload for birth in births])
        deaths = self.node.client("deaths")
        deaths.subscribe("spBv1.0/works/NDEATH/line")
        self.edge.kill()
        self.assertEqual(self.client.receive().payload, deaths.receive().payload)

    def test_it_decodes_what_a_rule_encodes(self):
        self.republish('SELECT spb_encode(payload) AS p FROM "in"', "${p}")
        # pysparkplug refuses these two if they are extended to 32 bits, as Eclipse Tahu and spb_encode extend them.
        values = {**SCALARS, "INT8": 2**7, "INT16": 2**15}
        metrics = [
            {"name": name, "datatype": datatype, f"{field}_value": value}
            for datatype, ((name, value), field) in enumerate(zip(values.items(), FIELDS), 1)
        ]
        self.client.publish("in", json.dumps({"timestamp": 1, "seq": 0, "metrics": metrics}))
        decoded = self.node.host.run([*self.peer, "--decode", self.client.receive().payload.hex()], PATIENCE)
        self.assertEqual(json.loads(decoded.stdout), SCALARS)

    def test_it_understands_the_request_for_a_rebirth(self):
        self.node.ctl("conf", "set", "rule_engine.sparkplug_rebirth=on")
        self.start_edge_node()
        self.republish(DECODE, "${.}")
        self.send_data()
        eventually(lambda: '{"Node Control/Rebirth": true}' in self.output.read_text(), "the command arrives")


if __name__ == "__main__":
    main()
