"""Planned switchovers of PostgreSQL, MariaDB and MongoDB under load, counted at the new primary."""

from harness import SceneTest, main
from sinks.test_sink_recovery import ReplicaSet
from sinks.test_sink_switchover import Switchover
from sinks.test_sinks_mongodb import needs_mongod
from support import server_pairs


class PostgreSql(Switchover, SceneTest):
    kind = server_pairs.Postgres

    def test_a_shutdown_and_a_promotion(self):
        def switch():
            self.server.stop()
            standby.psql("postgres", "-cselect pg_promote()")

        with open(self.server.directory / "data/pg_hba.conf", "a") as logins:
            logins.write("\nhost replication admin all trust\n")
        self.server.psql("postgres", "-cselect pg_reload_conf()")
        # As in the manual, a key removes the repetition of a commit whose response the shutdown has cut off.
        self.server.query("alter table sunk add id text unique")
        sql = "insert into sunk (id, payload) values (${record_id}, ${payload}) on conflict do nothing"
        standby = self.another_server(server_pairs.PostgresStandby, 5433)
        self.sink({"sql": sql}, server="127.0.0.1,127.0.0.1:5433")
        self.switch_under_load(switch, standby.stored)


class MariaDb(Switchover, SceneTest):
    kind = server_pairs.MariaDb

    def test_the_primary_becomes_read_only(self):
        def switch():
            (position,) = self.server.query("set global read_only = 1; select @@gtid_binlog_pos")
            replica.sql(f"do master_gtid_wait('{position}'); stop slave; set global read_only = 0")

        replica = self.another_server(server_pairs.MariaDb, 3307, "--read-only")
        source = "master_host = '127.0.0.1', master_user = 'root', master_use_gtid = slave_pos, master_ssl = 0"
        replica.sql(f"change master to {source}; start slave")
        self.sink(server="127.0.0.1,127.0.0.1:3307")
        self.switch_under_load(switch, replica.stored)


@needs_mongod
class Mongo(Switchover, SceneTest):
    kind = ReplicaSet

    def test_the_primary_steps_down(self):
        def switch():
            self.server.command_result({"replSetStepDown": 600, "secondaryCatchUpPeriodSecs": 30}, "admin")
            self.server.promote(27018)

        def stored():
            # A secondary applies inserts in parallel, so only its log has their order. One entry can have several.
            log = self.server.command_result({"find": "oplog.rs", "batchSize": 100_000}, "local", 27018)
            changes = [one for entry in log["cursor"]["firstBatch"] for one in entry["o"].get("applyOps", [entry])]
            return [one["o"]["v"].encode() for one in changes if (one["op"], one["ns"]) == ("i", "mqtt.in1")]

        self.sink(server="127.0.0.1,127.0.0.1:27018", replica_set="plant")
        self.switch_under_load(switch, stored)


if __name__ == "__main__":
    main()
