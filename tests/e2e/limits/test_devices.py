"""What client libraries and firmware rely on, beyond the letter of MQTT."""

import socket

from harness import SceneTest, main
from mqtt_client import CONNECT, PUBACK, PUBLISH, Message, binary


class Devices(SceneTest):
    def test_habits_of_libraries_and_firmware(self):
        node = self.scene.node(settings={"mqtt.max_packet_size": "256MB", "mqtt.strict_mode": "false"}).start()
        reader = node.client("reader", version=5)
        reader.subscribe("d/#", qos=1)
        with self.subTest("Paho takes no larger limit than a packet's length can have"):
            self.assertEqual(reader.connack_properties["maximum_packet_size"], 268_435_455)
        with self.subTest("packet id 0"):
            old = node.client("old")
            old.send_packet(PUBLISH, 2, binary("d/old") + b"\0\0zero")
            old.wait_for(PUBACK, 0)
            self.assertEqual(reader.receive().payload, b"zero")
        with self.subTest("a sensor says everything and goes to sleep without waiting for CONNACK"):
            sensor = node.open("sensor")
            sensor.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
            sensor.start_connect(will=Message("d/sensor", "died", 0, False, False))
            sensor.publish("d/sensor", "21.5")
            sensor.disconnect()
            self.assertEqual(reader.receive().payload, b"21.5")
        with self.subTest("firmware gives all messages one packet id"):
            lazy = node.client("lazy")
            for value in (b"1", b"2", b"3"):
                lazy.send_packet(PUBLISH, 2, binary("d/lazy") + b"\0\1" + value)
            for _ in range(3):
                lazy.wait_for(PUBACK, 1)
            self.assertEqual(reader.receive_payloads(3), ["1", "2", "3"])
        with self.subTest("a modem speaks 3.1 with a long id, an empty user and an empty password"):
            modem = node.open()
            modem.send_packet(CONNECT, 0, binary("MQIsdp") + b"\3\xc2\0\0" + binary("m" * 36) + binary("") * 2)
            modem.connected()
        with self.subTest("firmware writes every length in two bytes"):
            node.client("padded").socket.sendall(b"\x30\x86\x00" + binary("d/p") + b"x")
            self.assertEqual(reader.receive().payload, b"x")

    def test_a_reader_of_many_retained_topics_ends_with_what_another_node_took_last(self):
        first, second = self.scene.cluster(2)
        device = first.client("device")
        for qos, moves in ((1, False), (2, False), (1, True)):
            with self.subTest(qos=qos, moves=moves):
                name = f"{qos}{moves}"
                topics = [f"{name}/{number:02}" for number in range(50)]
                for topic in topics:
                    device.publish(topic, "old", qos, retain=True)
                options = {"version": 5, "clean": False, "properties": {"receive_maximum": 2, "session_expiry": 300}}
                reader = second.client(name, **options)
                reader.subscribe(f"{name}/#", qos=qos)
                # The reader acknowledges nothing meanwhile, so the old values of these topics still wait.
                device.publish(topics[30], "new", qos, retain=True)
                device.publish(topics[31], "", qos, retain=True)
                if moves:
                    reader = first.client(name, **options)
                last = {}
                while len(last) < len(topics):
                    message = reader.receive()
                    last[message.topic] = message.payload
                last |= {message.topic: message.payload for message in reader.drain()}
                self.assertEqual(last, dict.fromkeys(topics, b"old") | {topics[30]: b"new", topics[31]: b""})


if __name__ == "__main__":
    main()
