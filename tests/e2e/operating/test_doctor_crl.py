"""`doctor` warns before a revocation list expires."""

import signal
import time

from harness import SceneTest, main
from pki import Authority
from support.findings import cleared, found


def in_days(days):
    return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + days * 86400))


class Crl(SceneTest):
    def test_only_a_list_near_its_end_is_reported(self):
        ca = Authority(self.scene.directory / "ca")
        cert, key = ca.issue("node")
        crl = ca.revocations()
        tls = "listener.ssl.external"
        options = {"certfile": cert, "keyfile": key, "cacertfile": ca.cert, "verify": "verify_peer", "crlfile": crl}
        settings = {tls: "127.0.0.1:0"} | {f"{tls}.{name}": value for name, value in options.items()}
        node = self.scene.node(settings=settings).start()

        def install(age, left):
            ca.openssl("ca", "-config", ca.config, "-gencrl", "-out", crl,
                       "-crl_lastupdate", in_days(-age), "-crl_nextupdate", in_days(left))
            node.process.send_signal(signal.SIGHUP)

        for age, left in (0, 1), (357, 8):
            install(24, 6)
            self.assertIn(str(crl), found(node, "crl_expiry"))
            install(age, left)
            cleared(node, "crl_expiry")


if __name__ == "__main__":
    main()
