"""The server situations of sink_situations.py for MongoDB."""

from harness import SceneTest, main
from support.sink_situations import ServerSituations
from sinks.test_sinks_mongodb import MongoDb, needs_mongod


@needs_mongod
class Server(ServerSituations, SceneTest):
    kind, settings = MongoDb, {"username": "writer", "auth_source": "mqtt"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.command_result({"createUser": "writer", "pwd": MongoDb.config["password"], "roles": ["readWrite"]})

    def set_read_only(self, on):
        self.server.command_result({"updateUser": "writer", "roles": ["read" if on else "readWrite"]})

    def set_incompatible(self, on):
        self.server.command_result({"collMod": "in1", "validator": {"site": {"$exists": True}} if on else {}})

    def assert_all_arrive(self):
        super().assert_all_arrive()
        self.assertEqual(len(self.server.stored()), len(self.sent), "a retry inserts nothing twice")


if __name__ == "__main__":
    main()
