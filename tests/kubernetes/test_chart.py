"""The chart as real Helm renders it, without a cluster: `make chart-test`."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import yaml
from charts import CHART, released_chart

import check_chart
import pki
from harness import BIN

COOKIE = "cookie: {value: a-cookie}\n"
EXAMPLES = sorted((CHART / "ci").iterdir())


def pod_of(objects, name="meshmq"):
    return objects["StatefulSet", name]["spec"]["template"]


class Chart(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def template(self, values, *options, release="meshmq", chart=CHART):
        command = ["helm", "template", release, chart, "--values", "-", *options]
        return subprocess.run(command, input=values, capture_output=True, text=True, check=False)

    def render(self, values, *options, **where):
        done = self.template(values, *options, **where)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {(one["kind"], one["metadata"]["name"]): one for one in check_chart.objects_of(done.stdout)}

    def settings(self, values, *options):
        return self.render(COOKIE + values, *options)["ConfigMap", "meshmq"]["data"]["meshmq.conf"].splitlines()

    def check_config(self, objects, name="meshmq"):
        """Writes the pod's volumes below one directory and has the broker check them."""
        root = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        authority = pki.Authority(root / "pki")
        cert, key = authority.issue("node", "DNS:node")
        given = {"tls.crt": cert.read_text(), "tls.key": key.read_text(), "ca.crt": authority.cert.read_text()}
        given["acl.conf"] = "{allow, all}.\n"
        pod = pod_of(objects, name)["spec"]
        paths = {mount["name"]: mount["mountPath"] for mount in pod["containers"][0]["volumeMounts"]}
        for volume in pod["volumes"]:
            config_map = objects.get(("ConfigMap", volume.get("configMap", {}).get("name")), {})
            secret = objects.get(("Secret", volume.get("secret", {}).get("secretName")), {})
            folder = root / paths[volume["name"]].lstrip("/")
            folder.mkdir(parents=True)
            for file, text in (config_map.get("data") or secret.get("stringData") or given).items():
                (folder / file).write_text(text.replace("/etc/meshmq", f"{root}/etc/meshmq"))
        command = [BIN / "meshmq", "check-config", "--config", root / "etc/meshmq/meshmq.conf", "--data-dir", root]
        environment = {"PATH": os.environ["PATH"], "KUBERNETES_SERVICE_HOST": "127.0.0.1"}
        done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_examples_pass_lint_fit_together_and_are_accepted_by_the_broker(self):
        for path in EXAMPLES:
            with self.subTest(path.name):
                lint = subprocess.run(["helm", "lint", "--strict", CHART, "-f", path], capture_output=True, text=True)
                self.assertEqual(lint.returncode, 0, lint.stdout)
                objects = self.render(path.read_text(), "--namespace", "mq", release="long-" + "x" * 45)
                self.assertEqual(check_chart.Objects(objects.values(), yaml.safe_load(path.read_text())).check(), [])
                self.assertEqual({one["metadata"]["namespace"] for one in objects.values()}, {"mq"})
                self.check_config(objects, next(name for kind, name in objects if kind == "StatefulSet"))

    def test_pause_minority_is_offered_with_persistence(self):
        chosen = "partitionHandling: pause_minority\n"
        self.assertIn("cluster.partition_handling = pause_minority", self.settings(chosen))
        self.check_config(self.render(COOKIE + chosen))
        for conflict in ("persistence: {enabled: false}", "config: {cluster.partition_handling: keep_serving}"):
            self.assertIn("partitionHandling", self.template(COOKIE + chosen + conflict).stderr)

    def test_the_plain_manifest_is_what_helm_renders(self):
        rendered, committed = check_chart.render_manifest(), check_chart.MANIFEST.read_text()
        self.assertEqual(check_chart.objects_of(rendered), check_chart.objects_of(committed))

    def test_flags_and_numbers_survive_yaml(self):
        values = """config:
          cluster.autoheal: off
          listener.tcp.external.proxy_protocol: on
          allow_anonymous: false
          listener.tcp.external.max_connections: 1024000
          retainer.max_retained_messages: 30000000000
          zone.external.keepalive_backoff: 0.75
        """
        lines = self.settings(values)
        self.assertIn("listener.tcp.external.max_connections = 1024000", lines)
        self.assertIn("retainer.max_retained_messages = 30000000000", lines)
        self.assertIn("zone.external.keepalive_backoff = 0.75", lines)
        self.check_config(self.render(COOKIE + values.replace("30000000000", "3000000")))

    def test_an_emqx5_configuration_is_mounted_and_the_chart_forms_the_cluster(self):
        values = """emqx:
          config: |
            cluster.discovery_strategy = dns
            authorization.sources = [{type = file, path = "${EMQX_ETC_DIR}/rules"}]
          files:
            rules: "{deny, all}."
            cluster.hocon: "authentication = [{mechanism = jwt, secret = hidden-1}]"
          env: {EMQX_RETAINER__BACKEND__MAX_RETAINED_MESSAGES: 2000000, EMQX_DASHBOARD__DEFAULT_PASSWORD: hidden-2}
        """
        objects = self.render(COOKIE + values)
        self.assertEqual(check_chart.Objects(objects.values(), {}).check(), [])
        self.assertNotIn("hidden-", str([one for (kind, _), one in objects.items() if kind != "Secret"]))
        pod = pod_of(objects)["spec"]
        for item in next(one for one in pod["volumes"] if one["name"] == "emqx")["secret"]["items"]:
            path = self.directory / "etc" / item["path"]
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(objects["Secret", "meshmq-emqx"]["stringData"][item["key"]])
        variables = objects["Secret", pod["containers"][0]["envFrom"][0]["secretRef"]["name"]]["stringData"]
        self.assertEqual(variables["MESHMQ_CLUSTER__DISCOVERY"], "k8s")
        self.assertEqual(variables["EMQX_RETAINER__BACKEND__MAX_RETAINED_MESSAGES"], "2000000")
        own = self.directory / "meshmq.conf"
        own.write_text(objects["ConfigMap", "meshmq"]["data"]["meshmq.conf"])
        variables |= {"EMQX_HOME": self.directory, "KUBERNETES_SERVICE_HOST": "127.0.0.1", "MESHMQ_NODE__NAME": "a@pod"}
        command = [BIN / "meshmq", "check-config", "--config", own, "--data-dir", self.directory / "state"]
        done = subprocess.run(command, capture_output=True, text=True, check=False, env=variables)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        command = [BIN / "meshmq", "check-config", "--from-emqx", self.directory / "etc/emqx.conf"]
        done = subprocess.run(command, capture_output=True, text=True, check=False, env=variables)
        self.assertIn("auth.jwt.secret = hidden-1\n", done.stdout)

    def test_settings_may_be_nested_or_removed(self):
        lines = self.settings("config: {log: {level: info}, mqtt.retain_available: null}", "--set", "config.a.b.c=7")
        self.assertEqual(lines[-2:], ["a.b.c = 7", "log.level = info"])
        self.assertNotIn("retain_available", "".join(lines))

    def test_credentials_appear_only_in_secrets(self):
        values = """
        cookie: {value: hidden-1, previous: hidden-2}
        management: {enabled: true, apiSecret: hidden-3, dashboardPassword: hidden-4}
        config:
          auth.pgsql.password: hidden-5
          auth: {jwt: {secret: hidden-6}}
          auth.http.auth_req.headers.x-api-key: hidden-7
          resource.db.token: hidden-9
          bridge.mqtt.b.psk: hidden-10
          resource.chat.headers: '{"x-key": "hidden-11"}'
          resource.chat.url: http://chat/hidden-12
        secretConfig: {auth.http.auth_req.url: "http://user:hidden-8@auth/"}
        """
        objects = self.render(values)
        secrets = str([one for (kind, _), one in objects.items() if kind == "Secret"])
        self.assertNotIn("hidden-", str([one for (kind, _), one in objects.items() if kind != "Secret"]))
        self.assertEqual([number for number in range(1, 13) if f"hidden-{number}" not in secrets], [])

    def test_pods_restart_when_and_only_when_what_they_read_changes(self):
        tls = COOKIE + "distTls: {enabled: true, secret: nodes}"
        before = pod_of(self.render(tls))
        for change in ("cookie.value=new", "config.log.level=info", "config.auth.pgsql.password=new",
                       "acl.rules=topic read a", "distTls.allowPlaintext=true"):
            self.assertNotEqual(pod_of(self.render(tls, "--set", change)), before, change)
        self.assertEqual(pod_of(self.render(tls, "--set", "replicaCount=9,service.type=NodePort")), before)

    def test_acl_text_arrives_unchanged(self):
        text = '  %% "quoted" \u00e4 {{ .Values }} <&>\r\n{allow, all, subscribe, ["a/#"]}.\r\n'
        objects = self.render(COOKIE + yaml.safe_dump({"acl": {"rules": text}}))
        self.assertEqual(objects["ConfigMap", "meshmq"]["data"]["acl.conf"], text)
        self.check_config(objects)

    def test_usual_values_reach_their_fields(self):
        text = (CHART / "ci/everything-values.yaml").read_text()
        values, objects = yaml.safe_load(text), self.render(text, "--set", "fullnameOverride=mq")
        pod = pod_of(objects, "mq")
        container, service = pod["spec"]["containers"][0], objects["Service", "mq"]["spec"]
        self.assertLessEqual({"tier": "edge", "team": "iot"}.items(), pod["metadata"]["labels"].items())
        self.assertEqual(pod["metadata"]["labels"]["app.kubernetes.io/name"], "broker")
        self.assertEqual(container["env"][-1:], values["extraEnv"])
        self.assertEqual(container["envFrom"], values["envFrom"])
        self.assertEqual(container["volumeMounts"][-1:], values["extraVolumeMounts"])
        self.assertEqual(container["readinessProbe"]["periodSeconds"], 3)
        self.assertEqual(pod["spec"]["containers"][1:], values["extraContainers"])
        self.assertEqual(pod["spec"]["initContainers"], values["initContainers"])
        stateful = objects["StatefulSet", "mq"]["spec"]
        self.assertEqual(pod["spec"]["topologySpreadConstraints"][0]["labelSelector"], stateful["selector"])
        self.assertEqual(stateful["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"], "1.5Gi")
        self.assertEqual(service["externalTrafficPolicy"], "Local")
        ports = {port["name"]: port["port"] for port in service["ports"]}
        self.assertEqual(ports, {"mqtt": 1883, "mqtts": 8883, "ws": 8083, "wss": 443, "internal": 11883})

    def test_mistakes_are_refused_by_name(self):
        self.assertIn("set cookie.value", self.template("").stderr, "a new cookie for each rendering splits a cluster")
        for values, expected in (
            ("replicaCount: 0", "replicaCount"),
            ("replicas: 1", "replicas"),
            ("distTls: {enabled: true}", "distTls"),
            ("clientTls: {allowPlaintext: true}", "allowPlaintext"),
            ("management: {enabled: true}", "set management.apiSecret"),
            ("metrics: {serviceMonitor: {enabled: true}}", "need management.enabled"),
            ("persistence: {size: 1GB}", "size"),
            ("podLabels: {app.kubernetes.io/name: other}", "selects the pods"),
            ("service: {externalTrafficPolicy: Local}", "NodePort or LoadBalancer"),
            ("service: {ports: {ws: 80}}", "ws is not an enabled port"),
            ("service: {extraPorts: [{name: mqtt, port: 1}]}", "already in use"),
            ("acl: {rules: a, existingConfigMap: b}", "not both"),
            ("acl: {rules: a}\nconfig: {acl_file: /b}", "not both"),
            ("config: {node.cookie: other}", "cookie.value"),
            ('config: {log.level: "info\\nallow_anonymous = true"}', "line break"),
            ("config: {auth.pgsql.password: 'a #b'}", "extraEnv"),
            ("config: {auth.pgsql.password: 0123}", "in quotes"),
            ("config: {listener.unix.local.mode: 0660}", "in quotes"),
        ):
            with self.subTest(values):
                done = self.template(COOKIE + values)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(expected, done.stderr)

    def test_the_defaults_of_the_first_release_suffice(self):
        """`helm upgrade --reuse-values` gives the new templates the old chart's defaults."""
        mixed = shutil.copytree(CHART, self.directory / "mixed")
        shutil.copy(released_chart("0.1", self.directory) / "values.yaml", mixed)
        self.assertEqual(self.render(COOKIE, chart=mixed), self.render(COOKIE))


if __name__ == "__main__":
    unittest.main(verbosity=2)
