"""Clients that bring a signed token: secrets, public keys, key sets and their rotation, claims, expiry."""

import base64
import hmac
import json
import pathlib
import subprocess
import time

from harness import eventually, eventually_equal, main
from support.web_service import NOT_AUTHORIZED, UNAVAILABLE, BackendTest

SECRET = "a secret of this test"
ISSUER = pathlib.Path(__file__).parents[1] / "support/token_issuer.py"
ISSUED = json.loads(subprocess.check_output(["/usr/bin/python3", ISSUER]))


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token(claims, secret=SECRET, bits=256, **header):
    text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": f"HS{bits}"} | header, claims))
    return f"{text}.{encoded(hmac.digest(secret.encode(), text.encode(), f'sha{bits}'))}"


class Jwt(BackendTest):
    published = tuple(ISSUED)

    def answer(self, _request):
        return 200, {"keys": [{"kty": "of tomorrow"}, *(ISSUED[name]["jwk"] for name in self.published)]}

    def signed_with(self, algorithm):
        return self.connack("ann", ISSUED[algorithm]["token"])

    def test_right_wrong_unknown(self):
        claims = {"auth.jwt.verify_claims.sub": "%u", "auth.jwt.verify_claims.aud": "mqtt"}
        self.start({"auth.jwt.secret": SECRET, "allow_anonymous": "true"} | claims)
        good, later = {"sub": "ann", "aud": ["web", "mqtt"]}, time.time() + 3600
        for right in (token(good), token(good, bits=384), token(good | {"exp": str(later), "iat": 1}, bits=512)):
            self.assertEqual(self.connack("ann", right), 0)
        self.assertEqual(self.connack("ann", "no.token.here"), 0)
        self.assertEqual([self.node.metric(f"auth.jwt.{name}") for name in ("allow", "unknown")], [3, 1])
        changes = [{"sub": "bob"}, {"aud": "web"}, {"exp": 1}, {"exp": "soon"}, {"nbf": later}, {"acl": "#"}]
        unsigned = token(good, alg="none").rpartition(".")[0] + "."
        others = [token(good, "other"), unsigned, token(good, crit=["x"]), token([])]
        for wrong in others + [token(good | change) for change in changes]:
            self.assertEqual(self.connack("ann", wrong), NOT_AUTHORIZED, wrong)
        self.assertEqual(self.connack(None, token({"aud": "mqtt"})), NOT_AUTHORIZED)

    def test_a_token_brings_its_rules(self):
        self.start({"auth.jwt.secret": SECRET, "auth.jwt.from": "username"})
        rules = {"pub": ["up/%c"], "sub": ["down/%c/#"], "all": ["room"]}
        client = self.node.client("c1", version=5, username=token({"acl": rules}))
        self.assertEqual(client.try_subscribe("down/c1/a", "room", "up/c1"), [0, 0, NOT_AUTHORIZED])
        self.assertEqual([client.puback_code(topic, "x") for topic in ("up/c1", "up/c2")], [0x10, NOT_AUTHORIZED])

    def test_a_connection_ends_with_its_token(self):
        node = self.start({"auth.jwt.secret": SECRET})

        def connect():
            return node.client("c", version=5, keepalive=0, username="ann", password=token({"exp": time.time() + 1}))

        self.assertEqual(eventually(connect, "a token arrives in time").wait_closed(), NOT_AUTHORIZED)

    def test_a_public_key_is_no_secret(self):
        file, pem = self.scene.directory / "key.pem", ISSUED["RS256"]["pem"]
        file.write_text("\ufeff" + pem.replace("\n", "\r\n"))
        self.start({"auth.jwt.pubkey": file})
        self.assertEqual([self.signed_with(name) for name in ("RS256", "PS512", "ES256")], [0, 0, NOT_AUTHORIZED])
        for secret in (pem, ""):
            self.assertEqual(self.connack("ann", token({}, secret)), NOT_AUTHORIZED)
        self.assertIn("auth.jwt.pubkey: expected", self.config_errors({"auth.jwt.pubkey": __file__}))

    def test_every_algorithm_by_a_key_set_over_verified_tls(self):
        authority = self.use_tls(f"IP:{self.service.host.address}")
        self.start({"auth.jwt.jwks": self.url, "auth.jwt.ssl.cacertfile": authority.cert})
        for name, issued in ISSUED.items():
            header, _, signature = issued["token"].split(".")
            tokens = (issued["token"], issued["without_kid"], f"{header}.{encoded(b'{}')}.{signature}")
            self.assertEqual([self.connack("ann", one) for one in tokens], [0, 0, NOT_AUTHORIZED], name)
        other_name = {"auth.jwt.ssl.cacertfile": authority.cert, "auth.jwt.ssl.server_name_indication": "example.org"}
        for wrong in ({}, other_name):
            self.start({"auth.jwt.jwks": self.url, "allow_anonymous": "true"} | wrong)
            self.assertEqual(self.signed_with("RS256"), UNAVAILABLE)

    def test_a_new_key_is_fetched_at_once_and_invented_ones_are_not(self):
        self.published = ["RS256"]
        self.start({"auth.jwt.jwks": self.url})
        self.assertEqual(self.signed_with("RS256"), 0)
        self.published = ["ES256"]
        self.assertEqual([self.signed_with("ES256"), self.signed_with("RS256")], [0, NOT_AUTHORIZED])
        self.assertEqual({self.connack("ann", token({}, kid=str(i))) for i in range(20)}, {NOT_AUTHORIZED})
        self.assertLess(len(self.service.requests), 10)

    def test_known_keys_outlast_a_server_that_is_silent_or_stopped(self):
        self.published = ["RS256"]
        self.service.awake.clear()
        self.start({"auth.jwt.jwks": self.url, "auth.jwt.jwks.refresh_interval": "200ms", "auth.timeout": "300ms"})
        self.assertEqual(self.signed_with("RS256"), UNAVAILABLE)
        self.service.awake.set()
        eventually_equal(lambda: self.signed_with("RS256"), 0, "the keys are there")
        self.service.stop()
        eventually(lambda: "auth_backend_down/jwt" in self.alarms(), "the alarm")
        self.assertEqual([self.signed_with("RS256"), self.signed_with("ES256")], [0, UNAVAILABLE])


if __name__ == "__main__":
    main()
