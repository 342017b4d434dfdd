"""Files as editors, Windows and spreadsheets save them: what they say holds, or a message names the cause."""

import re

from harness import BIN, SceneTest, main
from pki import Authority

BLANK = "\u00a0"  # it does not break a line
MARK = "\ufeff"


def quoted(line):
    return '"' + line.replace('"', '""') + '"'


def smart(text):
    return re.sub('"([^"]*)"', "\u201c\\1\u201d", text)


def lines(change):
    return lambda text: "".join(change(line) + "\n" for line in text.splitlines())


# How it is saved.
WAYS = {
    "as it is": lambda text: text.encode(),
    "UTF-8 with a mark": lambda text: (MARK + text).encode(),
    "UTF-16": lambda text: (MARK + text).encode("utf-16-le"),
    "UTF-16, the other way round": lambda text: (MARK + text).encode("utf-16-be"),
    "UTF-16 of Windows": lambda text: (MARK + text.replace("\n", "\r\n")).encode("utf-16-le"),
    "ends of Windows": lambda text: text.replace("\n", "\r\n").encode(),
    "ends of old Macs": lambda text: text.replace("\n", "\r").encode(),
    "no last end": lambda text: text.rstrip("\n").encode(),
    "a Windows code page": lambda text: text.replace("\n", "\r\n").encode("cp1252"),
    "blanks of a web page": lambda text: text.replace(" ", BLANK).encode(),
    "blanks at the ends": lambda text: lines(lambda line: line + BLANK)(text).encode(),
    "files put together": lambda text: text.replace("\n", "\n" + MARK, 1).encode(),
    "the end of DOS": lambda text: text.encode() + b"\x1a",
    "a spreadsheet": lambda text: lines(quoted)(text).encode(),
}
CAUSES = {
    "a Windows code page": "is not UTF-8: save the file as UTF-8",
    "a spreadsheet": "the lines are quoted, as in a spreadsheet export: save it as plain text",
}


# Of some password, as EMQ X 4.3 keeps it.
HASH = "joYZ7GY2NzcxNTQwMzY4OTRjNWUyMTdmNDlkNmE5Yzc5MDJiNjA5OWRkMWRkZjc5N2E5OGI4YWFlYTdlOWNiMjU5OWE="


