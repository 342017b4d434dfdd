"""An edge node and a decoder on pysparkplug, which run in its own environment.

usage: sparkplug_peer.py PORT | --decode HEX

The edge node publishes VALUES by alias and without types, and prints the names and values of the commands it receives.
"""

import dataclasses
import datetime
import json
import sys

import pysparkplug as psp

VALUES = {
    **{f"INT{bits}": -(2 ** (bits - 1)) for bits in (8, 16, 32, 64)},
    **{f"UINT{bits}": 2**bits - 1 for bits in (8, 16, 32, 64)},
    **{"FLOAT": 1.5, "DOUBLE": -0.1, "BOOLEAN": False, "STRING": "é", "TEXT": "", "UUID": "0-1", "BYTES": b"\0\xff"},
    "DATETIME": datetime.datetime(2025, 1, 1, tzinfo=datetime.timezone.utc),
    "INT16_ARRAY": (-2, 3),
}


def describe(payload):
    return json.dumps({metric.name: metric.value for metric in payload.metrics})


def run_edge_node(port):
    metrics = [
        psp.Metric(timestamp=1, name=kind, datatype=psp.DataType[kind], value=value, alias=alias)
        for alias, (kind, value) in enumerate(VALUES.items())
    ]
    client = psp.Client(client_id="edge")
    node = psp.EdgeNode("works", "line", [], client, lambda _, message: print(describe(message.payload), flush=True))
    node.register(psp.Device("press", metrics))
    node.connect("127.0.0.1", port=port)
    topic = psp.Topic(message_type=psp.MessageType.DDATA, group_id="works", edge_node_id="line", device_id="press")
    for seq, _ in enumerate(sys.stdin, 2):
        payload = psp.DData(timestamp=2, seq=seq, metrics=[dataclasses.replace(one, name=None) for one in metrics])
        client.publish(psp.Message(topic=topic, payload=payload, qos=psp.QoS.AT_MOST_ONCE, retain=False))


if sys.argv[1] == "--decode":
    print(describe(psp.NBirth.decode(bytes.fromhex(sys.argv[2]))))
else:
    run_edge_node(int(sys.argv[1]))
