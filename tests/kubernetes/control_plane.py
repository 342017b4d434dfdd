"""etcd, kube-apiserver, kube-controller-manager and kube-scheduler on one host of a test network."""

import http.client
import json
import secrets
import ssl
import subprocess

import pki
import yaml
from harness import Failed, eventually

PORT = 6443
CONTROLLERS = (
    "statefulset,endpoint,endpointslice,serviceaccount,root-ca-cert-publisher,garbagecollector,persistentvolume-binder"
)
START_SECONDS = 240


class ControlPlane:
    def __init__(self, scene):
        self.scene, self.host = scene, scene.host()
        self.authority = pki.Authority(scene.directory / "cluster-pki")
        self.token = secrets.token_hex(16)
        self.tls = ssl.create_default_context(cafile=self.authority.cert)
        self.kubeconfig = self.write_kubeconfig()

    def write_kubeconfig(self):
        server = {"server": f"https://{self.host.address}:{PORT}", "certificate-authority": str(self.authority.cert)}
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        path = self.authority.write("kubeconfig", yaml.safe_dump(content))
        path.chmod(0o600)
        return path

    def start(self):
        cert, key = self.authority.issue("kubernetes", f"IP:{self.host.address}")
        signer, signing_key = self.authority.issue("tokens")
        tokens = self.authority.write("tokens.csv", f"{self.token},tester,tester,system:masters\n")
        self.spawn("etcd", {"data-dir": self.scene.directory / "etcd"})
        self.spawn(
            "kube-apiserver",
            {
                "etcd-servers": "http://127.0.0.1:2379",
                "advertise-address": self.host.address,
                "secure-port": PORT,
                "tls-cert-file": cert,
                "tls-private-key-file": key,
                "token-auth-file": tokens,
                "authorization-mode": "RBAC",
                "service-account-issuer": "https://kubernetes.default.svc",
                "service-account-key-file": signer,
                "service-account-signing-key-file": signing_key,
                "service-cluster-ip-range": "10.99.0.0/24",
                # No controller runs that would lift the taint of a new node.
                "disable-admission-plugins": "TaintNodesByCondition",
                # On by default from 1.35.
                "feature-gates": "PodTopologyLabelsAdmission=true",
            },
        )
        eventually(lambda: self.request("GET", "/readyz") == b"ok", "the API server is ready", START_SECONDS)
        client = {"kubeconfig": self.kubeconfig, "leader-elect": "false", "secure-port": 0}
        self.spawn("kube-scheduler", client)
        controllers = {"controllers": CONTROLLERS, "pvclaimbinder-sync-period": "1s"}
        self.spawn("kube-controller-manager", client | controllers | {"root-ca-file": self.authority.cert})
        eventually(lambda: self.get("/api/v1/namespaces/default/serviceaccounts/default"), "controllers", START_SECONDS)

    def spawn(self, program, flags):
        with open(self.scene.directory / f"{program}.log", "ab") as log:
            command = [program, *(f"--{name}={value}" for name, value in flags.items())]
            self.scene.spawn(self.host, command, stdout=log, stderr=log)

    def request(self, method, path, body=None):
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": content_type}
        connection = http.client.HTTPConnection(self.host.address, PORT)
        plain = self.host.connect(self.host.address, PORT, timeout=60)
        with self.tls.wrap_socket(plain, server_hostname=self.host.address) as connection.sock:
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            content = response.read()
        if response.status >= 300:
            raise Failed(f"{method} {path}: {response.status} {content[:500]}")
        return content

    def get(self, path):
        return json.loads(self.request("GET", path))

    def run(self, *command, text=""):
        """helm or kubectl, with `text` as its input; returns its output."""
        environment = {**self.scene.environment, "KUBECONFIG": str(self.kubeconfig)}
        done = subprocess.run(
            self.host.wrap(command), input=text, env=environment, capture_output=True, text=True, timeout=START_SECONDS
        )
        if done.returncode != 0:
            raise Failed(f"{' '.join(map(str, command))}\n{done.stdout}{done.stderr}")
        return done.stdout
