"""`meshmq init`, and the page that sets a cluster up with it."""

import contextlib
import os
import subprocess

from harness import BIN, BROKEN, SceneTest, main
from support.fake_clock import fake_clock
from support.manual_pages import ROOT, Machine, Step, steps_of

PAGE = "docs/get-started/secure-cluster.md"
# The machines have neither SSH nor the user meshmq. The package starts a node when it is installed.
PACKAGE = r"""
sudo() {
    case "$*" in
        chgrp*) ;;
        "systemctl stop meshmq") meshmq stop ;;
        *) "$@" ;;
    esac
}
export -f sudo
scp() { cp "$1" "$2" "$PREFIX/../${3/://home/}"; }
echo "node.data_dir = /var/lib/meshmq" > /etc/meshmq/meshmq.conf
meshmq start
"""


def expect(machine, command, line):
    machine.follow(Step(command, command, {"repeat": ""}, [line]))


class Init(SceneTest):
    def init(self, *words, code=0, wrapper=()):
        command = [*wrapper, BIN / "meshmq", "init", "--out", "out", *words]
        done = subprocess.run(command, cwd=self.scene.directory, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done)
        return done.stdout + done.stderr

    def files(self):
        out = self.scene.directory / "out"
        return {str(path.relative_to(out)): path.read_text() for path in out.rglob("*") if path.is_file()}

    def test_the_five_steps(self):
        steps = steps_of(PAGE)
        self.assertEqual(len(steps), 5)
        machines = {f"10.0.0.{n}": Machine(self.scene, f"10.0.0.{n}").with_programs() for n in (1, 2, 3)}
        first = machines["10.0.0.1"]
        for machine in machines.values():
            machine.run(PACKAGE)
        for step in steps:
            for address in step.options["on"].split():
                machines[address].follow(step)
                if step is steps[2] and machines[address] is first:
                    self.assertIn("is not ready", first.run("meshmq_ctl status ready || true"))
            # Unlike real hosts, each machine has its own prefix.
            for address, machine in machines.items() if step is steps[0] else ():
                first.run(f"sed -i 's,{first.prefix},{machine.prefix},' cluster/{address}/*.conf")
        self.assertNotRegex(first.run("meshmq_ctl doctor"), r"\[advice\] (?!high_)")
        publish = "mosquitto_pub -d -V 5 -q 1 -n -h 10.0.0.1 -p 8883 --cafile cluster/ca.pem -t devices/other/t"
        self.assertIn("Not authorized", first.run(f"{publish} || true"))
        self.assertIn("RC:135", first.run(f"{publish} -u sensor-1 -P $PASSWORD"))
        curl = "curl -sSf --cacert cluster/ca.pem https://10.0.0.2:18084/api/v5"
        first.run(f"{curl}/nodes -u admin:$API_SECRET")
        first.run(f"""{curl}/login -d '{{"username":"admin","password":"'$DASHBOARD_PASSWORD'"}}'""")
        for machine in machines.values():
            self.assertNotRegex(machine.logs(), BROKEN)

    def test_the_command_and_the_readme_show_the_steps_of_the_page(self):
        printed, readme = self.init("--hosts", "10.0.0.1,10.0.0.2,10.0.0.3"), (ROOT / "README.md").read_text()
        steps = [step.commands.splitlines() for step in steps_of(PAGE)]
        for line in steps[2]:
            self.assertIn(line, printed)
        for line in sum(steps[:4], []):
            self.assertIn(line, readme)

    def test_one_node_grows_and_is_renewed_without_a_restart(self):
        machine = Machine(self.scene).with_programs()
        ctl = "meshmq_ctl --config out/127.0.0.2/meshmq.conf"
        machine.run("meshmq init --hosts 127.0.0.2 --out out | grep 'meshmq start' | bash")
        expect(machine, f"{ctl} doctor", "Checked 1 node: no problems found.")
        machine.run(f"{ctl} user add ann secret")
        machine.run("meshmq init --add 127.0.0.1 --out out | grep 'meshmq start' | bash")
        expect(machine, f"{ctl} doctor", "Checked 2 nodes: no problems found.")
        publish = "mosquitto_pub -d -q 1 -n -h localhost -p 8883 --cafile out/ca.pem -u ann -P secret -t devices/ann/t"
        self.assertNotIn("PUBACK", machine.run(f"{publish} || true"))
        machine.run("meshmq init --renew --names localhost --out out")
        machine.run("kill -HUP $(meshmq pid --config out/127.0.0.1/meshmq.conf)")
        expect(machine, publish, "...PUBACK...")
        machine.run("openssl verify -x509_strict -CAfile out/ca.pem out/*/certs/*.pem")

    def test_host_names_and_ipv6_after_a_default_node(self):
        for host in ("localhost", "::1"):
            machine = Machine(self.scene, f"10.0.0.{len(host)}").with_programs()
            machine.run(f"meshmq init --hosts {host} --out 'my files' > next")
            machine.run(f"for verb in start stop; do meshmq $verb --data-dir 'my files/{host}/data'; done")
            machine.run("meshmq adopt --config my*/*/meshmq.conf; grep 'meshmq start' next | bash")
            expect(machine, "meshmq_ctl --config my*/*/meshmq.conf doctor", "Checked 1 node: no problems found.")

    def test_files_are_private_and_never_lost(self):
        self.assertIn("meshmq adopt", self.init("--hosts", "a.test,b.test"))
        with open(self.scene.directory / "out/a.test/meshmq.conf", "a") as conf:
            conf.write("auth.redis.server = a.test:6379\nnode.rack = a\n")
        before = self.files()
        self.assertNotIn("pause_minority", before["a.test/meshmq.conf"])
        self.assertIn("nothing was written", self.init("--hosts", "c.test", code=1))
        self.assertIn("twice", self.init("--add", "c.test,b.test", code=1))
        self.assertEqual(self.files(), before)
        self.assertIn("pause_minority", self.init("--add", "c.test"))
        self.assertIn("server = a.test:6379\n#node.rack", self.files()["c.test/meshmq.conf"])
        self.init("--renew")
        self.init("--renew")
        after = self.files()
        self.assertEqual({name: after.get(f"{name}.1", after[name]) for name in before}, before)
        self.assertNotEqual(after["a.test/certs/node.pem"], before["a.test/certs/node.pem"])
        out = self.scene.directory / "out"
        self.assertEqual([path for path in (out, *out.rglob("*")) if path.stat().st_mode & 0o077], [])
        (out / "ca.key").write_text(before["a.test/certs/node.key"])
        self.assertIn("do not belong together", self.init("--renew", code=1))
        (out / "ca.pem").write_text(before["a.test/certs/node.pem"])
        self.assertIn("does not contain ca.pem", self.init("--renew", code=1))

    def test_a_wildcard_name_survives_a_renewal(self):
        for name in ("*", "*.test", "*.0.0.1", "a.*.b.test", "*a.b.test"):
            self.init("--hosts", "a.test", "--names", name, code=1)
        self.init("--hosts", "*.mqtt.test", code=1)
        self.init("--hosts", "a.test", "--names", "*.mqtt.test,lb.test")
        self.assertIn("dashboard.hosts = lb.test\n", self.files()["a.test/meshmq.conf"])
        self.init("--renew")
        verify = "openssl verify -CAfile ca.pem -verify_hostname eu.mqtt.test a.test/certs/server.pem"
        subprocess.run(verify.split(), cwd=self.scene.directory / "out", check=True)

    def test_a_renewal_keeps_the_files_readable_and_skips_no_node(self):
        self.init("--hosts", "a.test,b.test", "--in-place")
        certificate = self.scene.directory / "out/a.test/certs/node.pem"
        certificate.chmod(0o640)
        with contextlib.suppress(OSError):  # A user namespace has no other user.
            os.chown(certificate, 1234, 5678)
        before = certificate.stat()
        self.init("--renew")
        after = certificate.stat()
        self.assertEqual((after.st_uid, after.st_gid, after.st_mode), (before.st_uid, before.st_gid, before.st_mode))
        os.chown(certificate, 0, 0)
        (self.scene.directory / "out/b.test").chmod(0)
        ordinary_user = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]
        self.assertRegex(self.init("--renew", code=1, wrapper=ordinary_user), "b.test/.*Permission denied")

    def test_certificates_do_not_outlast_the_ca(self):
        def after_days(days):
            clock = fake_clock(self.scene.directory, FAKETIME=f"+{days}d")
            return ["env", *(f"{name}={value}" for name, value in clock.items())]

        self.init("--hosts", "a.test")
        self.assertNotIn("Warning", self.init("--renew"))
        late = after_days(20 * 365 - 50)
        self.assertRegex(self.init("--renew", wrapper=late), r"(?s)for (49|50) days.*the CA expires in \1 days")
        check = ["openssl", "x509", "-checkend", str(20 * 365 * 86400), "-in", "out/a.test/certs/node.pem"]
        self.assertIn(b"will expire", subprocess.run(check, cwd=self.scene.directory, stdout=subprocess.PIPE).stdout)
        before = self.files()
        for task in (["--renew"], ["--add", "b.test"]):
            self.assertIn("ca.pem has expired", self.init(*task, code=1, wrapper=after_days(21 * 365)))
        self.assertEqual(self.files(), before)

    def test_mistakes_write_nothing(self):
        for hosts in ("", "10.0.0.256", "a:1883", "../a", "meshmq@a", "a,a", "a,127.0.0.1", "10.0.0.1,::2", "ca.pem"):
            self.init("--hosts", hosts, code=1)
        self.assertIn("init.json", self.init("--renew", code=1))
        self.init(code=2)
        self.init("--hosts", "a", "--renew", code=2)
        self.assertFalse((self.scene.directory / "out").exists())


if __name__ == "__main__":
    main()
