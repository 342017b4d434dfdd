"""The first steps on a machine leave nothing behind that nobody asked for."""

import os
import pathlib
import pty
import re
import shutil
import subprocess
import sys

from harness import BIN, PATIENCE, SceneTest, eventually, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
# A machine without packages, and a user whose sudo only notes what it is asked.
STAND_INS = {
    "id": "echo 1000",
    "sudo": 'echo "$*" >>"$HOME/asked"; [ "$1" != tee ] || cat >/dev/null',
    "apt-cache": 'shift; for p; do echo "$p | 1 | Packages"; done',
    "dpkg-query": "exit 1",
    "dpkg": 'for p; do case $p in mosquitto|etcd-server|prometheus) echo /lib/systemd/system/$p.service;;'
    ' slapd) echo /etc/init.d/$p; esac; done',
    "systemctl": "exit 1",
    "install_npm.sh": "",
}


class Installing(SceneTest):
    def test_a_node_needs_no_servers_and_those_of_the_tests_are_not_left_enabled(self):
        home = self.scene.directory
        tools = home / "tools"
        tools.mkdir()
        for name in ("install_deps.sh", "deps.txt"):
            shutil.copy(ROOT / "tools" / name, tools)
        for name in ("bash", "cat", "dirname", "sed"):
            (tools / name).symlink_to(shutil.which(name))
        for name, script in STAND_INS.items():
            (tools / name).write_text(f"#!/bin/sh\n{script}\n")
            (tools / name).chmod(0o755)

        def asked(*part):
            (home / "asked").write_text("")
            command = [tools / "install_deps.sh", *part]
            subprocess.run(command, env={"PATH": tools, "HOME": home}, check=True, stdout=subprocess.DEVNULL)
            return (home / "asked").read_text()

        heavy = {"mosquitto", "etcd-server", "prometheus", "chromium", "erlang-base", "clang", "slapd"}
        words = set(asked("node").split())
        self.assertLessEqual({"g++", "librocksdb-dev", "--no-install-recommends"}, words)
        self.assertEqual(words & heavy, set())
        everything = asked()
        self.assertLessEqual(heavy, set(everything.split()))
        self.assertIn("update-rc.d slapd disable", everything)
        disabled = re.search(r"systemctl --quiet disable (.*)", everything).group(1).split()
        self.assertCountEqual(disabled, ["mosquitto.service", "etcd-server.service", "prometheus.service"])

    def test_a_tree_below_a_prefix_works_and_keeps_what_is_there(self):
        prefix, stage = self.scene.directory / "prefix", self.scene.directory / "stage"
        # DESTDIR catches whatever would be written outside of the prefix.
        staged = stage / prefix.relative_to("/")
        rules = staged / "etc/meshmq/acl.conf"
        rules.parent.mkdir(parents=True)
        rules.write_text("{allow, all}.\n")
        host, environment = self.scene.host(alone=True), self.scene.environment
        install = ["cmake", "--install", BIN.parent, "--prefix", prefix]
        host.run(install, timeout=PATIENCE * 4, env={**environment, "DESTDIR": stage})
        self.assertEqual(rules.read_text(), "{allow, all}.\n")
        staged.rename(prefix)
        self.assertEqual([path for path in stage.rglob("*") if not path.is_dir()], [])
        with_driver = [prefix / "bin/meshmq", "check-config", "--set", "auth.ldap.servers=127.0.0.1"]
        host.run(with_driver, env=environment, cwd=stage)
        node = self.scene.spawn(host, [prefix / "bin/meshmq", "foreground"], cwd=stage)
        ask = [prefix / "bin/meshmq_ctl", "status", "ready"]
        eventually(lambda: host.run(ask, env=environment, cwd=stage), "the programs find each other")
        self.assertTrue((prefix / "var/lib/meshmq/meshmq.run").exists())
        node.terminate()
        self.assertEqual(node.wait(PATIENCE), 0)

    def test_a_closed_terminal_ends_the_nodes_of_make_cluster(self):
        window, terminal = pty.openpty()
        command = ["setsid", "--ctty", sys.executable, ROOT / "tools/cluster.py", "--bin", BIN, "--nodes", 2]
        script = self.scene.spawn(self.scene.host(alone=True), command, stdin=terminal, stdout=terminal)
        os.close(terminal)
        with open(window) as screen:
            shown = "".join(iter(screen.readline, "Ctrl-C stops them.\n"))
            nodes = subprocess.check_output(["pgrep", "-P", str(script.pid)], text=True).split()
        script.wait(PATIENCE)
        self.assertEqual([os.path.exists(f"/proc/{pid}") for pid in nodes], [False, False])
        self.assertFalse(pathlib.Path(re.search(r", log (.*)", shown).group(1)).parent.exists())


if __name__ == "__main__":
    main()
