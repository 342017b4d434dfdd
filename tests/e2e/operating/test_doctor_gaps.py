"""An emptied ACL file, a node without a listener, and a malformed line with a secret."""

import subprocess

from harness import BIN, SceneTest, main
from support.findings import cleared, cure, found


class Gaps(SceneTest):
    def test_findings(self):
        file = self.scene.directory / "acl.conf"
        file.write_text("{deny, all}.")
        node = self.scene.node(settings={"acl_file": file}).start()
        file.write_text("% nothing")
        for _ in range(2):
            found(node, "empty_acl")
        file.write_text("{deny, all}.")
        cleared(node, "empty_acl")
        node.ctl("conf", "disable", "listener.tcp.external")
        cure(node, "no_listener", "conf", "enable", "listener.tcp.external")

    def test_a_malformed_line_is_not_quoted(self):
        file = self.scene.directory / "meshmq.conf"
        file.write_text("node.cookie hush\nauth.jwt.secret:hush==\n")
        command = [BIN / "meshmq", "check-config", "--config", file]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertIn("not 'node.cookie ...'", done.stderr)
        self.assertNotIn("hush", done.stderr)


if __name__ == "__main__":
    main()
