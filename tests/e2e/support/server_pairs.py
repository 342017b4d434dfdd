"""SQL servers on any port, so that a test can have two of them."""

from support import sink_servers as servers


class Postgres(servers.Postgres):
    def command(self):
        return [*super().command(), f"-p{self.port}"]

    def psql(self, database, *words):
        return super().psql(database, f"-p{self.port}", *words)


class PostgresStandby(Postgres):
    def prepare(self):
        self.run(self.programs / "pg_basebackup", "-h127.0.0.1", "-Uadmin", "-Ddata", "-R", "-cfast", "--no-sync")


class MariaDb(servers.MariaDb):
    def command(self):
        return [*super().command(), f"--port={self.port}", f"--server-id={self.port}", "--log-bin=changes"]

    def sql(self, text):
        client = ["mariadb", "--no-defaults", "--skip-ssl", "-h127.0.0.1", f"-P{self.port}", "-uroot"]
        return self.run(*client, "-Ne", text)

    def query(self, text):
        return self.sql(f"use mqtt; {text}").splitlines()
