"""MongoDB's side of the tests; it needs Debian's Python, which has pymongo and mockupdb.

usage: mongo.py fill PORT...     gives real servers a login and the documents; several become a replica set
       mongo.py settle PORT...   waits until all members of that replica set have applied a new write
       mongo.py mock CERT KEY CA serves the documents on 27017, on 27018 over mutual TLS, and on 27019 as the
                                 replica set `plant`, which requires the login
"""

import base64
import contextlib
import hashlib
import hmac
import signal
import ssl
import sys

import pymongo

HASHED = {"password": "f2ef7f9aedb2c3b5040bc16691a1177758a92ad91e1ee77770215a332bf6099f", "salt": "salt"}
DOCUMENTS = {
    "mqtt_user": [
        {"username": "ann", "is_superuser": "true", **HASHED},
        {"username": "o'hara, (jr) ü", **HASHED},
        {"username": "chief", "is_superuser": True, **HASHED},
    ],
    "mqtt_acl": [
        {"username": "ann", "publish": ["up/%u"], "subscribe": ["down/#"]},
        {"username": "$all", "pubsub": ["room"]},
    ],
    "accounts": [
        {"username": name, "digest": hashlib.sha256(b"naclpw").hexdigest(), "salt": "nacl", "is_superuser": flag}
        for name, flag in (("van", False), ("chief", 1), ("broken", False))
    ],
    "grants": [
        {"username": "van", "permission": "deny", "action": "publish", "topic": "vans/van/route"},
        {"username": "van", "permission": "allow", "action": "all", "topics": ["a", "vans/${username}/#"],
         "qos": [0, 1], "retain": False},
        {"username": "broken", "permission": "deny", "action": "write", "topics": ["a"]},
    ],
}


def fill(*ports):
    hosts = [f"127.0.0.1:{port}" for port in ports]
    client = pymongo.MongoClient(hosts[0])
    if len(hosts) > 1:
        members = [{"_id": number, "host": host} for number, host in enumerate(hosts)]
        quick = {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500}
        client.admin.command("replSetInitiate", {"_id": "mqtt", "members": members, "settings": quick})
        client = pymongo.MongoClient(hosts, replicaSet="mqtt")
    client.admin.command("createUser", "meshmq", pwd="node-secret", roles=["root"])
    client.admin.authenticate("meshmq", "node-secret")
    on_all_disks = pymongo.WriteConcern(w=len(hosts), j=True)
    for collection, documents in DOCUMENTS.items():
        client.mqtt.get_collection(collection, write_concern=on_all_disks).insert_many(documents)


def settle(*ports):
    client = pymongo.MongoClient([f"127.0.0.1:{port}" for port in ports], replicaSet="mqtt")
    probes = client.mqtt.get_collection("probes", write_concern=pymongo.WriteConcern(w=len(ports)))
    while True:
        # A former primary may accept the connection before it steps down.
        with contextlib.suppress(pymongo.errors.PyMongoError):
            return probes.insert_one({})


def answer(request, **hello):
    if request.command_name != "find":
        return request.ok(ismaster=True, isWritablePrimary=True, minWireVersion=0, maxWireVersion=8, **hello)
    collection, wanted = request["find"], dict(request["filter"])
    if collection == "caseless_user":
        collection, wanted = "mqtt_user", {name: value.lower() for name, value in wanted.items()}
    documents = DOCUMENTS.get(collection, []) if request["$db"] == "mqtt" else []
    found = [one for one in documents if wanted.items() <= one.items()]
    return request.ok(cursor={"id": 0, "ns": f"mqtt.{request['find']}", "firstBatch": found})


class Protected:
    """Answers queries only on connections that have logged in as fill()'s user, by SCRAM-SHA-256."""

    SALT, ROUNDS = b"s" * 28, 4096

    def __init__(self):
        self.first_messages, self.logged_in = {}, set()
        salted = hashlib.pbkdf2_hmac("sha256", b"node-secret", self.SALT, self.ROUNDS)
        self.client_key = hmac.digest(salted, b"Client Key", "sha256")
        self.server_key = hmac.digest(salted, b"Server Key", "sha256")

    def answer(self, request):
        if request.command_name in ("saslStart", "saslContinue"):
            step = self.challenge if request.command_name == "saslStart" else self.verify
            if reply := step(request, request["payload"].decode()):
                return request.ok(conversationId=1, done=step == self.verify, payload=reply.encode())
            return request.command_err(18, "Authentication failed.")
        if request.command_name == "find" and request.client_port not in self.logged_in:
            return request.command_err(13, "command find requires authentication")
        return answer(request, setName="plant", hosts=["127.0.0.1:27019"], saslSupportedMechs=["SCRAM-SHA-256"])

    def challenge(self, request, first):
        if request.namespace != "admin" or not first.startswith("n,,n=meshmq,"):
            return None
        reply = f"r={first.partition(',r=')[2]}mock,s={base64.b64encode(self.SALT).decode()},i={self.ROUNDS}"
        self.first_messages[request.client_port] = f"{first.removeprefix('n,,')},{reply}"
        return reply

    def verify(self, request, final):
        final, _, proof = final.partition(",p=")
        transcript = f"{self.first_messages[request.client_port]},{final}".encode()
        signature = hmac.digest(hashlib.sha256(self.client_key).digest(), transcript, "sha256")
        if base64.b64decode(proof) != bytes(a ^ b for a, b in zip(self.client_key, signature)):
            return None
        self.logged_in.add(request.client_port)
        return "v=" + base64.b64encode(hmac.digest(self.server_key, transcript, "sha256")).decode()


def mock(cert, key, ca):
    import mockupdb  # Debian 13 lacks it, and fill() works without it

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(cert, key)
    context.load_verify_locations(ca)
    context.verify_mode = ssl.CERT_REQUIRED
    # MockupDB has no other way to take a certificate.
    ssl.wrap_socket = lambda port, **_: context.wrap_socket(port, server_side=True, do_handshake_on_connect=False)
    for port, responder in ((27019, Protected().answer), (27018, answer), (27017, answer)):
        server = mockupdb.MockupDB(port=port, ssl=port == 27018, auto_ismaster=False)
        server.autoresponds(responder)
        server.run()
    signal.pause()


if __name__ == "__main__":
    {"fill": fill, "settle": settle, "mock": mock}[sys.argv[1]](*sys.argv[2:])
