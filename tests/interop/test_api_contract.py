"""Schemathesis sends generated requests to every route, and checks the responses against the OpenAPI document."""

import json
import os

from harness import SceneTest, main
from kafka_cluster import installed
from rest_api import Api

SEED = os.environ.get("MESHMQ_API_SEED", "1")
EXAMPLES = os.environ.get("MESHMQ_API_EXAMPLES", "5")
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
# The API answers 501 for what EMQX has and MeshMQ lacks, and 503 for a node that does not respond.
CONFIG = """
[checks.not_a_server_error]
expected-statuses = ["2xx", "3xx", "4xx", 501, 503]
"""
# Schemathesis reuses the names that it finds in responses. On these routes it can revoke its own key, or fail to log in
# until its address is blocked, so they come last.
LOCKING_OUT = r"/(apps/|api_key/|auth$|login$|change_pwd)"
NAME = "one"
# Generated settings can name any file, so the node may write only to the directory in $0.
CONFINE = 'mount --bind "$0" "$0" && mount -o remount,bind,ro / && exec "$@"'


class Contract(SceneTest):
    def setUp(self):
        self.program = installed("schemathesis") / "bin/schemathesis"
        super().setUp()
        # Generated addresses lead nowhere, because the host has only a loopback interface.
        self.node = self.scene.node(self.scene.host(alone=True), settings={"dashboard.listener.http": "127.0.0.1:0"})
        command = ["unshare", "--mount", "sh", "-c", CONFINE, self.scene.directory, *self.node.command()]
        self.node.command = lambda: command
        self.node.start()
        self.secret = self.node.ctl("mgmt", "insert", "schemathesis", "Tests").out.split()[1]

    def populate(self):
        """An object of most kinds, so that listings have rows, and Schemathesis finds names for its paths."""
        client = self.node.client(NAME, version=5, clean=False, username=NAME)
        client.subscribe(NAME, qos=1)
        action = {"name": "data_to_webserver", "params": {"$resource": NAME}}
        for words in (
            ("resources", "create", "web_hook", "-i", NAME, "-c", '{"url": "http://127.0.0.1:1"}'),
            ("rules", "create", f'SELECT * FROM "{NAME}"', json.dumps([action]), "-i", NAME),
            ("queues", "create", NAME, NAME),
            ("streams", "create", NAME, NAME),
            ("user", "add", NAME, "secret"),
            ("acl", "add", "username", NAME, NAME, "pubsub", "allow"),
            ("banned", "add", "clientid", "banned"),
        ):
            self.node.ctl(*words)
        client.publish(NAME, "{}", qos=1, retain=True)

    def run_schemathesis(self, *options):
        url = f"http://127.0.0.1:{self.node.ports['dashboard.listener.http']}"
        command = [
            *(self.program, "--no-color", "run", "openapi.json", "--url", url, "--auth", f"schemathesis:{self.secret}"),
            *("--checks", CHECKS, "--phases", "fuzzing", "--seed", SEED, "--max-examples", EXAMPLES, "--no-shrink"),
            *("--generation-database", "none", "--generation-with-security-parameters", "false"),
            *("--suppress-health-check", "all", "--warnings", "off", "--request-timeout", 120, *options),
        ]
        done = self.node.host.run(command, 3600, check=False, env=self.scene.environment, cwd=self.scene.directory)
        print(done.stdout.rpartition("SUMMARY")[2], flush=True)
        with self.subTest(options):
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_generated_requests(self):
        self.populate()
        api = Api(self.node, "schemathesis", self.secret)
        (self.scene.directory / "openapi.json").write_text(json.dumps(api.document))
        (self.scene.directory / "schemathesis.toml").write_text(CONFIG)
        self.run_schemathesis("--exclude-path-regex", LOCKING_OUT)
        # If the key had stopped working, the documented status 401 would have hidden all later defects.
        api.data("list_nodes")
        self.run_schemathesis("--include-path-regex", LOCKING_OUT)
        self.assertTrue(self.node.running)


if __name__ == "__main__":
    main()
