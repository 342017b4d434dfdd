"""Forms of EMQX 5 configurations that the samples do not have."""

from support.emqx5_deployment import NOT_AUTHORIZED, DeploymentTest
from harness import main
from support.web_service import PORT, WebService

HTTP = f'authentication = [{{mechanism = password_based, backend = http, url = "http://127.0.0.1:{PORT}"}}]\n'


class Configurations(DeploymentTest):
    def configured(self, text, **variables):
        node = self.deploy(None, environment=variables)
        (node.home / "etc/emqx.conf").write_text("node {}\n" + text)
        return node

    def test_static_discovery_without_seeds_in_variables_with_windows_line_ends(self):
        node = self.configured(
            "authorization.sources = []",
            EMQX_CLUSTER__DISCOVERY_STRATEGY="static\r",
            EMQX_AUTHORIZATION__NO_MATCH="deny\r",
        )
        node.start()
        node.wait_text("joins no cluster")
        self.assert_rights(node.login(), cannot_publish=["a"])

    def test_only_a_backend_may_put_several_levels_into_a_mountpoint(self):
        answer = 200, {"result": "allow", "client_attrs": {"root": "a/b/"}}, {"Content-Type": "application/json"}
        from_client = "mqtt.client_attrs_init = [{expression = clientid, set_as_attr = root}]"
        for more, code in (("", 0), (from_client, NOT_AUTHORIZED)):
            node = self.configured(HTTP + 'listeners.tcp.default.mountpoint = "${client_attrs.root}"\n' + more)
            service = WebService(node.host, lambda request: answer)
            service.start()
            self.addCleanup(service.stop)
            node.start()
            self.assertEqual(node.connack("ann", "x"), code)

    def test_differences_are_named_before_the_start(self):
        node = self.configured(
            """listeners.tcp.default {enable_authn = quick_deny_anonymous, mountpoint = "${username}/"}
            dashboard.sso.ldap.enable = true
            connectors.http.a.url = "http://127.0.0.1"
            actions.http.a {connector = a, parameters.max_retries = 3}"""
        )
        (node.home / "etc/acl.conf").write_text('{allow, all, all, ["a/%u", "${zone}/#"]}.')
        done = node.check_config()
        self.assertEqual(done.code, 0, done)
        for part in (
            "there is no authenticator",
            "zone.tcp_default.mountpoint_allow_slash",
            "emqx.conf:3: dashboard.sso.ldap",
            "emqx.conf:5: actions.http.a.max_retries",
            "%u and %c in ACL topics",
            "${zone} in ACL topics",
        ):
            self.assertIn(part, done.out + done.err)

    def test_a_printed_translation_keeps_values_of_several_lines(self):
        node = self.configured(
            'authorization.sources = [{type = file, rules = """{allow, all, all, ["a"]}.\n{deny, all}."""},\n'
            '{type = postgresql, server = "127.0.0.1", database = d, username = u,\n'
            ' query = """SELECT permission, action, topic\nFROM acl WHERE name = ${username}"""}]'
        )
        node.config = node.directory / "meshmq.conf"
        node.config.write_text(node.check_config("--from-emqx", node.home / "etc/emqx.conf").out)
        (node.home / "etc/emqx.conf").unlink()
        done = node.check_config()
        self.assertEqual(done.code, 0, done)
        self.assertIn("\nFROM acl", node.config.read_text())


if __name__ == "__main__":
    main()
