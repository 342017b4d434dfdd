"""Rules write to a web server and to InfluxDB, which also stop, hang and refuse records."""

import json
import ssl
import threading
import time

from support import sink_servers as servers
from harness import SceneTest, eventually, eventually_equal, main
from pki import Authority
from support.sink_checks import HOSTILE, SinkChecks, numbered
from support.sink_servers import BAD, GOOD


class WebHook(SinkChecks, SceneTest):
    kind, refusal = servers.WebServer, "HTTP 400"

    def answer_with(self, answer):
        self.addCleanup(setattr, self.server, "answer", self.server.answer)
        self.server.answer = answer

    def test_the_example_of_the_manual(self):
        self.follow_manual("webhooks", replace=lambda text: text.replace(":8080", f":{self.server.port}"))
        (request,) = eventually(self.server.accepted, "a request")
        self.assertEqual((request.path, request.headers["authorization"]), ("/devices/boiler", "Bearer s3cret"))
        self.assertEqual(json.loads(request.body), {"device": "boiler", "temp": 31.5})

    def test_values_stay_in_their_place(self):
        odd = 'a/../b?c#d "e"\r\nx-admin: yes'
        action = {"method": "PUT", "path": "/${payload}", "headers": {"X-Of": "${payload}"}}
        self.sink({**action, "body": '{"v":"${payload}"}'}, headers={"x-of": "replaced"})
        self.device.publish(GOOD, odd, qos=1)
        (request,) = eventually(self.server.accepted, "a request")
        self.assertEqual(request.method, "PUT")
        self.assertEqual(request.path, "/a%2F..%2Fb%3Fc%23d%20%22e%22%0D%0Ax-admin%3A%20yes")
        self.assertEqual(request.headers.get_all("x-of"), [odd.replace("\r\n", "%0D%0A")])
        self.assertEqual(json.loads(request.body), {"v": odd})

    def test_a_retry_keeps_its_idempotency_key_and_its_place(self):
        statuses = [503, 429, 401, 404]
        self.answer_with(lambda request: statuses.pop() if statuses else 200)
        self.sink({"body": "${payload}", "headers": {"x-id": "${record_id}"}})
        self.device.publish_all(GOOD, ["one", "two"])
        self.wait_stored([b"one", b"two"])
        sent = [request for _, request in self.server.requests]
        self.assertEqual([request.body for request in sent], [b"one"] * 5 + [b"two"])
        keys = [request.headers["idempotency-key"] for request in sent]
        self.assertEqual((len(set(keys[:5])), len(set(keys))), (1, 2))
        self.assertEqual(keys, [request.headers["x-id"] for request in sent])

    def test_a_404_rejects_a_record_whose_values_are_in_the_path(self):
        self.answer_with(lambda request: 200 if request.path == "/in/1" else 404)
        self.sink()
        self.device.publish(BAD, "unknown", qos=1)
        self.device.publish(GOOD, "known", qos=1)
        self.wait_stored([b"known"])
        self.assertIn("HTTP 404", json.dumps(self.dead_letter()))

    def test_a_dead_letter_has_the_id_that_the_destination_saw(self):
        self.answer_with(lambda request: 422)
        self.sink({"body": "${payload}", "headers": {"x-id": "${record_id}"}})
        self.device.publish_all(GOOD, numbered("", 5))
        letters = {self.dead_letter()["id"] for _ in range(5)}
        self.assertEqual(letters, {request.headers["x-id"] for _, request in self.server.requests})

    def test_a_disabled_sink_stays_full(self):
        def report():
            return self.node.ctl("sinks", "list").out

        self.answer_with(lambda request: 503)
        self.sink(max_backlog_bytes="64KB")
        self.device.publish(GOOD, "x" * 80_000, qos=1)
        eventually(lambda: "state=failing" in report() and "full=true" in report(), "the record is being retried")
        self.node.ctl("resources", "update", "out", "-e", "false")
        eventually(lambda: "state=stopped" in report(), "the sink has stopped")
        # The figures and the limit follow a few ticks later.
        time.sleep(3)
        self.assertRegex(report(), r"backlog=1, backlog_bytes=8\d{4}, .*full=true")

    def test_clients_are_served_concurrently_up_to_the_pool_size_and_each_in_order(self):
        lock, active, counts = threading.Lock(), [], []

        def slowly(request):
            with lock:
                active.append(request.body[:1])
                counts.append((len(active), len(set(active))))
            time.sleep(0.02)
            with lock:
                active.remove(request.body[:1])
            return 200

        self.answer_with(slowly)
        self.sink(pool_size=3, lanes=1)
        with self.server.frozen():
            for name in "abcde":
                self.node.client(name).publish_all(GOOD, numbered(name, 10))
        eventually_equal(lambda: len(self.server.stored()), 50, "the number of requests")
        self.assertEqual(max(counts), (3, 3))
        self.assertTrue(all(count == distinct for count, distinct in counts))
        by_client = sorted(self.server.stored(), key=lambda body: body[0])
        self.assertEqual(by_client, [body for name in "abcde" for body in numbered(name, 10)])

    def test_a_refused_batch_is_narrowed_to_the_bad_record(self):
        self.answer_with(lambda request: 422 if 13 in json.loads(request.body) else 200)
        self.sink({"body": "${payload}", "batch": "json_array"}, batch_time="300ms")
        self.device.publish_all(GOOD, numbered("", 100))
        expected = [number for number in range(100) if number != 13]
        eventually_equal(lambda: sum(map(json.loads, self.server.stored()), []), expected, "the items")
        self.assertLess(len(self.server.requests), 50)
        self.assertIn('"body": "13"', json.dumps(self.dead_letter()))

    def test_tls_with_certificates_as_paths_or_text(self):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=self.authority.cert)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(*self.authority.issue("web", "DNS:web.example.org"))
        self.server.tls = context
        self.addCleanup(setattr, self.server, "tls", None)
        cert, key = self.authority.issue("node", "DNS:node")
        config = {
            "url": f"https://127.0.0.1:{self.server.port}",
            "verify": True,
            "server_name_indication": "web.example.org",
            "cacertfile": str(self.authority.cert),
            "certfile": {"filename": "node.pem", "file": cert.read_text()},
            "keyfile": {"filename": "node.key", "file": key.read_text()},
        }
        self.assertEqual(self.resource_test(**config), "ok")
        other = str(Authority(self.scene.directory / "other").cert)
        self.assertIn("certificate verify failed", self.resource_test(**{**config, "cacertfile": other}))
        self.assertIn("certificate verify failed", self.resource_test(**{**config, "server_name_indication": "other"}))
        self.assertIn("Connection refused", self.resource_test(url="http://127.0.0.1:1"))
        self.assertEqual(self.server.requests, [])
        self.sink(**config)
        self.device.publish(GOOD, "secret", qos=1)
        self.wait_stored([b"secret"])


