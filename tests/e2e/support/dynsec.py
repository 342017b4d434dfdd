"""What the tests of dynamic security have in common."""

import base64
import hashlib
import itertools
import json

CONTROL = "$CONTROL/dynamic-security/v1"
SEND, RECEIVE, PATTERN, LITERAL = "publishClientSend", "publishClientReceive", "subscribePattern", "subscribeLiteral"
TAGS = itertools.count()


def acl(kind, topic, allow=True, priority=0):
    return {"acltype": kind, "topic": topic, "allow": allow, "priority": priority}


def everything(*filters):
    return [acl(kind, one) for kind in (SEND, RECEIVE, PATTERN) for one in filters]


def command(name, **members):
    return {"command": name, **members}


def stored_client(name, *roles):
    """Its password is `pw`."""
    salt = b"twelve bytes"
    hashed = {"salt": salt, "password": hashlib.pbkdf2_hmac("sha512", b"pw", salt, 101)}
    hashed = {key: base64.b64encode(value).decode() for key, value in hashed.items()}
    return {"username": name, "iterations": 101, "roles": [{"rolename": role} for role in roles], **hashed}


def write_file(path, members=("ann", "bob")):
    """The administrator, and a group whose members may use room/#, but not receive room/secret."""
    document = {
        "defaultACLAccess": {SEND: False, RECEIVE: True, "subscribe": False, "unsubscribe": True},
        "clients": [stored_client("admin", "admin"), *map(stored_client, members)],
        "groups": [
            {"groupname": "site", "roles": [{"rolename": "room"}], "clients": [{"username": one} for one in members]}
        ],
        "roles": [
            {"rolename": "admin", "acls": everything("$CONTROL/#", "$other/#", "#")},
            {"rolename": "room", "acls": [*everything("room/#"), acl(RECEIVE, "room/secret", False, 1)]},
        ],
    }
    path.write_text(json.dumps(document))
    return path


def settings(path):
    return {"auth.dynsec.enable": "true", "auth.dynsec.bootstrap_file": str(path)}


class Admin:
    def __init__(self, client):
        self.client = client.connect(username="admin", password="pw", keepalive=0)
        client.subscribe(CONTROL + "/response")

    def raw(self, payload, qos=1):
        self.client.publish(CONTROL, payload, qos)
        return json.loads(self.client.receive().payload)["responses"]

    def ask(self, *commands):
        """Skips the responses to other administrators."""
        tag = str(next(TAGS))
        responses = self.raw(json.dumps({"commands": [*commands, command("tag", correlationData=tag)]}))
        while not responses or responses[-1].get("correlationData") != tag:
            responses = json.loads(self.client.receive().payload)["responses"]
        return responses[:-1]

    def do(self, name, **members):
        (response,) = self.ask(command(name, **members))
        assert "error" not in response, response
        return response.get("data")
