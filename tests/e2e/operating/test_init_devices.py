"""The certificates that `meshmq init` issues for devices, and for their TLS libraries."""

import shutil
import subprocess

from harness import BIN, SceneTest, main


class Certificates(SceneTest):
    def call(self, *command, code=0):
        done = subprocess.run(command, cwd=self.scene.directory, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done)
        return done.stdout + done.stderr

    def init(self, *words, code=0):
        return self.call(BIN / "meshmq", "init", "--out", ".", *words, code=code)

    def test_a_device_cannot_pass_as_a_node(self):
        self.init("--hosts", "10.0.0.1")
        self.init("--devices", "pump")
        self.init("--devices", "valve,10.0.0.1")
        for ca, use, code in ("device-ca", "client", 0), ("device-ca", "server", 2), ("10.0.0.1/certs/ca", "client", 2):
            for name in "pump", "10.0.0.1":
                words = f"openssl verify -CAfile {ca}.pem -purpose ssl{use} devices/{name}.pem".split()
                self.call(*words, code=code)
        for name in "pump", "../ca", "a/b", "+", "x" * 65:
            self.assertIn(name, self.init("--devices", f"new,{name}", code=1))
        self.assertEqual(list(self.scene.directory.glob("devices/new*")), [])
        self.assertEqual((self.scene.directory / "devices/pump.key").stat().st_mode & 0o077, 0)
        shutil.copy(self.scene.directory / "ca.pem", self.scene.directory / "device-ca.pem")
        self.assertIn("could pass as a node", self.init("--devices", "new", code=1))

    def test_rsa_and_addresses_as_names(self):
        for words in "--hosts 10.0.0.1 --rsa", "--devices pump", "--add 10.0.0.2", "--renew":
            self.init(*words.split())
        for name in "ca", "devices/pump", "10.0.0.2/certs/device-ca", "10.0.0.2/certs/server":
            text = self.call("openssl", "x509", "-noout", "-text", "-in", f"{name}.pem")
            self.assertRegex(text, "(?s)sha256WithRSAEncryption.*rsaEncryption")
        self.assertRegex(text, "(?s)Key Encipherment.*IP Address:10.0.0.2, DNS:10.0.0.2")

    def test_mistaken_hosts(self):
        self.assertIn("twice", self.init("--hosts", "fd00::1,fd00:0::01", code=1))
        self.init("--hosts", "10.0.0.1,10.0.0.2")
        (self.scene.directory / "10.0.0.2").rename(self.scene.directory / "retired")
        self.assertIn("the folder retired", self.init("--renew"))


if __name__ == "__main__":
    main()
