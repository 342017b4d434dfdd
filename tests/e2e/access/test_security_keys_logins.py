"""The keys of bootstrap files, templates, attributes and the order of rules change what a client gets (key_rows.py)."""

import base64
import contextlib
import hashlib
import hmac
import json

from harness import main
from support.key_rows import BAD_PASSWORD, BANNED, DENIED, OK, Row, check_rows
from mqtt_client import Message
from rest_api import Api
from access.test_built_in_access import CLOSED_NODE, connack, login, publishes, rule
from migration.test_go_auth import HASH
from support import dynsec
from support.web_service import BackendTest

USERS = {"auth.mnesia.bootstrap_file": "{users}", "auth.mnesia.password_hash": "sha256"}
HASHES = USERS | {"auth.mnesia.bootstrap_type": "hash"}
JWT = {"auth.jwt.secret": base64.b64encode(b"key").decode()}
DECODED_JWT = JWT | {"auth.jwt.secret_base64": "on"}
HTTP = {"auth.http.auth_req.url": "{service}"}
FILES = {"auth.files.password_file": "{passwords}"}
FILE_FIRST = USERS | {"acl_file": "{deny, all}.", "acl_order": "file, mnesia"}
OF_SITE = USERS | {"acl_file": '{allow, all, all, ["${client_attrs.site}"]}.'}


def token(**claims):
    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return f"{text}.{encoded(hmac.digest(b'key', text.encode(), 'sha256'))}"


def logs_in(*names, **options):
    return lambda node: connack(node, *names, **options)


def may_publish(*names):
    return lambda node: publishes(login(node, *names), "ann")


def with_a_list(node):
    node.ctl("acl", "set", "_all", json.dumps([rule("allow", "all", "ann"), rule("deny", "all", "#")]), code=None)
    return may_publish("ann")(node)


def subscription_count(node):
    login(node, "ann").ping()
    return len(node.subscriptions())


def api_status(node):
    return Api(node, "app", "secret").raw("GET", "/api/v4/nodes").status


WILL = Message("t", "x", 0, False, False)
REFUSED = '{"username": "refused"}'
LOGINS = [
    Row("auth.mnesia.bootstrap_file", USERS, logs_in("ann"), DENIED, OK),
    Row("auth.mnesia.bootstrap_type", HASHES, logs_in("ann", "hashed"), BAD_PASSWORD, OK, USERS),
    Row("auth.mnesia.import_hash", "sha256,salt", logs_in("ann", "hashed"), OK, BAD_PASSWORD, HASHES),
    Row("auth.mnesia.lookup", "clientid", logs_in("ann"), OK, DENIED, USERS),
    Row("auth.mnesia.require_password", "on", logs_in("nobody", None), DENIED, BAD_PASSWORD),
    Row("auth.dynsec.enable", "true", logs_in("ann"), DENIED, OK, {"auth.dynsec.bootstrap_file": "{dynsec}"}),
    Row("auth.dynsec.bootstrap_file", "{dynsec}", logs_in("ann"), DENIED, OK, {"auth.dynsec.enable": "true"}),
    Row("auth.dynsec.placeholders", "true", may_publish("ann"), False, True, dynsec.settings("{own_topics}")),
    Row("auth.dynsec.strict_wildcards", "true", lambda node: login(node, "admin").try_subscribe("$SYS/#")[0], OK,
        DENIED, dynsec.settings("{dynsec}")),
    Row("auth.files.password_file", FILES, logs_in("ann"), DENIED, OK),
    Row("auth.files.password_hash", "bcrypt", logs_in("ann"), OK, DENIED, FILES),
    Row("auth.files.enable", "false", logs_in("ann"), OK, DENIED, FILES),
    Row("auth.files.precondition", "is_jwt(password)", logs_in("ann"), OK, DENIED, FILES),
    Row("auth.files.acl_file", "{patterns}", may_publish("ann"), False, True, FILES),
    Row("banned.bootstrap_file", "{bans}", logs_in("ann"), OK, BANNED, USERS),
    Row("management.bootstrap_apps_file", "{keys}", api_status, 401, 200),
    Row("acl_check_superuser_will", "off", logs_in("chief", will=WILL), DENIED, OK, USERS),
    Row("acl_order_strict", "on", with_a_list, True, False, FILE_FIRST),
    Row("acl_list_max_rules", 1, with_a_list, True, False, USERS),
    Row("module.subscription.*.check_acl", {"module.subscription.1.check_acl": "off"}, subscription_count, 0, 1,
        FILE_FIRST | {"module.subscription.1.topic": "down/%u"}),
    Row("client_attrs.*", {"client_attrs.site": "username"}, may_publish("ann"), False, True, OF_SITE),
    Row("auth.jwt.secret_base64", "on", logs_in("j", token()), DENIED, OK, JWT),
    Row("auth.jwt.on_bad_signature", "ignore", logs_in("j", token()), DENIED, OK, JWT | {"allow_anonymous": "true"}),
    Row("auth.jwt.client_claims", "on", may_publish("j", token(is_superuser=True)), False, True, DECODED_JWT),
    Row("auth.jwt.client_claims", "on", may_publish("j", token(client_attrs={"site": "ann"})), False, True,
        DECODED_JWT | OF_SITE),
    Row("auth.http.response_format", "result", logs_in("ann"), OK, DENIED, HTTP),
    Row("auth.http.request_format", "auth_plug", logs_in("ann", ""), OK, DENIED,
        HTTP | {"auth.http.response_format": "go_auth_status"}),
    Row("auth.http.auth_req.body", REFUSED, logs_in("ann"), OK, DENIED, HTTP),
    *(Row(f"auth.http.{name}.body", REFUSED, may_publish("ann"), True, False,
          HTTP | {f"auth.http.{name}.url": "{service}"}) for name in ("super_req", "acl_req")),
]
TABLES = (LOGINS,)


class Logins(BackendTest):
    def answer(self, request):
        return (403,) if request.params["username"] == "refused" else (200,)

    @contextlib.contextmanager
    def running(self, settings):
        node = self.start(settings)
        try:
            yield node
        finally:
            node.stop()

    def test_keys(self):
        digest = hashlib.sha256(b"naclhashed").hexdigest()
        files = {
            "users": f"user_id,password,password_hash,salt,is_superuser\nann,pw,{digest},nacl\nchief,pw,{digest},,true",
            "bans": "as,who\nusername,ann", "keys": "app:secret", "passwords": f"ann:{HASH}", "patterns": "pattern %u",
        }
        for name, text in files.items():
            (self.scene.directory / name).write_text(text)
        words = {name: self.scene.directory / name for name in files} | {"service": self.url}
        words["dynsec"] = dynsec.write_file(self.scene.directory / "dynsec")
        own = words["own_topics"] = self.scene.directory / "own_topics"
        own.write_text(words["dynsec"].read_text().replace("room/#", "%u"))
        check_rows(self, LOGINS, CLOSED_NODE, words, self.running)


if __name__ == "__main__":
    main()
