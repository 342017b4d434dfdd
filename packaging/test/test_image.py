#!/usr/bin/env python3
"""Builds packaging/docker/Dockerfile and runs nodes from it, in network namespaces: `make image-test`. Needs root."""

import argparse
import os
import pathlib
import re
import signal
import subprocess
import sys
import unittest

import yaml
from buildah import ROOT, Buildah
from clean_debian import need_tools
from test_package import DRIVERS

sys.path.append(str(ROOT / "tests/e2e"))
from harness import PATIENCE, SceneTest, eventually
from mqtt_client import Client

CONF = "/etc/meshmq/meshmq.conf"
VOLUME = "/var/lib/meshmq"
# Otherwise a node would outlive a killed buildah.
OWN_PROCESSES = ["unshare", "--pid", "--kill-child", "--mount-proc"]


class Container:
    """As `docker run` makes it. `files` are mounted read-only; `options` are those of `buildah run`."""

    def __init__(self, test, *options, host=None, environment=None, files=None, volume_at=VOLUME):
        self.scene, self.image = test.scene, test.buildah.configuration(test.image)
        self.host = host or self.scene.host()
        name = test.buildah("from", "--pull-never", test.image)
        test.addCleanup(test.buildah, "rm", name)
        directory = self.scene.directory / name
        directory.mkdir()
        self.log, self.volume = directory / "log", directory / "volume"
        # Docker gives a new volume the owner and mode of the image's directory.
        subprocess.run(["cp", "-a", test.buildah("mount", name) + VOLUME, self.volume], check=True)
        # Of its own mount and ours at the same path, buildah takes either.
        test.buildah("config", f"--volume={VOLUME}-", name)
        self.prefix = [*test.buildah.command, "run", "--no-hosts", *options, f"--volume={self.volume}:{volume_at}"]
        self.prefix += [f"--env={key}={value}" for key, value in (environment or {}).items()]
        for path, text in {"/etc/hosts": "127.0.0.1 localhost\n", **(files or {})}.items():
            file = directory / pathlib.Path(path).name
            file.write_text(text)
            self.prefix.append(f"--volume={file}:{path}:ro")
        self.prefix += [name, "--"]

    def run(self, *command):
        """As `docker exec`."""
        process = pathlib.Path(f"/proc/{self.pid}")
        environment = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0") if entry)
        enter = ["nsenter", f"--target={self.pid}", "--mount", "--pid", "--root", "--wd"]
        enter += [f"--setuid={process.stat().st_uid}", f"--setgid={process.stat().st_gid}"]
        return self.host.run([*enter, *command], timeout=4 * PATIENCE, env=environment).stdout

    def start(self):
        with open(self.log, "a") as log:
            command = [*OWN_PROCESSES, *self.prefix, *self.image["Entrypoint"], *self.image["Cmd"]]
            self.process = self.scene.spawn(self.host, command, stdout=log)
        return self

    def ready(self):
        find = ["pgrep", "--ns", self.host.pid, "--nslist", "net", "--exact", "meshmq"]
        self.pid = eventually(lambda: int(self.host.run(find).stdout), f"a node, see {self.log}", 4 * PATIENCE)
        eventually(lambda: self.run("meshmq_ctl", "status", "ready"), f"ready, see {self.log}", 4 * PATIENCE)
        return self

    def end(self, number):
        assert os.path.samefile(f"/proc/{self.pid}/ns/net", self.host.path)
        os.kill(self.pid, number)
        return self.process.wait(4 * PATIENCE)

    def client(self, name, port=1883, **options):
        client = Client(self.host.connect(self.host.address, port), name, timeout=4 * PATIENCE)
        self.scene.clients.append(client)
        return client.connect(**options)


