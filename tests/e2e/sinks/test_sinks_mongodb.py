"""Rules write to MongoDB."""

import json
import unittest

from support import database_servers
from harness import SceneTest, eventually_equal, main
from support.sink_checks import HOSTILE, SinkChecks
from support.sink_servers import GOOD
from support.sink_situations import Situations, wait_figure


class MongoDb(database_servers.Mongod):
    type = "backend_mongo"
    config = {"server": "127.0.0.1", "database": "mqtt", "username": "meshmq", "password": database_servers.SECRET}
    action = {"name": "data_to_mongo", "params": {"collection": "in${level}", "payload_tmpl": '{"v": "${payload}"}'}}

    def command_result(self, command):
        client = f"pymongo.MongoClient('mongodb://meshmq:{database_servers.SECRET}@127.0.0.1')"
        script = f"import json, pymongo; print(json.dumps({client}.mqtt.command({command!r}), default=repr))"
        return json.loads(self.run("/usr/bin/python3", "-c", script))

    def fill(self):
        super().fill()
        self.command_result({"create": "inx y", "validator": {"v": {"$type": "int"}}})
        self.command_result({"create": "view", "viewOn": "in1"})

    def clear(self):
        self.command_result({"delete": "in1", "deletes": [{"q": {}, "limit": 0}]})

    def documents(self, collection):
        return self.command_result({"find": collection, "batchSize": 10_000})["cursor"]["firstBatch"]

    def stored(self):
        return [document["v"].encode() for document in self.documents("in1")]


needs_mongod = unittest.skipUnless(database_servers.MONGOD, "Debian has no mongod: name one in MESHMQ_MONGOD")


@needs_mongod
class Delivery(SinkChecks, SceneTest):
    kind, refusal, hostile = MongoDb, "failed validation", HOSTILE

    def test_the_example_of_the_manual(self):
        self.follow_manual("mongodb")
        read = lambda: [(one["device"], one["temp"], one["at"][:8]) for one in self.server.documents("readings")]
        eventually_equal(read, [("boiler", 21.5, "datetime")], "the documents")

    def test_rejects_what_is_no_document_and_a_duplicate_of_an_own_id(self):
        self.sink({"collection": "in1", "payload_tmpl": "${payload}"})
        self.device.publish_all(GOOD, ['{"_id": 1, "v": "a"}', '{"_id": 1, "v": "b"}', "", "[1]", "{", '{"v": "c"}'])
        self.wait_stored([b"a", b"c"])
        wait_figure(self.node, "dead_letters", 4)

    def test_rejects_two_objects_in_one_payload(self):
        self.sink({"collection": "in1", "payload_tmpl": "${payload}"})
        self.device.publish_all(GOOD, ['{"v": "a"}\n{"v": "b"}', '{"v": "c"} x', '{"v": "d"}\r\n\0'])
        wait_figure(self.node, "dead_letters", 2)
        self.wait_stored([b"d"])


@needs_mongod
class Mistakes(Situations, SceneTest):
    kind, broken = MongoDb, {"collection": "view"}


if __name__ == "__main__":
    main()
