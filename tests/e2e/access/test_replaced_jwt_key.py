"""A replaced public key takes effect without a restart, also for connected clients."""

import base64
import subprocess

from harness import SceneTest, main
from support.web_service import NOT_AUTHORIZED


def openssl(*words, data=None):
    return subprocess.run(["openssl", *words], input=data, capture_output=True, check=True).stdout


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


class ReplacedKey(SceneTest):
    def issue(self, public):
        """Writes a new key, and returns a token that it has signed."""
        private = self.scene.directory / "private.pem"
        openssl("genrsa", "-out", private, "2048")
        public.write_bytes(openssl("rsa", "-in", private, "-pubout"))
        signed = encoded(b'{"alg":"RS256"}') + b"." + encoded(b"{}")
        return (signed + b"." + encoded(openssl("dgst", "-sha256", "-sign", private, data=signed))).decode()

    def test_only_tokens_of_the_new_key_remain(self):
        public = self.scene.directory / "public.pem"
        old = self.issue(public)
        settings = {"auth.jwt.pubkey": str(public), "auth.revocation": "enforce", "allow_anonymous": "false"}
        node = self.scene.node(settings=settings).start()
        client = node.client("old", 5, username="ann", password=old)
        public.write_text("half a file")
        node.ctl("auth", "revoke")
        node.client("also", 5, username="ann", password=old)
        new = self.issue(public)
        self.assertEqual(client.wait_closed(), NOT_AUTHORIZED)
        node.client("new", 5, username="ann", password=new)


if __name__ == "__main__":
    main()
