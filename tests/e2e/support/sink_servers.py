"""Servers that sinks write to, on the loopback of a test's own namespace.

Each has a resource (`type`, `config`) and an `action` for the statement RULE, and `stored()` returns the payloads
that have arrived, in order. Messages to GOOD are accepted, and those to BAD are refused.
"""

import collections
import contextlib
import http.server
import json
import re
import subprocess
import urllib.parse

from support import database_servers
from support import web_service
from support.database_servers import SECRET
from harness import eventually

RULE = """SELECT payload, clientid, nth(2, tokens(topic, '/')) AS level FROM "t/#" """
GOOD, BAD = "t/1", "t/x y"

Request = collections.namedtuple("Request", "method path headers body")


class WebHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        request = Request(self.command, self.path, self.headers, body)
        self.server.awake.wait()
        status = self.server.answer(request)
        self.server.requests.append((status, request))
        self.wfile.write(f"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n".encode())

    do_GET = do_PUT = do_POST


class WebServer(web_service.WebService):
    """Runs in the test's process. `answer(request)` gives the status."""

    type, port = "web_hook", web_service.PORT
    config = {"url": f"http://127.0.0.1:{port}"}
    action = {"name": "data_to_webserver", "params": {"path": "/in/${level}", "body": "${payload}"}}

    def __init__(self, host, authority=None):
        super().__init__(host, lambda request: 400 if request.path == "/in/x%20y" else 200)

    def serve(self, plain, address):
        with contextlib.suppress(OSError), self.tls.wrap_socket(plain, True) if self.tls else plain as connection:
            self.sockets.append(connection)
            WebHandler(connection, address, self)

    def fill(self):
        pass

    def clear(self):
        self.requests.clear()

    def accepted(self):
        return [request for status, request in self.requests if status < 300]

    def stored(self):
        return [request.body for request in self.accepted()]

    stopped = database_servers.Server.stopped

    @contextlib.contextmanager
    def frozen(self):
        self.awake.clear()
        try:
            yield
        finally:
            self.awake.set()


class Influx(database_servers.Server):
    name, type, port = "influxdb", "influxdb", 8086
    config = {"url": "http://127.0.0.1:8086", "database": "mqtt", "username": "meshmq", "password": SECRET}
    action = {"name": "data_to_influxdb", "params": {"measurement": "m${level}", "fields": {"v": "${payload}"}}}

    def prepare(self):
        lines = [
            *("reporting-disabled = true", "[meta]", 'dir = "meta"', "[data]", 'dir = "data"', 'wal-dir = "wal"'),
            *("[monitor]", "store-enabled = false", "[http]", "auth-enabled = true", "log-enabled = false"),
        ]
        self.write("influxdb.conf", "\n".join(lines))

    def command(self):
        return ["influxd", "run", "-config", "influxdb.conf"]

    def post(self, path, body, login=("-u", f"meshmq:{SECRET}")):
        return self.run("curl", "-fsS", "--noproxy", "*", *login, "--data-binary", body, self.config["url"] + path)

    def query(self, text, **options):
        answer = self.post("/query?db=mqtt&epoch=ns", urllib.parse.urlencode({"q": text}), **options)
        return [row for series in json.loads(answer)["results"][0].get("series", []) for row in series["values"]]

    def fill(self):
        self.query(f"create user meshmq with password '{SECRET}' with all privileges", login=())
        self.query("create database mqtt with shard duration 5200w")  # a field has one type in each shard
        self.post("/write?db=mqtt", r"mx\ y v=1i")

    def clear(self):
        self.query("drop measurement m1")

    def stored(self):
        return [value.encode() for _, value in self.query("select v from m1")]


class Postgres(database_servers.Postgres):
    type = "backend_pgsql"
    config = {"server": "127.0.0.1", "database": "mqtt", "username": "meshmq", "password": SECRET}
    action = {"name": "data_to_pgsql", "params": {"sql": "insert into sunk values (${level}, ${payload})"}}

    def query(self, text):
        return self.psql("mqtt", "-qAt", "-cset role meshmq", "-c", text).splitlines()

    def fill(self):
        self.psql("postgres", f"-ccreate user meshmq password '{SECRET}'", "-ccreate database mqtt owner meshmq")
        self.query("create table sunk (level int, payload bytea, n bigserial)")

    def clear(self):
        self.query("truncate sunk")

    def stored(self):
        return list(map(bytes.fromhex, self.query("select encode(payload, 'hex') from sunk order by n")))


