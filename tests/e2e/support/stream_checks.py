"""What the tests of streams share."""

import json

from harness import eventually


def numbered(count, first=0):
    return [str(number) for number in range(first, first + count)]


def reader(node, topic_filter="$stream/log@earliest", client_id="", version=5, **options):
    client = node.client(client_id, version=version, **options)
    client.subscribe(topic_filter, qos=1)
    return client


def stats(node, name="log"):
    return eventually(lambda: json.loads(node.ctl("--json", "streams", "show", name).out).get("stats"), "its node")


def stamped(client, count):
    """The ts and payload of the next messages."""
    messages = [client.receive() for _ in range(count)]
    return [(int(dict(one.properties["user"])["ts"]), one.payload.decode()) for one in messages]
