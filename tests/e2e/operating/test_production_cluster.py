"""The pages that continue from `meshmq init` work one after another on one cluster, and lose no message."""

import re

from harness import BROKEN, PATIENCE, SceneTest, eventually, main
from requirements import need_program
from support.manual_pages import ROOT, Machine, Step, steps_of
from support.tls_traffic import Traffic

FIVE_STEPS = "docs/get-started/secure-cluster.md"
RESTORE = steps_of("docs/operate/restore.md")[:2]
NODES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
NEW_NODE, BALANCER, PROMETHEUS, RESTORE_HOST = "10.0.0.4", "10.0.0.10", "10.0.0.20", "10.0.0.30"
TLS = "-p 8883 --cafile cluster/ca.pem"
CURL = "curl -sS -o /dev/null -w '%{http_code}\\n' --cacert cluster/ca.pem"
# The machines have neither SSH nor the user meshmq. Installing the package restarts the node.
STAND_INS = r"""
sudo() {
    case "$*" in
        chgrp*) ;;
        "-u meshmq "*) "${@:3}" ;;
        "install -o meshmq "*) install "${@:4}" ;;
        *) "$@" ;;
    esac
}
scp() { local target=${*: -1}; cp "${@:1:$#-1}" "$PREFIX/../${target/://home/}"; }
apt() { systemctl restart meshmq; }
"""
PACKAGE = 'echo "node.data_dir = /var/lib/meshmq" > /etc/meshmq/meshmq.conf; systemctl start meshmq'


def text_of(page):
    return (ROOT / "docs" / page).read_text()


