"""Awkward values arrive unchanged in every destination. MESHMQ_SEED selects other ones."""

import base64
import json
import os
import random

from harness import SceneTest, main
from sinks.test_sink_servers_bridge import Broker
from sinks.test_sinks_mongodb import MongoDb, needs_mongod
from support import sink_servers as servers
from support.sink_servers import GOOD, SECRET
from support.sink_situations import SinkScene, wait_figure

SEED = int(os.environ.get("MESHMQ_SEED", 1))
TEXTS = [*"\"'\\,= \t\r\n\0{}[]:%?ü中\U0001f600\ufffd", "\\u0041", "${payload}", "$1", "null", "1e400", str(2**64 + 1)]
NOT_UTF8 = [b"\xff", b"\x80", b"\xc0\x80", b"\xed\xa0\x80", b"\xf0\x9f"]
INTEGERS = [sign * (2**bits + step) for sign in (1, -1) for bits in (0, 31, 53, 63, 64, 100) for step in (-1, 0, 1)]
SCALARS = [*INTEGERS, 0.1, 5e-324, 1.7976931348623157e308, 1e22, True, None, "", *TEXTS]
NAMES = ["a", "ü", "", "a.b", '"', "$code", "$timestamp", "$numberLong", "$oid", "$type", "$meshmqLiteral"]


def awkward_payloads(binary):
    chance, pieces = random.Random(SEED), [text.encode() for text in TEXTS] + NOT_UTF8 * binary
    mixed = [b"".join(chance.choices(pieces, k=chance.randint(2, 12))) for _ in range(100)]
    return list(dict.fromkeys(pieces + mixed))


def awkward_value(chance, depth=3):
    if depth == 0 or chance.random() < 0.2:
        return chance.choice(SCALARS)
    members = {name: awkward_value(chance, depth - 1) for name in chance.sample(NAMES, chance.randint(0, 3))}
    return members if chance.random() < 0.7 else list(members.values())


class TypedMongoDb(MongoDb):
    """Shows a value that JSON lacks as {"bson": [its type, its text]}."""

    SCRIPT = f"""
import base64, json, pymongo
def plain(v):
    kind = type(v).__name__
    if kind in ("dict", "list"):
        return {{name: plain(one) for name, one in v.items()}} if kind == "dict" else list(map(plain, v))
    if kind in ("int", "Int64", "float", "str", "bool", "NoneType"):
        return v
    return {{"bson": [kind, base64.b64encode(v).decode() if kind == "bytes" else str(v)]}}
client = pymongo.MongoClient("mongodb://meshmq:{SECRET}@127.0.0.1")
print(json.dumps([plain(one["v"]) for one in client.mqtt.in1.find()]))
"""

    def values(self):
        def typed(members):
            kind, text = members.get("bson", (None, None))
            if kind == "Decimal128" and "E" not in text:
                return int(text)
            return base64.b64decode(text) if kind == "bytes" else (kind, text) if kind else members

        return json.loads(self.run("/usr/bin/python3", "-c", self.SCRIPT), object_hook=typed)

    def stored(self):
        return [value.encode() if isinstance(value, str) else value for value in self.values()]


class RoundTrip(SinkScene):
    binary = True

    def test_awkward_payloads(self):
        self.sink()
        self.device.publish_all(GOOD, awkward_payloads(self.binary))
        self.wait_stored(awkward_payloads(self.binary))


class Webhook(RoundTrip, SceneTest):
    kind = servers.WebServer


class InfluxDb(RoundTrip, SceneTest):
    kind, binary = servers.Influx, False  # its query results are JSON


class PostgreSql(RoundTrip, SceneTest):
    kind = servers.Postgres


class MySql(RoundTrip, SceneTest):
    kind = servers.MariaDb


class Redis(RoundTrip, SceneTest):
    kind = servers.Redis


class Kafka(RoundTrip, SceneTest):
    kind = servers.Kafka


class Bridge(RoundTrip, SceneTest):
    kind = Broker


@needs_mongod
class Mongo(RoundTrip, SceneTest):
    kind = TypedMongoDb
    DATES = 'SELECT mongo_date(payload.ms) AS v FROM "t/#"'

    def store(self, template, payloads, *sql, **config):
        self.sink({"collection": "in1", "payload_tmpl": template}, *sql, **config)
        self.device.publish_all(GOOD, payloads)
        wait_figure(self.node, "written", len(payloads))
        return self.server.values()

    def test_awkward_documents(self):
        chance = random.Random(SEED)
        values = SCALARS + [awkward_value(chance) for _ in range(100)]
        payloads = [json.dumps({"v": value}) for value in values]
        self.assertEqual(self.store("${payload}", payloads, literal_payloads=True), values)

    def test_types_without_an_option(self):
        expected = {
            b"18446744073709551617": 2**64 + 1,
            b"1e400": ("Decimal128", "1E+400"),
            b"1" * 35: float("1" * 35),
            b"1e9999": "1e9999",
            b'"caf\xe9\\n\\ud83d\\ude00"': b"caf\xe9\n\xf0\x9f\x98\x80",
            b'{"\xff": 1}': {"\ufffd": 1},
            b'{"$code": "E12"}': ("Code", "E12"),
        }
        self.assertEqual(self.store("${payload}", [b'{"v": %s}' % text for text in expected]), [*expected.values()])
        self.node.wait_log("literal_payloads = true")

    def test_literal_payloads_keep_dates_and_the_types_of_the_template(self):
        template = '{"v": [{"$numberLong": "${level}"}, ${payload}]}'
        stored = self.store(template, ['{"$date": 1000}', '{"$date": "today"}'], literal_payloads=True)
        self.assertEqual(stored, [[1, ("datetime", "1970-01-01 00:00:01")], [1, {"$date": "today"}]])

    def test_mongo_date_is_text_by_default(self):
        self.assertEqual(self.store("", ['{"ms": 0}'], self.DATES), ["ISODate(1970-01-01T00:00:00.000Z)"])
        self.node.wait_log("native_dates = true")

    def test_native_dates(self):
        stored = self.store("", ['{"ms": 1700000000123}', '{"ms": -100000000000}'], self.DATES, native_dates=True)
        self.assertEqual(stored, [("datetime", "2023-11-14 22:13:20.123000"), ("datetime", "1966-10-31 14:13:20")])

    def test_a_corrected_action_gets_the_original_bytes(self):
        self.sink({"collection": "view"})
        self.device.publish(GOOD, b"\xff" * 2000, qos=1)
        self.node.ctl("rules", "update", "out", "-a", self.actions(self.server.action["params"]))
        self.wait_stored([b"\xff" * 2000])


if __name__ == "__main__":
    main()
