"""A path that cannot be examined stops the start with an error that names it, not with a crash."""

import subprocess

from harness import BIN, PATIENCE, SceneTest, main


class UnreadablePaths(SceneTest):
    def refusal(self, name, settings=""):
        # A link to itself fails for root too, unlike missing permissions.
        data = self.scene.directory / "data"
        data.mkdir()
        (data / name).symlink_to(name)
        config = self.scene.directory / "meshmq.conf"
        config.write_text("node.name = one@127.0.0.1\n" + settings.format(path=data / name))
        command = [BIN / "meshmq", "foreground", "--config", config, "--data-dir", data]
        result = subprocess.run(self.scene.host().wrap(command), env=self.scene.environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=PATIENCE)
        self.assertGreater(result.returncode, 0, result.stdout)
        self.assertIn(str(data / name), result.stdout)

    def test_the_membership_file(self):
        self.refusal("membership.one@127.0.0.1")

    def test_a_certificate(self):
        self.refusal("cert.pem", "listener.ssl.external = 127.0.0.1:0\n"
                     "listener.ssl.external.certfile = {path}\nlistener.ssl.external.keyfile = {path}\n")


if __name__ == "__main__":
    main()
