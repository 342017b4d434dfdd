"""Database servers on the loopback of a test's own namespace, all with the same users and rules.

The users are ann, ODD_NAME and the superuser chief, each with the password `public`. Ann may publish to up/ann,
subscribe below down, and do both in room. `keys` are a node's settings below `auth.<name>.`.
"""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from harness import PATIENCE, Failed, eventually
from requirements import need_program, need_system_module

FILES = pathlib.Path(__file__).resolve().parents[1] / "databases"
MONGO_SCRIPT = ["/usr/bin/python3", FILES / "mongo.py"]
MONGOD = os.environ.get("MESHMQ_MONGOD") or shutil.which("mongod")
ODD_NAME = "o'hara, (jr) ü"
SECRET = "node-secret"
SQL_KEYS = {
    "username": "meshmq",
    "password": SECRET,
    "database": "mqtt",
    "auth_query": "select password, salt from mqtt_user where username = '%u' limit 1",
    "password_hash": "salt,sha256",
    "super_query": "select is_superuser from mqtt_user where username = '%u' limit 1",
    "acl_query": "select allow, ipaddr, username, clientid, access, topic from mqtt_acl"
    " where ipaddr = '%a' or username = '%u' or username = '$all' or clientid = '%c' order by id",
}


class Server:
    """One process. Its certificate is for localhost and db.example.org."""

    server_key, timeout_key = "server", "query_timeout"
    stop_signal = signal.SIGKILL

    def __init__(self, host, authority, port=None, more=()):
        self.host, self.ca, self.more = host, authority.cert, more
        self.port = port or self.port
        self.directory = pathlib.Path(tempfile.mkdtemp(dir=authority.directory.parent))
        self.cert, self.key = authority.issue("db", "DNS:localhost,DNS:db.example.org", file=self.directory.name)
        self.prepare()

    def prepare(self):
        """Makes the files that the first start needs."""

    def fill(self):
        """Gives users and rules to the running server."""

    def probe(self):
        self.host.connect("127.0.0.1", self.port).close()

    def write(self, name, text):
        (self.directory / name).write_text(text)
        return self.directory / name

    def run(self, *command):
        return self.host.run(command, timeout=PATIENCE * 4, cwd=self.directory).stdout

    def start(self):
        with open(self.directory / "log", "ab") as log:
            self.process = self.host.spawn(self.command(), stdout=log, stderr=log, cwd=self.directory)
        try:
            eventually(lambda: self.probe() or True, f"{self.name} answers")
        except Failed as failure:
            self.stop()
            raise Failed(f"{failure}\n{(self.directory / 'log').read_text()[-3000:]}") from None

    def stop(self):
        if self.process.poll() not in (None, 0, -self.stop_signal):
            log = (self.directory / "log").read_text(errors="replace")
            print(f"{self.name} on port {self.port} had ended with {self.process.returncode}:\n{log[-6000:]}")
        self.process.send_signal(self.stop_signal)
        self.process.wait(PATIENCE)

    @contextlib.contextmanager
    def stopped(self):
        self.stop()
        try:
            yield
        finally:
            self.start()

    @contextlib.contextmanager
    def frozen(self):
        """The kernel goes on accepting connections, and nobody answers."""
        self.process.send_signal(signal.SIGSTOP)
        children = subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True).stdout.split()
        for child in children:
            os.kill(int(child), signal.SIGSTOP)
        try:
            yield
        finally:
            for pid in [*children, self.process.pid]:
                os.kill(int(pid), signal.SIGCONT)


class Postgres(Server):
    name, port, tls_port, keys = "pgsql", 5432, 5432, SQL_KEYS
    stop_signal = signal.SIGINT
    programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=pathlib.Path("/bin/initdb")).parent
    not_as_root = ["unshare", "--map-user=65534", "--map-group=65534"]

    def prepare(self):
        need_program(self.programs / "initdb")
        self.run(*self.not_as_root, self.programs / "initdb", "--no-sync", "--no-locale", "-EUTF8", "-Uadmin", "data")
        logins = ["host all admin all trust", "hostssl all all all md5 clientcert=verify-ca", "host all all all md5"]
        self.write("data/pg_hba.conf", "\n".join(logins))

    def command(self):
        tls = ["--ssl=on", f"--ssl_cert_file={self.cert}", f"--ssl_key_file={self.key}", f"--ssl_ca_file={self.ca}"]
        return [*self.not_as_root, self.programs / "postgres", "-Ddata", "-F", "-k", "", *tls, *self.more]

    def psql(self, database, *words):
        return self.run(self.programs / "psql", "-h127.0.0.1", "-Uadmin", "-vON_ERROR_STOP=1", *words, database)

    def probe(self):
        self.psql("postgres", "-cselect")

    def fill(self):
        user = f"create user meshmq password '{SECRET}' in role pg_read_all_data"
        self.psql("postgres", "-c", user, "-c", "create database mqtt")
        self.psql("mqtt", "-f", FILES / "tables.sql")


