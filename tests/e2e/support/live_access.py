"""What the tests of access changes at run time have in common."""

import itertools

from harness import PATIENCE
from mqtt_client import Client
from support.web_service import BackendTest

CLIENT_IDS = itertools.count()


def opened(node, port=None):
    return Client(node.host.connect(node.address, port or node.mqtt_port), f"c{next(CLIENT_IDS)}", 5, timeout=PATIENCE)


def login_code(node, username=None, password=None, port=None):
    client = opened(node, port)
    try:
        client.start_connect(username=username, password=password)
        return client.wait_connack()
    finally:
        client.drop()


def may_publish(client, topic):
    return client.puback_code(topic, "x") < 0x80


class LiveTest(BackendTest):
    """The service allows the password or the topic with which the path ends."""

    def answer(self, request):
        allowed = request.path.rpartition("/")[2] in (request.params.get("password"), request.params.get("topic"))
        return 200 if allowed or request.path.startswith("/v5") else 403, {"result": "allow" if allowed else "deny"}
