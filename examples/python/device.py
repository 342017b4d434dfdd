"""A device on Paho 2 and MQTT 5. It publishes each line of its input, and prints the commands that it receives."""

import itertools
import os
import queue
import sys
import time
from typing import Any

import paho.mqtt.client as mqtt  # type: ignore
from paho.mqtt.packettypes import PacketTypes  # type: ignore
from paho.mqtt.properties import Properties  # type: ignore
from paho.mqtt.reasoncodes import ReasonCode  # type: ignore

user = os.environ["MQTT_USER"]
hosts = itertools.cycle(os.environ["MQTT_HOSTS"].split(","))
results: queue.Queue[ReasonCode] = queue.Queue()


def use_next_host(*_: Any) -> None:
    properties = Properties(PacketTypes.CONNECT)
    properties.SessionExpiryInterval = 3600
    client.connect_async(next(hosts), 8883, keepalive=30, clean_start=False, properties=properties)


def on_connect(_client: Any, _data: Any, _flags: Any, reason: ReasonCode, _properties: Any) -> None:
    if reason.is_failure:
        print("connection refused:", reason, file=sys.stderr)
    else:
        client.subscribe(f"devices/{user}/commands", qos=1)


def on_message(_client: Any, _data: Any, message: mqtt.MQTTMessage) -> None:
    """Paho acknowledges the message when this function returns."""
    print(message.payload.decode(), flush=True)


def publish(line: str) -> None:
    """Paho resends an unacknowledged message after a reconnect, but not one that the broker has refused."""
    while True:
        client.publish(f"devices/{user}/readings", line, qos=1)
        reason = results.get()
        if not reason.is_failure:
            return
        print("publish refused:", reason, file=sys.stderr)
        time.sleep(1)


client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, client_id=user, protocol=mqtt.MQTTv5)
client.tls_set(ca_certs=os.environ["MQTT_CA"])
client.username_pw_set(user, os.environ["MQTT_PASSWORD"])
client.reconnect_delay_set(max_delay=5)
client.on_connect = on_connect
client.on_message = on_message
client.on_publish = lambda _client, _data, _id, reason, _properties: results.put(reason)
client.on_connect_fail = client.on_disconnect = use_next_host
use_next_host()
client.loop_start()

for line in sys.stdin:
    publish(line.rstrip("\n"))

client.on_disconnect = None
client.disconnect()
client.loop_stop()
