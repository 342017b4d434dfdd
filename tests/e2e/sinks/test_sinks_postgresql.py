"""PostgreSQL sinks behind a pooler, across a change of the schema, and with a read-only server in their list."""

from support import sink_servers
from support.database_servers import SECRET, Server
from harness import eventually_equal, main
from requirements import need_program
from support.sink_servers import create_sink
from access.test_databases import WithServer


class PgBouncer(Server):
    """All clients share one server connection, a transaction at a time."""

    name = "pgbouncer"

    def prepare(self):
        need_program("pgbouncer")
        lines = [
            *("[databases]", f"mqtt = host=127.0.0.1 user=meshmq password={SECRET} {' '.join(self.more)}"),
            *("[pgbouncer]", "listen_addr = 127.0.0.1", f"listen_port = {self.port}", "unix_socket_dir ="),
            *("auth_type = any", "pool_mode = transaction", "default_pool_size = 1", "server_tls_sslmode = disable"),
        ]
        self.write("pgbouncer.ini", "\n".join(lines) + "\n")

    def command(self):
        return [*sink_servers.Postgres.not_as_root, "/usr/sbin/pgbouncer", "pgbouncer.ini"]


class PostgreSqlSink(WithServer):
    kind = sink_servers.Postgres

    def setUp(self):
        super().setUp()
        self.broker = self.scene.node(self.host).start()
        self.device = self.broker.client("device")

    def sink_into(self, table, column_type="text", **config):
        self.server.query(f"create table {table} (value {column_type}, n serial)")
        action = {"sql": f"insert into {table} (value) values (${{payload}})"}
        create_sink(self.broker, self.server, action, f'SELECT payload FROM "{table}"', table, pool_size=1, **config)

    def publish_and_expect(self, table, rows):
        self.device.publish(table, rows[-1], qos=1)
        eventually_equal(lambda: self.server.query(f"select value from {table} order by n"), rows, table)

    def test_two_sinks_behind_a_transaction_pooler_keep_their_tables(self):
        self.another_server(PgBouncer, 6432)
        for table in ("alarms", "readings"):
            self.sink_into(table, server="127.0.0.1:6432")
        for count in (1, 2, 3):
            for table in ("alarms", "readings"):
                self.publish_and_expect(table, [f"{table} {number}" for number in range(count)])

    def test_values_follow_the_new_type_of_a_column(self):
        self.sink_into("serials", "int")
        self.publish_and_expect("serials", ["7"])
        self.server.query("alter table serials alter value type text")
        self.publish_and_expect("serials", ["7", "007"])

    def test_a_read_only_server_is_passed_over(self):
        self.another_server(PgBouncer, 6433, "connect_query='set default_transaction_read_only = on'")
        self.sink_into("events", server="127.0.0.1:6433,127.0.0.1:5432")
        self.publish_and_expect("events", ["written"])


if __name__ == "__main__":
    main()
