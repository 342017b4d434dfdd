"""The server situations of sink_situations.py for PostgreSQL and MariaDB."""

from support import sink_servers as servers
from harness import SceneTest, main
from support.sink_situations import ServerSituations


class PostgreSql(ServerSituations, SceneTest):
    kind = servers.Postgres

    def set_read_only(self, on):
        self.server.psql("postgres", f"-calter database mqtt set default_transaction_read_only = {on}")

    def set_incompatible(self, on):
        change = "add constraint late check (level > 1) not valid" if on else "drop constraint late"
        self.server.query(f"alter table sunk {change}")


class MySql(ServerSituations, SceneTest):
    kind = servers.MariaDb

    def set_read_only(self, on):
        self.server.query(f"set global read_only = {on}")

    def set_incompatible(self, on):
        self.server.query("alter table sunk " + ("add site int not null" if on else "drop site"))


if __name__ == "__main__":
    main()