class MariaDb(database_servers.MariaDb):
    type, config = "backend_mysql", Postgres.config
    action = {
        "name": "data_to_mysql",
        "params": {"sql": "insert into sunk (level, payload) values (${level}, ${payload})"},
    }

    def options(self):
        small = ["--innodb-buffer-pool-size=16M", "--innodb-log-file-size=8M", "--innodb-flush-log-at-trx-commit=2"]
        return [word for word in super().options() if "innodb" not in word and "MyISAM" not in word] + small

    def query(self, text):
        client = ["mariadb", "--no-defaults", "-h127.0.0.1", "-uroot", "--default-character-set=utf8mb4", "-N"]
        return self.run(*client, "-e", text, "mqtt").splitlines()

    def fill(self):
        self.sql(f"create database mqtt character set utf8mb4; grant all on mqtt.* to meshmq identified by '{SECRET}'")
        self.query("create table sunk (level int, payload longblob, n serial)")

    def clear(self):
        self.query("truncate sunk")

    def stored(self):
        return list(map(bytes.fromhex, self.query("select hex(payload) from sunk order by n")))


class Redis(database_servers.Redis):
    type, config = "backend_redis", {"server": "127.0.0.1", "password": SECRET}
    action = {"name": "data_to_redis", "params": {"cmd": "RPUSH list:${level} ${payload}"}}

    def fill(self):
        self.cli("SET", "list:x y", "no list")

    def clear(self):
        self.cli("DEL", "list:1")

    def stored(self, key="list:1"):
        in_hex = "function(c) return string.format('%02x', c:byte()) end"
        each = f"for i, v in ipairs(all) do all[i] = 'x' .. v:gsub('.', {in_hex}) end"
        lines = self.cli("EVAL", f"local all = redis.call('LRANGE', KEYS[1], 0, -1) {each} return all", 1, key)
        return [bytes.fromhex(line[1:]) for line in lines.splitlines()]


class Kafka(database_servers.Server):
    """librdkafka's mock cluster. It chooses its port, and keeps only the newest few MB of a partition."""

    name, type, port = "kafka", "bridge_kafka", 0
    action = {"name": "data_to_kafka", "params": {"topic": "in-${level}", "payload_tmpl": "${payload}"}}
    cleared = 0

    def start(self):
        command = ["kcat", "-P", "-b", "127.0.0.1:1", "-t", "unused", "-X", "test.mock.num.brokers=1"]
        with open(self.directory / "log", "w") as log:
            self.process = self.host.spawn(command, stdin=subprocess.PIPE, stdout=log, stderr=log)
        found = eventually(lambda: re.search(r"with (\S+:(\d+))\n", (self.directory / "log").read_text()), "an address")
        self.config, self.port = {"servers": found[1]}, int(found[2])

    def stop(self):
        super().stop()
        self.process.stdin.close()

    @contextlib.contextmanager
    def stopped(self):
        """A restart would lose the port and the data, so the kernel resets its connections instead."""
        chain = f"chain input {{ type filter hook input priority 0; tcp dport {self.port} reject with tcp reset; }};"
        self.run("nft", f"table inet kafka {{ {chain} }}")
        try:
            yield
        finally:
            self.run("nft", "delete table inet kafka")

    def fill(self):
        pass

    def consume(self, topic, form):
        command = ["kcat", "-Cqe", "-b", self.config["servers"], "-t", topic, "-Xfetch.wait.max.ms=10", "-f", form]
        return self.host.run(command, text=False).stdout

    def clear(self):
        with contextlib.suppress(RuntimeError):
            self.cleared += len(self.stored())

    def stored(self):
        return self.consume("in-1", "%s<end>").split(b"<end>")[self.cleared : -1]


def create_sink(node, server, /, action=None, sql=RULE, name="out", **config):
    """A resource and a rule, both with the id `name`."""
    node.ctl("resources", "create", server.type, "-i", name, "-c", json.dumps({**server.config, **config}))
    params = {"$resource": name, **(server.action["params"] if action is None else action)}
    node.ctl("rules", "create", sql, json.dumps([{"name": server.action["name"], "params": params}]), "-i", name)