class MariaDb(Server):
    name, port, tls_port, keys = "mysql", 3306, 3306, SQL_KEYS
    stop_signal = signal.SIGTERM

    def options(self):
        small = ["--skip-innodb", "--default-storage-engine=MyISAM", "--skip-name-resolve"]
        # A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        directories = [f"--datadir={self.directory}/data", f"--tmpdir={self.directory}"]
        return ["--no-defaults", *directories, "--user=root", *small]

    def prepare(self):
        by_tcp = "--auth-root-authentication-method=normal"
        self.run("mariadb-install-db", *self.options(), "--force", "--skip-test-db", by_tcp)

    def command(self):
        tls = [f"--ssl-cert={self.cert}", f"--ssl-key={self.key}", f"--ssl-ca={self.ca}"]
        return ["/usr/sbin/mariadbd", *self.options(), "--socket=socket", *tls, *self.more]

    def sql(self, text):
        client = ["mariadb", "--no-defaults", "--skip-ssl", "-h127.0.0.1", "-uroot"]
        self.run(*client, "--default-character-set=utf8mb4", "-e", text)

    def probe(self):
        self.sql("select 1")

    def fill(self):
        self.sql(
            f"create database mqtt character set utf8mb3; use mqtt;\n{(FILES / 'tables.sql').read_text()}"
            "create procedure login(name text) select password, salt from mqtt_user where username = name;"
            f"grant select, execute on mqtt.* to meshmq identified by '{SECRET}';"
            f"grant select on mqtt.* to certified identified by '{SECRET}' require x509"
        )


class Redis(Server):
    name, port, tls_port = "redis", 6379, 6479
    stop_signal = signal.SIGTERM
    keys = {
        "password": SECRET,
        "auth_cmd": "HMGET mqtt_user:%u password",
        "password_hash": "plain",
        "super_cmd": "HGET mqtt_user:%u is_superuser",
        "acl_cmd": "HGETALL mqtt_acl:%u",
    }

    def prepare(self):
        tls = [f"tls-cert-file {self.cert}", f"tls-key-file {self.key}", f"tls-ca-cert-file {self.ca}"]
        lines = [f"port {self.port}", f"tls-port {self.port + 100}", f"requirepass {SECRET}", f"masterauth {SECRET}"]
        self.write("redis.conf", "\n".join([*lines, *tls, *self.more]))

    def command(self):
        return ["redis-server", "./redis.conf"]

    def cli(self, *words):
        return self.run("redis-cli", "-c", "-p", self.port, "-a", SECRET, *words).strip()

    def probe(self):
        if self.cli("PING") != "PONG":
            raise Failed("still loading")

    def fill(self):
        for user in ("ann", ODD_NAME, "chief"):
            self.cli("HSET", f"mqtt_user:{user}", "password", "public", "is_superuser", int(user == "chief"))
        self.cli("HSET", "mqtt_acl:ann", "up/%u", 2, "down/#", 1, "room", 3)


class Sentinel(Redis):
    port = 26379

    def command(self):
        return [*super().command(), "--sentinel"]


class Slapd(Server):
    name, port, tls_port = "ldap", 389, 636
    server_key, timeout_key = "servers", "timeout"
    base = "ou=device,dc=example,dc=org"
    keys = {"bind_dn": f"cn=meshmq,{base}", "bind_password": SECRET, "device_dn": base}

    def prepare(self):
        lines = [
            *("include /etc/ldap/schema/core.schema", f'include "{FILES}/mqtt.schema"'),
            *(f"TLSCertificateFile {self.cert}", f"TLSCertificateKeyFile {self.key}"),
            *(f"TLSCACertificateFile {self.ca}", "TLSVerifyClient demand"),
            "allow bind_anon_dn",  # an empty password succeeds, as with Active Directory
            *("database ldif", f"directory {self.directory}", f"suffix {self.base}", "access to * by * auth"),
            *(f"rootdn {self.keys['bind_dn']}", f"rootpw {SECRET}", ""),
        ]
        self.run("/usr/sbin/slapadd", "-f", self.write("slapd.conf", "\n".join(lines)), "-l", FILES / "users.ldif")

    def command(self):
        return ["/usr/sbin/slapd", "-d0", "-f", "slapd.conf", "-h", "ldaps://127.0.0.1 ldap://127.0.0.1"]


class MockMongo(Server):
    name, port, tls_port = "mongo", 27017, 27018
    keys = {
        "auth_query.selector": "username=%u",
        "auth_query.password_field": "password,salt",
        "auth_query.password_hash": "salt,sha256",
        "super_query.selector": "username=%u",
        "acl_query.collection": "mqtt_acl",
        "acl_query.selector.1": "username=%u",
        "acl_query.selector.2": "username=$all",
    }

    def command(self):
        need_system_module("mockupdb")
        return [*MONGO_SCRIPT, "mock", self.cert, self.key, self.ca]


class Mongod(Server):
    name, port, tls_port = "mongo", 27017, 27017
    keys = {**MockMongo.keys, "username": "meshmq", "password": SECRET, "auth_source": "admin"}

    def command(self):
        both = self.write("both.pem", self.cert.read_text() + self.key.read_text())
        tls = ["--tlsMode=allowTLS", f"--tlsCertificateKeyFile={both}", f"--tlsCAFile={self.ca}"]
        return [MONGOD, "--dbpath=.", f"--port={self.port}", "--nounixsocket", *tls, *(self.more or ["--auth"])]

    def fill(self, *others):
        self.run(*MONGO_SCRIPT, "fill", self.port, *(other.port for other in others))

    def settle(self, *others):
        self.run(*MONGO_SCRIPT, "settle", self.port, *(other.port for other in others))
