"""Three nodes of `meshmq init` are backed up under traffic, destroyed, and restored as the manual says."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import re
import shlex
import ssl
import textwrap
import threading

from harness import BROKEN, PATIENCE, SceneTest, eventually, eventually_equal, main
from mqtt_client import Client, MqttError
from operating.test_production_cluster import NODES, STAND_INS, text_of
from requirements import need_program
from support.manual_pages import Machine, Step, steps_of
from support.web_service import PORT, WebService

NEW_NODES = ["10.0.0.11", "10.0.0.12", "10.0.0.13"]
CLIENTS = "10.0.0.100"
SESSIONS = [f"session-{n}" for n in range(6)]
SAME_NAMES, START, NEW_NAMES = steps_of("docs/operate/restore.md")


class LostSite(SceneTest):
    def install(self, addresses):
        self.addresses = addresses
        self.site = [Machine(self.scene, address) for address in addresses]
        for machine in self.site:
            machine.with_common_paths().with_programs().run(STAND_INS)
        self.site[0].run(f"touch /etc/meshmq/meshmq.conf; meshmq init --hosts {','.join(addresses)} --out cluster")
        self.files = self.site[0].home / "cluster"
        for machine, address in zip(self.site, addresses):
            machine.run(f"cp -r {self.files}/{address}/* /etc/meshmq")

    def start(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda machine: machine.follow(START), self.site))
        check = "meshmq_ctl cluster verify; meshmq_ctl doctor"
        self.site[0].follow(Step("status", check, {"repeat": ""}, [f"Checked {len(self.site)} ..."]))

    def destroy(self):
        for machine in self.site:
            machine.run("systemctl kill --signal=KILL meshmq; wait_for_exit $KILLED")
            self.assertIsNone(BROKEN.search(machine.logs()))
            machine.run("rm -r /var/lib/meshmq/*")

    def connect(self, number, client_id="", acknowledges=True):
        address = self.addresses[number % len(self.addresses)]
        tls = ssl.create_default_context(cafile=self.files / "ca.pem")
        connection = tls.wrap_socket(self.host.connect(address, 8883), server_hostname=address)
        client = Client(connection, client_id, 4, PATIENCE)
        self.scene.clients.append(client)
        if not acknowledges:
            client._acknowledge = lambda *_: None
        password = re.search(r"BACKEND_PASSWORD=(\S+)", (self.files / "passwords.txt").read_text())[1]
        return client.connect(clean=not client_id, username="backend", password=password)

    def publish(self, node, acknowledged, over):
        """The connection must outlast the backup."""
        client = self.connect(node)
        for number in itertools.count(node, 3):
            client.publish("$delayed/15/devices/a" if number % 10 == 0 else "devices/a", str(number), 1 + number % 2)
            acknowledged.add(number)
            if over.wait(0.03):
                return

    def move(self, client_id, over):
        """The client acknowledges nothing, so the session takes all its messages along."""
        for node in itertools.count():
            with contextlib.suppress(MqttError):
                self.connect(node, client_id, acknowledges=False).drop()
            if over.wait(0.05):
                return

    def back_up_under_traffic(self):
        acknowledged, over = set(), threading.Event()
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            tasks = [pool.submit(self.publish, node, acknowledged, over) for node in range(3)]
            tasks += [pool.submit(self.move, client_id, over) for client_id in SESSIONS[:3]]
            try:
                eventually(lambda: len(acknowledged) > 100, "traffic")
                before = acknowledged.copy()
                self.assertIn("Backed up 3 nodes", self.site[0].run(f"meshmq_ctl data backup {self.backup}"))
                count = len(acknowledged)
                eventually(lambda: len(acknowledged) > count + 10, "traffic after the backup")
            finally:
                over.set()
                for task in tasks:
                    task.result()
        return before

    def restore_and_check(self, step, owed):
        self.sink.requests.clear()
        for machine in self.site:
            machine.run(f"cp -r {self.backup} meshmq-backup")
            machine.follow(step)
        self.start()
        clients = [self.connect(number + 1, client_id) for number, client_id in enumerate([*SESSIONS, "worker"])]
        clients[-1].subscribe("$share/jobs/devices/#", qos=1)
        for client in clients:
            missing = set(owed)
            while missing:
                missing.discard(int(client.receive().payload))
        posts = self.sink.requests
        eventually_equal(lambda: owed - {int(one.params["payload"]) for one in posts}, set(), "what the sink lacks")
        self.destroy()

    def test_what_was_acknowledged_arrives_under_the_same_and_under_new_names(self):
        self.host = Machine(self.scene, CLIENTS).host
        self.backup = self.scene.directory / "backup"
        self.install(NODES)
        self.start()
        action = json.dumps([{"name": "data_to_webserver", "params": {"$resource": "hook"}}])
        self.site[0].run(f"""
            meshmq_ctl acl add username backend '$delayed/#' pub allow
            meshmq_ctl queues create jobs 'devices/#'
            meshmq_ctl resources create web_hook -i hook -c '{{"url":"http://{CLIENTS}:{PORT}"}}'
            meshmq_ctl rules create 'SELECT payload FROM "devices/#"' '{action}'""")
        for number, client_id in enumerate(SESSIONS):
            client = self.connect(number, client_id)
            client.subscribe("devices/#", qos=1)
            client.disconnect()
        owed = self.back_up_under_traffic()
        self.destroy()
        self.sink = WebService(self.host, lambda request: (200,))
        self.sink.start()
        self.restore_and_check(SAME_NAMES, owed)
        self.install(NEW_NODES)
        self.restore_and_check(NEW_NAMES, owed)

    def test_the_units_of_the_manual_take_a_backup_and_delete_old_ones(self):
        need_program("systemd-analyze")
        self.install(NODES[:1])
        self.start()
        machine, state = self.site[0], self.scene.directory / "backups"
        units = dict(re.findall(r"    # /etc/systemd/system/(\S+)\n((?:    .+\n)+)", text_of("operate/backup.md")))
        for name, text in units.items():
            (machine.home / name).write_text(textwrap.dedent(text))
        self.assertNotIn("meshmq-backup", machine.run("systemd-analyze verify ./meshmq-backup.{service,timer}"))
        (state / "old/nodes").mkdir(parents=True)
        os.utime(state / "old", (0, 0))
        for line in re.findall(r"ExecStart\w*=(.*)", units["meshmq-backup.service"]):
            line = line.replace("%S/meshmq-backups", str(state)).replace("%%", "%").replace("$$", "$")
            machine.run(shlex.join(shlex.split(line)))
        (taken,) = state.iterdir()
        self.assertIn("is intact", machine.run(f"meshmq restore --check {taken}"))


if __name__ == "__main__":
    main()