class ProductionCluster(SceneTest):
    def setUp(self):
        super().setUp()
        self.machines = {}
        self.nodes = list(NODES)
        self.first = self.add_machine(NODES[0], PACKAGE)

    def tearDown(self):
        logs = "".join(machine.logs() for machine in self.machines.values())
        super().tearDown()
        self.assertIsNone(BROKEN.search(logs), logs)

    def add_machine(self, address, commands=""):
        machine = self.machines[address] = Machine(self.scene, address).with_common_paths().with_programs()
        machine.run(STAND_INS + commands)
        return machine

    def follow(self, *steps):
        for step in steps:
            for address in step.options.get("on", NODES[0]).split():
                self.machines[address].follow(step)

    def expect(self, command, line, on=NODES[0]):
        self.follow(Step(command, command, {"repeat": "", "on": on}, [line]))

    def wait_until_healthy(self):
        clean = Step("doctor", "", {}, [f"Checked {len(self.nodes)} nodes: no problems found."])
        # A node that has paused twice within a minute stays paused for up to 32 seconds.
        eventually(lambda: clean.check(self.first.run("meshmq_ctl doctor || true")) is None, "health", 3 * PATIENCE)

    def backend_password(self):
        return self.first.run("echo -n $BACKEND_PASSWORD")

    def start_traffic(self):
        devices = {f"meter-{n}": f"secret-{n}" for n in range(len(NODES))}
        for name, password in devices.items():
            self.first.run(f"meshmq_ctl user add {name} {password}")
        host = self.add_machine("10.0.0.100").host
        self.traffic = Traffic(host, self.first.home / "cluster/ca.pem", NODES, devices, self.backend_password())

    def test_all_pages_in_turn_while_clients_exchange_messages(self):
        for program in "haproxy", "nginx", "prometheus":
            need_program(program)
        for address in NODES[1:]:
            self.add_machine(address, PACKAGE)
        self.follow(*steps_of(FIVE_STEPS))
        self.start_traffic()
        setup = self.clients, self.device_certificates, self.load_balancer, self.prometheus, self.reverse_proxy
        upkeep = self.passwords, self.new_node, self.renewal, self.backup, self.upgrade
        try:
            for procedure in *setup, *upkeep:
                print(procedure.__name__, flush=True)
                procedure()
                self.wait_until_healthy()
                self.traffic.check()
            self.check_passwords()
            # "No problems found" still allows advice.
            eventually(lambda: "Remedy:" not in self.first.run("meshmq_ctl doctor"), "doctor has no advice")
        finally:
            self.traffic.stop()

    def clients(self):
        self.follow(*steps_of("docs/get-started/clients.md"), *steps_of("docs/deploy/listeners.md"))

    def device_certificates(self):
        self.follow(*steps_of("docs/secure/mutual-tls.md"))
        # The list revokes only the first certificate of pump-7.
        self.first.run("rm cluster/devices/pump-7.*; meshmq init --devices pump-7 --out cluster")
        self.first.run("mosquitto_sub $NODE $DEVICE -i pump-7 -c -t 'devices/pump-7/#' -E")
        self.expect("meshmq_ctl clients show pump-7", "...session_expiry_interval=604800...", "10.0.0.2")
        self.expect("mosquitto_pub $NODE $DEVICE -d -V 5 -q 1 -n -t devices/other/state", "...RC:135...")

    def load_balancer(self):
        balancer = self.add_machine(BALANCER)
        *setup, kill, receive, start = steps_of("docs/deploy/high-availability.md")
        self.follow(*setup)
        for client in self.traffic.all:
            client.addresses = [BALANCER]
        self.wait_until_healthy()
        self.follow(kill, receive, start)
        self.traffic.check()
        self.expect("meshmq_ctl --table clients show backend", "...10.0.0.100...")
        self.expect("mosquitto_pub -h 10.0.0.2 $LOGIN -p 8885 -n -t devices/t || echo refused", "refused")

        bind, server = re.findall(r"`((?:bind|default-server) .*?)`", text_of("deploy/high-availability.md"))
        self.first.run(f"scp cluster/10.0.0.1/certs/server.* {BALANCER}:")
        balancer.run(f"sed -i 's,bind :8883,{bind},; /server node1/i {server}' /etc/haproxy/haproxy.cfg")
        balancer.run("cat server.pem server.key > /etc/haproxy/mqtt.pem; systemctl restart haproxy")

    def prometheus(self):
        settings = r"global: {scrape_interval: 3s}\nscrape_configs:\n"
        machine = self.add_machine(PROMETHEUS, f"printf '{settings}' > /etc/prometheus/prometheus.yml")
        self.follow(*steps_of("docs/operate/monitoring.md"))
        machine.run("kill $!")

    def reverse_proxy(self):
        maps, location = re.search(r"\n    (map .*?)(location .*?})", text_of("secure/management.md"), re.S).groups()
        paths = "".join(f"{kind}_temp_path {kind};" for kind in "client_body proxy fastcgi uwsgi scgi".split())
        (self.first.home / "nginx.conf").write_text(
            "master_process off; user root; pid nginx.pid; events {}"
            f"http {{ access_log off; {paths} {maps} server {{ listen 127.0.0.1:8080; {location} }} }}"
        )
        self.first.run('nginx -p "$PWD" -c nginx.conf -e stderr')
        api = "-u admin:$API_SECRET http://127.0.0.1:8080/mqtt-admin/api/v4"
        self.expect(f"{CURL} {api}/retained/devices%2Fsensor-1%2Ftemperature", "200")
        self.expect(f"curl -sS {api}/clients?_limit=2", '..."limit":2,...')

    def passwords(self):
        self.first.run("{ cat cluster/passwords.txt; echo PASSWORD=$PASSWORD; } | sed 's/^[A-Z]/OLD_&/' > old; . ./old")
        self.follow(*steps_of("docs/operate/maintenance.md")[:2])
        self.traffic.backend.password = self.backend_password()
        self.check_passwords()

    def check_passwords(self):
        node = self.nodes[-1]
        api = f"{CURL} https://{node}:18084/api/v5"
        for age, connack, status in ("OLD_", 4, "401"), ("", 0, "200"):
            for login in f"-u sensor-1 -P ${age}PASSWORD", f"-u backend -P ${age}BACKEND_PASSWORD":
                publish = f"mosquitto_pub -d -h {node} {TLS} {login} -n -t devices/sensor-1/t"
                self.expect(f"{publish} || true", f"...CONNACK ({connack})")
            self.expect(f"{api}/nodes -u admin:${age}API_SECRET", status)
            self.expect(f"""{api}/login -d '{{"username":"admin","password":"'${age}DASHBOARD_PASSWORD'"}}'""", status)

    def new_node(self):
        machine = self.add_machine(NEW_NODE, PACKAGE)
        *copy, check = steps_of("docs/operate/maintenance.md")[2:5]
        self.follow(*copy)
        machine.follow(steps_of(FIVE_STEPS)[2])
        self.follow(check)
        self.nodes.append(NEW_NODE)
        self.expect(f"mosquitto_sub $NODE -h {NEW_NODE} $DEVICE -t devices/pump-7/state -C 1", "running")

    def renewal(self):
        self.follow(*steps_of("docs/operate/maintenance.md")[5:])
        for node in self.nodes:
            last_lines = (self.first.home / f"cluster/{node}/certs/server.pem").read_text().splitlines()[-3:]
            self.follow(Step(node, f"openssl s_client -connect {node}:8883", {"repeat": ""}, last_lines))

    def backup(self):
        machine = self.add_machine(RESTORE_HOST, PACKAGE)
        for step in steps_of("docs/operate/backup.md"):
            self.follow(step)
            self.wait_until_healthy()
        self.assertIn("restored_copy", machine.run("meshmq_ctl alarms list activated; systemctl stop meshmq"))
        # One member that returns with the backup's data must catch up, and undo nothing.
        self.follow(*RESTORE)

    def upgrade(self):
        section = text_of("operate/upgrade.md").partition("## Kubernetes")[0]
        prepare, drain, install, check, finish = re.findall(r"(?<=\n\n)(?: {4,}.*\n)+", section)
        self.first.run(prepare)
        for node in sorted(self.nodes, reverse=True):
            self.machines[node].run(drain)
            self.expect(drain.splitlines()[-1], "...done...", node)
            self.machines[node].run(install)
            self.expect(check, "...stopped_nodes => []}", node)
            self.wait_until_healthy()
        self.follow(Step("upgrade.md", finish, {"repeat": ""}))

    def test_the_backup_of_a_single_node_has_its_sessions(self):
        self.first.run("meshmq init --hosts 10.0.0.1 --out cluster; cp -r cluster/10.0.0.1 meshmq-node")
        self.first.follow(steps_of(FIVE_STEPS)[2])
        login = f"-h 10.0.0.1 {TLS} -u backend -P $BACKEND_PASSWORD -q 1"
        read = f"mosquitto_sub {login} -i logger -c -t devices/queued"
        self.first.run(f". cluster/passwords.txt; {read} -E; mosquitto_pub {login} -t devices/queued -m 21.5")
        self.first.run(f"mosquitto_pub {login} -r -t devices/retained -m 60")
        self.follow(steps_of("docs/operate/backup.md")[2])
        self.first.run(f"mosquitto_pub {login} -i logger -r -t devices/retained -n")  # ends the session too
        self.follow(*RESTORE)
        self.expect(f"{read} -C 1", "21.5")
        self.expect(f"mosquitto_sub {login} -t devices/retained -C 1", "60")


if __name__ == "__main__":
    main()