class InfluxDb(SinkChecks, SceneTest):
    kind, refusal = servers.Influx, "field type conflict"
    hostile = HOSTILE  # its answers are JSON, which has no binary

    def test_the_example_of_the_manual(self):
        self.follow_manual("influxdb", "curl() { command curl --noproxy '*' \"$@\"; }")

    def test_a_tag_cannot_add_tags_fields_or_lines(self):
        self.sink({"write_syntax": "odd,tag=${payload},z=last n=${level}i"})
        sent = ["a,b=c d=1", 'q"uote', "new\nodd n=2i", "end\\", "back\\,slash"]
        self.device.publish_all(GOOD, sent)
        tags = ["a,b=c d=1", 'q"uote', "new%0Aodd n=2i", "end%5C", "back%5C,slash"]
        read = lambda: sorted(row[1:] for row in self.server.query("select * from odd"))
        eventually_equal(read, sorted([1, tag, "last"] for tag in tags), "the points")

    def test_a_resource_test_checks_the_login_and_the_database(self):
        self.assertEqual(self.resource_test(), "ok")
        self.assertIn("HTTP 401", self.resource_test(password="wrong"))
        self.assertIn("database not found", self.resource_test(database="other"))

    def test_the_requests_of_version_2(self):
        web = servers.WebServer(self.host)
        web.start()
        self.addCleanup(web.stop)
        config = {**web.config, "bucket": "my data", "org": "a&b", "token": "s3cret"}
        config |= {"database": "", "username": "", "password": ""}
        self.sink({"write_syntax": "m v=${level}i ${payload}", "precision": "s"}, **config)
        self.device.publish(GOOD, "1700000000", qos=1)
        (request,) = eventually(lambda: [request for request in web.accepted() if request.body], "a write")
        self.assertEqual(request.path, "/api/v2/write?bucket=my%20data&org=a%26b")
        self.assertEqual(request.headers["authorization"], "Token s3cret")
        self.assertEqual(request.body, b"m v=1i 1700000000000000000\n")


if __name__ == "__main__":
    main()
