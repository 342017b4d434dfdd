"""Listings that take several slices, threads and nodes are complete and in order."""

import json

from harness import SceneTest, eventually_equal, main, wait_running
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "node.workers": "2"}


def fill(node, name, clients):
    """Returns the subscriptions in their order."""
    rows = []
    for number in range(clients):
        client_id = f"{name}{number:03}"
        filters = [f"{client_id}/{n:03}" + "/#" * (n % 2) for n in range(200)]
        node.client(client_id, keepalive=0).subscribe(*filters)
        rows += [(client_id, one) for one in filters]
    return rows


def pairs(rows):
    return [(row["clientid"], row["topic"]) for row in rows]


class Listings(SceneTest):
    def test_pages_and_commands_after_a_join(self):
        first, second = (self.scene.node(settings=SETTINGS).start() for _ in range(2))
        own = fill(first, "a", 110)
        second.ctl("cluster", "join", first.name)
        wait_running([first, second])
        everything = own + fill(second, "b", 5)
        filters = [topic for _, topic in everything]
        api = Api(first)
        for node in (first, second):
            eventually_equal(lambda: node.ctl("topics", "list").lines == filters, True, "the topics")
        self.assertTrue(second.ctl("trie", "list").lines == filters[1::2])
        self.assertTrue(pairs(json.loads(first.ctl("--json", "subscriptions", "list").out)) == own)
        self.assertIn("a077 -> a077/001/#", first.ctl("routes", "match", "a077/001/x").out)
        # Page 74 spans both nodes, and 77 is the last.
        for page in (1, 2, 74, 75, 77, 78, 4_000_000_000):
            part = slice((page - 1) * 300, page * 300)
            answer = api.raw("GET", f"/api/v5/subscriptions?limit=300&page={page}").json
            self.assertEqual(pairs(answer["data"]), everything[part])
            self.assertEqual(answer["meta"]["count"], len(everything))
        routes = api.raw("GET", "/api/v4/routes?_limit=300&_page=3").json["data"]
        self.assertEqual([row["topic"] for row in routes], filters[600:900])
        remote = api.raw("GET", f"/api/v4/nodes/{second.name}/subscriptions?_limit=300&_page=4").json["data"]
        self.assertEqual(pairs(remote), everything[-100:])
        clients = api.raw("GET", "/api/v4/clients").json["data"]
        self.assertEqual([row["clientid"] for row in clients], sorted(dict(everything)))
        self.assertEqual(first.ctl("clients", "show", "", code=1).out, "Not Found.\n")


if __name__ == "__main__":
    main()
