"""Paho as an MQTT 3.1.1 consumer of the queue `jobs`: appends each job to a file before it is acknowledged.

usage: paho_queue_worker.py HOST PORT FILE
"""

import sys

from support.paho_device import paho


def work(host: str, port: str, path: str) -> None:
    with open(path, "ab", buffering=0) as file:
        client = paho.Client()
        client.on_connect = lambda *_: client.subscribe("$queue/jobs", 1)
        client.on_message = lambda _client, _data, message: file.write(message.payload + b"\n")
        client.connect(host, int(port))
        client.loop_forever()


if __name__ == "__main__":
    work(*sys.argv[1:])