class Image(SceneTest):
    def assert_passes_message(self, source, target, **options):
        reader = target.client("reader", **options)
        reader.subscribe("greeting", qos=1)
        source.client("writer", **options).publish("greeting", b"hello", qos=1)
        self.assertEqual(reader.receive().payload, b"hello")

    def test_defaults(self):
        node = Container(self).start().ready()
        self.assert_passes_message(node, node)
        node.run(*node.image["Healthcheck"]["Test"][1:])
        node.host.connect(node.host.address, 8083).close()
        self.assertIn("<script", node.host.run(["curl", "-sSf", f"http://{node.host.address}:18083/"]).stdout)
        secret = (node.volume / "api-secret").stat()
        self.assertEqual((node.image["User"], secret.st_uid, secret.st_gid, secret.st_mode & 7), ("100", 100, 101, 0))
        self.assertEqual(node.end(signal.Signals[node.image["StopSignal"]]), 0)
        self.assertNotIn("plugins", node.log.read_text())

    def test_a_mounted_file_replaces_the_settings_and_the_data_stays_on_the_volume(self):
        node = Container(self, files={CONF: "listener.tcp.own = 0.0.0.0:1999\n"}).start().ready()
        self.assert_passes_message(node, node, port=1999)
        self.assertRaises(ConnectionRefusedError, node.client, "default port")
        self.assertTrue((node.volume / "store").is_dir())

    def test_a_volume_at_the_relative_default_stays_in_use(self):
        node = Container(self, files={CONF: ""}, volume_at="/opt/emqx/data").start().ready()
        self.assertTrue((node.volume / "store").is_dir())

    def test_an_ignored_plugin_file_is_logged(self):
        path = "/etc/meshmq/plugins/meshmq_dashboard.conf"
        node = Container(self, files={path: "dashboard.default_user.password = a-long-secret\n"}).start().ready()
        eventually(lambda: f"{path} is ignored" in node.log.read_text(), "the warning")

    def test_variables_and_commands_of_emqx_5(self):
        environment = {"EMQX_NODE__NAME": "emqx@127.0.0.1", "EMQX_LISTENERS__TCP__DEFAULT__BIND": "0.0.0.0:1999"}
        node = Container(self, environment=environment).start().ready()
        self.assert_passes_message(node, node, port=1999)
        self.assertIn("emqx@127.0.0.1", node.run("/opt/emqx/bin/emqx", "ctl", "status"))

    def test_variables_and_commands_of_emqx_4(self):
        node = Container(self, environment={"EMQX_ALLOW_ANONYMOUS": "false"}).start().ready()
        node.client("anonymous", expect=5)
        self.assertIn("is started", node.run("emqx_ctl", "status"))

    def test_the_user_of_the_chart(self):
        context = yaml.safe_load((ROOT / "packaging/helm/meshmq/values.yaml").read_text())["podSecurityContext"]
        node = Container(self, f"--user={context['runAsUser']}", "--cap-drop=all").start().ready()
        self.assert_passes_message(node, node)
        self.assertEqual((node.volume / "store").stat().st_uid, context["runAsUser"])
        self.assertNotIn("plugins", node.log.read_text())

    def test_each_driver_loads(self):
        node = Container(self).start().ready()
        self.assertCountEqual(node.run("ls", "/usr/lib/meshmq").split(), [f"{one}.so" for one in [*DRIVERS, "kafka"]])
        for settings in DRIVERS.values():
            node.run("meshmq", "check-config", *settings.split())
        # Only a running sink loads Kafka's driver.
        node.run("meshmq_ctl", "resources", "create", "bridge_kafka", "-c", '{"servers": "127.0.0.1:9092"}')
        eventually(lambda: "meshmq/kafka.so" in pathlib.Path(f"/proc/{node.pid}/maps").read_text(), "kafka.so")

    def compose_cluster(self):
        """The services of the Compose file, with their variables and host names."""
        services = yaml.safe_load((ROOT / "packaging/docker/docker-compose.yml").read_text())["services"].values()
        placed = [(self.scene.host(), service) for service in services]
        hosts = "".join(f"{host.address} {service['networks']['mesh']['aliases'][0]}\n" for host, service in placed)
        nodes = []
        for host, service in placed:
            given = {key: re.sub(r"\$\{.*\}", "a-long-secret", value) for key, value in service["environment"].items()}
            nodes.append(Container(self, host=host, environment=given, files={"/etc/hosts": hosts}))
        for node in nodes:
            node.start()
        for node in nodes:
            self.wait_for_three_members(node.ready())
        return nodes

    def wait_for_three_members(self, node):
        def running():
            return node.run("meshmq_ctl", "cluster", "status").partition("stopped_nodes")[0].count("@")

        eventually(lambda: running() == 3, "three running nodes", 4 * PATIENCE)

    def test_three_nodes_pass_a_message_and_keep_a_queued_one_through_a_kill(self):
        first, second, third = self.compose_cluster()
        self.assert_passes_message(first, third)
        offline = first.client("offline", clean=False)
        offline.subscribe("queued", qos=1)
        offline.disconnect()
        second.client("writer").publish("queued", b"kept", qos=1)
        first.end(signal.SIGKILL)
        self.assertEqual(third.client("offline", clean=False).receive().payload, b"kept")
        self.wait_for_three_members(first.start().ready())
        self.assert_passes_message(second, first)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=pathlib.Path, default=ROOT / "build/image", help="keeps images and caches")
    parser.add_argument("--image", help="skips the build: localhost/meshmq is the last one; or docker-archive:FILE")
    options, cases = parser.parse_known_args()
    if os.geteuid() != 0:
        sys.exit("this test needs root")
    need_tools({"buildah": "buildah", "debootstrap": "debootstrap", "curl": "curl", "ip": "iproute2"})
    os.umask(0o022)
    Image.buildah, Image.image = Buildah(options.root.resolve()), options.image or "localhost/meshmq"
    if not options.image:
        Image.buildah.build(Image.image)
    elif options.image.startswith("docker-archive:"):
        Image.image = Image.buildah("pull", "--quiet", options.image)
    unittest.main(argv=[sys.argv[0], *cases], verbosity=2)


if __name__ == "__main__":
    main()
