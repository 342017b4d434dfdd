"""MongoDB's side of the tests; it needs Debian's Python, which has pymongo and mockupdb.

usage: mongo.py fill PORT...     gives real servers a login and the documents; several become a replica set
       mongo.py mock CERT KEY    serves the documents on 27017, and over TLS on 27018
"""

import signal
import ssl
import sys

import mockupdb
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


def answer(request):
    if request.command_name != "find":
        return request.ok(ismaster=True, isWritablePrimary=True, minWireVersion=0, maxWireVersion=8)
    collection, wanted = request["find"], dict(request["filter"])
    if collection == "caseless_user":
        collection, wanted = "mqtt_user", {name: value.lower() for name, value in wanted.items()}
    found = [one for one in DOCUMENTS[collection] if wanted.items() <= one.items()]
    return request.ok(cursor={"id": 0, "ns": f"mqtt.{request['find']}", "firstBatch": found})


def mock(cert, key):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(cert, key)
    # MockupDB has no other way to take a certificate.
    ssl.wrap_socket = lambda port, **_: context.wrap_socket(port, server_side=True, do_handshake_on_connect=False)
    for port, tls in ((27018, True), (27017, False)):
        server = mockupdb.MockupDB(port=port, ssl=tls, auto_ismaster=False)
        server.autoresponds(answer)
        server.run()
    signal.pause()


if __name__ == "__main__":
    {"fill": fill, "mock": mock}[sys.argv[1]](*sys.argv[2:])