class SavedFiles(SceneTest):
    def each(self, text, ask, comment=None):
        """`ask`: (exit status, what it means, what was said) of the file's bytes."""
        ways = dict(WAYS)
        if comment:
            ways["comments"] = lambda text: lines(lambda line: f'{line} {comment} "why"')(text).encode()
        clean = ask(text.encode())
        self.assertEqual(clean[0], 0, clean)
        for way, save in ways.items():
            code, meaning, said = ask(save(text))
            if way in CAUSES:
                self.assertEqual(code, 1, f"{way}: {said}")
                self.assertRegex(said, CAUSES[way])
            else:
                self.assertEqual((code, meaning), clean[:2], f"{way}: {said}")

    def asks_a_program(self, name, *command):
        path = self.scene.directory / name
        host = self.scene.host(alone=True)

        def ask(data):
            path.write_bytes(data)
            done = host.run([*command, path], check=False, env=self.scene.environment)
            return done.returncode, done.stdout, done.stderr

        return ask

    def node(self, name, text, **settings):
        """A node with this file, whose name the settings have."""
        path = self.scene.directory / name
        path.write_text(text)
        settings = {key.replace("__", "."): value or path for key, value in settings.items()}
        return self.scene.node(settings=settings), path

    def test_configuration(self):
        text = (
            "zone.external.max_inflight = 7\nzone.external.mountpoint = werk/küche/\n"
            "auth.user.1.username = müller\nauth.user.1.password = Größe9\nalarm.size_limit = 9\n"
        )
        node, path = self.node("meshmq.conf", text)
        base = node.command
        node.command = lambda: [*base(), "--config", path]
        node.start()

        def ask(data):
            path.write_bytes(data)
            done = node.ctl("conf", "reload", code=None)
            shown = re.findall(r"^(?:zone|auth|alarm).* = .*(?= ##)", node.ctl("conf", "show").out, re.MULTILINE)
            return done.code, shown, done.out + done.err

        self.each(text, ask, "#")

    def test_a_directory(self):
        # A container's runtime makes one where the file to be mounted is not there.
        node, directory = self.scene.node().start(), self.scene.directory
        for verb in ("--config", "--from-emqx", "--from-mosquitto"):
            done = node.host.run([BIN / "meshmq", "check-config", verb, directory], check=False)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("Is a directory", done.stderr)
        self.assertIn("Is a directory", node.ctl("data", "import", directory, code=1).out)
        node.ctl("status")

    def test_configurations_of_others(self):
        for name, text in (
            ("mosquitto", "listener 1883\nallow_anonymous false\nlistener 8080\nmount_point haus/küche/\n"),
            ("emqx", "allow_anonymous = false\nlistener.tcp.external = 1883\nzone.external.mountpoint = küche/\n"),
        ):
            self.each(text, self.asks_a_program(f"{name}.conf", BIN / "meshmq", "check-config", f"--from-{name}"), "#")

    def test_configuration_of_emqx5(self):
        text = 'listeners.tcp.default {\n  bind = "127.0.0.1:1883"\n  mountpoint = "küche/"\n}\n'
        self.each(text, self.asks_a_program("emqx.conf", BIN / "meshmq", "check-config", "--from-emqx"), "#")

    def test_rules(self):
        user = {"auth.user.1.username": "müller", "auth.user.1.password": "x"}
        for text, comment in (
            ('{allow, {user, "müller"}, subscribe, ["küche/#"]}.\n{deny, all}.\n', "%"),
            ("user müller\ntopic read küche/#\n", None),
        ):
            node, path = self.node("acl", text, acl_file=None, **user)
            node.start()

            def ask(data, node=node, path=path):
                path.write_bytes(data)
                done = node.ctl("acl", "reload", code=None)
                client = node.client("c", username="müller", password="x")
                may = [client.try_subscribe(topic)[0] < 128 for topic in ("küche/a", "keller")]
                client.drop()
                return done.code, may, done.out + done.err

            self.each(text, ask, comment)
            self.assertIn("contains no rules", ask(b"")[2])

    def test_tls_between_nodes(self):
        authority = Authority(self.scene.directory / "für alle")
        cert, key = authority.issue("node")
        options = f'[{{certfile, "{cert}"}},\n {{keyfile, "{key}"}}, {{cacertfile, "{authority.cert}"}}]'
        text = f"[{{server, {options}}},\n {{client, {options}}}].\n"
        path = self.scene.directory / "ssl_dist.conf"
        settings = ("--set", "cluster.proto_dist=inet_tls", "--set", f"node.ssl_dist_optfile={path}")
        host = self.scene.host(alone=True)

        def ask(data):
            path.write_bytes(data)
            done = host.run([BIN / "meshmq", "check-config", *settings], check=False, env=self.scene.environment)
            return done.returncode, "", done.stdout + done.stderr

        self.each(text, ask, "%")

    def test_passwords_of_mosquitto(self):
        node, path = self.node("passwd", "müller:Größe9\nanna:x\n", allow_anonymous="false")
        node.start().host.run(["mosquitto_passwd", "-U", path])

        def ask(data):
            path.write_bytes(data)
            done = node.ctl("data", "import", path, code=None)
            if done.code == 0:
                node.client("c", username="müller", password="Größe9").drop()
                node.ctl("user", "del", "müller")
            return done.code, done.out, done.out + done.err

        self.each(path.read_text(), ask)

    def test_exports(self):
        node = self.scene.node().start()
        path = node.directory / "data/backup/import.json"
        path.parent.mkdir(exist_ok=True)
        text = (
            '{"version": "4.3", "auth_mnesia": [\n{"login": "müller", "type": "username",\n'
            f'"created_at": 1653360665243, "password": "{HASH}"}}],\n'
            '"blacklist": [{"who": {"clientid": "störer"}, "by": "anna", "reason": "zu laut", "at": 1653360687,\n'
            '"until": 4809034287}]}\n'
        )

        def ask(data):
            path.write_bytes(data)
            done = node.ctl("data", "import", path.name, code=None)
            users = node.ctl("user", "list", code=None).out
            node.ctl("user", "del", "müller", code=None)
            return done.code, users, done.out + done.err

        self.each(text, ask)


if __name__ == "__main__":
    main()
