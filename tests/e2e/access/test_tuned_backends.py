"""Under auth.revocation = enforce, only settings that can change the result of a login repeat logins."""

import time

from access.test_auth_jwt import ISSUED
from harness import eventually, main
from rest_api import Api
from support.web_service import NOT_AUTHORIZED, BackendTest

# A review starts one second after a change.
REVIEW_TIME = 2.5


class OneTimePasswords(BackendTest):
    def answer(self, request):
        is_repeated = request.path == "/login" and self.service.asked("/login").count(request.params) > 1
        return (403, "") if is_repeated or request.path == "/closed" else (200, {"result": "allow"})

    def log_in(self):
        self.device = self.node.client("device", 5, username="ann", password="once")

    def assert_still_logged_in(self):
        time.sleep(REVIEW_TIME)
        self.device.ping()
        self.assertEqual(len(self.service.asked("/login")), 1)

    def test_tuning_repeats_no_login_but_a_new_url_does(self):
        self.start({"auth.revocation": "enforce"})
        self.node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/login")
        time.sleep(REVIEW_TIME)
        self.log_in()
        for setting in ("pool_size=16", "timeout=9s", f"acl_req.url={self.url}/acl", "acl_req.method=get",
                        "auth_req.method=post"):
            self.node.ctl("conf", "apply", "auth.http." + setting)
        self.node.ctl("conf", "apply", "exhook.request_failed_action=ignore", "auth.cache.ttl=2m")
        self.assert_still_logged_in()
        self.node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/closed")
        self.assertEqual(self.device.wait_closed(), NOT_AUTHORIZED)

    def test_the_api_tunes_an_authenticator_in_place(self):
        self.start({"auth.revocation": "enforce"})
        call = Api(self.node).call
        body = {"mechanism": "password_based", "backend": "http", "method": "post", "url": self.url + "/login",
                "body": {"username": "${username}", "password": "${password}"}}
        name = call("v5_add_authenticator", body=body)["id"]
        self.log_in()
        call("v5_update_authenticator", body=body | {"pool_size": 40}, status=204, id=name)
        self.assert_still_logged_in()

        self.node.ctl("conf", "apply", f"auth.http.acl_req.url={self.url}/acl")
        call("v5_update_authenticator", body=body | {"pool_size": 50}, status=204, id=name)
        self.assert_still_logged_in()
        self.assertEqual(call("v5_show_authenticator", id=name)["pool_size"], 50)


class KeySets(BackendTest):
    published = ("RS256", "ES256")

    def answer(self, _request):
        return 200, {"keys": [ISSUED[name]["jwk"] for name in self.published]}

    def test_a_tuned_backend_notices_a_key_that_was_withdrawn_meanwhile(self):
        self.start({"auth.revocation": "enforce", "auth.jwt.jwks": self.url + "/keys"})
        eventually(lambda: self.connack("ann", ISSUED["RS256"]["token"]) == 0, "the key set")
        leaked, valid = (self.node.client(name, 5, username="ann", password=ISSUED[name]["token"])
                         for name in self.published)
        self.published = ("ES256",)
        self.node.ctl("conf", "apply", "auth.jwt.jwks.refresh_interval=10m")
        self.assertEqual(leaked.wait_closed(), NOT_AUTHORIZED)
        valid.ping()


if __name__ == "__main__":
    main()
