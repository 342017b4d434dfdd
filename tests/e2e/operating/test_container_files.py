"""A node among the files of the image and of the Kubernetes manifest. `make image-test` runs the real image."""

import pathlib
import re
import shutil

from harness import BIN, SceneTest, main

ROOT = pathlib.Path(__file__).resolve().parents[3]


class ContainerFiles(SceneTest):
    def check_config(self, program, *options):
        return self.scene.host(alone=True).run([program, "check-config", *options], env=self.scene.environment).stderr

    def test_an_edited_plugin_file_is_named_until_it_is_included(self):
        settings = shutil.copytree(ROOT / "etc", self.scene.directory / "etc/meshmq")
        shutil.copy(settings / "acl.conf", settings / "acl.conf.stock")
        (settings / "meshmq.conf").write_text("")
        (self.scene.directory / "bin").mkdir()
        program = shutil.copy(BIN / "meshmq", self.scene.directory / "bin")
        self.assertNotIn("is ignored", self.check_config(program))
        (settings / "plugins/meshmq_retainer.conf").write_text("retainer.max_retained_messages = 5\n")
        (remedy,) = re.findall("meshmq_retainer.conf is ignored.*`(.*)`", self.check_config(program))
        (settings / "meshmq.conf").write_text(remedy)
        self.assertNotIn("is ignored", self.check_config(program))

    def test_the_cookie_of_the_manifest_is_reported_as_public(self):
        (cookie,) = re.findall(' cookie: "(.*)"', (ROOT / "packaging/kubernetes/meshmq.yaml").read_text())
        options = ["--set=node.name=n@10.77.0.1", f"--set=node.cookie={cookie}"]
        self.assertIn("node.cookie has its publicly known", self.check_config(BIN / "meshmq", *options))


if __name__ == "__main__":
    main()
