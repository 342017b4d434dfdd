"""Runs the pods that the scheduler places, as a kubelet would, with bubblewrap in place of a container engine.

A pod gets a new address, a read-only root with the built programs, process id 1, its user, environment and volumes.
Probes, preStop and the grace period follow its specification. A hosts file fed from EndpointSlices stands in for DNS.
Containers are not restarted: one that exits or fails its liveness probe is recorded in `problems`.
"""

import base64
import json
import os
import pathlib
import re
import signal
import subprocess
import threading
import time
import traceback

from control_plane import PORT
from harness import BIN, Failed, eventually

HOSTS_BYTES = 8192
VOLUMES = 16


class Kubelet:
    def __init__(self, plane, zones):
        self.plane, self.scene = plane, plane.scene
        self.pods, self.problems = {}, []
        self.stopping = threading.Event()
        self.hosts = self.scene.directory / "hosts"
        self.hosts.touch()
        for number, zone in enumerate(zones):
            self.add_node(f"machine-{number}", zone)
        for number in range(VOLUMES):
            self.add_volume(f"disk-{number}")
        self.thread = threading.Thread(target=self.watch, daemon=True)
        self.thread.start()

    def add_node(self, name, zone):
        labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}
        status = {"capacity": {"cpu": "8", "memory": "8Gi", "pods": "50"}}
        self.plane.request("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "status": status})

    def add_volume(self, name):
        path = str(self.scene.directory / name)
        spec = {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": path}}
        self.plane.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": spec})

    def watch(self):
        while not self.stopping.wait(0.5):
            try:
                self.publish_names()
                for one in self.plane.get("/api/v1/pods")["items"]:
                    uid = one["metadata"]["uid"]
                    if uid not in self.pods and one["spec"].get("nodeName"):
                        self.pods = self.pods | {uid: Pod(self, one)}
                    if uid in self.pods and "deletionTimestamp" in one["metadata"]:
                        self.pods[uid].deleted.set()
            except (OSError, Failed) as error:
                print(f"kubelet: {error}", flush=True)
        # The pods' network namespaces end with this thread.
        for pod in self.pods.values():
            pod.deleted.set()
            pod.thread.join()

    def publish_names(self):
        lines = ["127.0.0.1 localhost"]
        for one in self.plane.get("/apis/discovery.k8s.io/v1/endpointslices")["items"]:
            service, namespace = one["metadata"]["labels"]["kubernetes.io/service-name"], one["metadata"]["namespace"]
            for endpoint in one.get("endpoints") or []:
                if endpoint.get("hostname") and endpoint["conditions"].get("ready"):
                    name = f"{endpoint['hostname']}.{service}.{namespace}.svc.cluster.local"
                    lines.append(f"{endpoint['addresses'][0]} {name}")
        # One write of constant length: the file is bind-mounted, and readers must never find it empty.
        with open(self.hosts, "r+b", buffering=0) as file:
            file.write("\n".join(lines).ljust(HOSTS_BYTES, "\n").encode())

    def running(self, release):
        """The pods of a release that are not being deleted, by name."""
        pods = [pod for pod in self.pods.values() if pod.name.rpartition("-")[0] == release]
        return sorted((pod for pod in pods if not pod.deleted.is_set()), key=lambda pod: pod.name)

    def stop(self):
        self.stopping.set()
        self.thread.join()


class Pod:
    def __init__(self, kubelet, description):
        self.kubelet, self.plane = kubelet, kubelet.plane
        self.metadata, self.spec = description["metadata"], description["spec"]
        self.name, self.container = self.metadata["name"], self.spec["containers"][0]
        self.api = f"/api/v1/namespaces/{self.metadata['namespace']}"
        self.host = kubelet.scene.host()
        self.directory = kubelet.scene.directory / f"{self.name}-{self.host.address}"
        self.directory.mkdir()
        self.deleted = threading.Event()
        self.ready, self.readiness_failures = False, 0
        self.process = self.pid = self.environment = None
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def log(self):
        path = self.directory / "log"
        return path.read_text(errors="replace") if path.exists() else ""

    def execute(self, *command, timeout=60):
        """As `kubectl exec`."""
        enter = ["nsenter", f"--target={self.pid}", "--mount", "--net", "--pid", "--uts", "--root", "--wd"]
        return subprocess.run([*enter, *self.as_user(command)], capture_output=True, text=True, timeout=timeout)

    def ctl(self, *words):
        done = self.execute("meshmq_ctl", "--data-dir", "/var/lib/meshmq", *words)
        if done.returncode != 0:
            raise Failed(f"{self.name}: meshmq_ctl {' '.join(words)}\n{done.stdout}{done.stderr}")
        return done.stdout

    # ---------------------------------------------------------------- what the container is given

    def secret(self, name):
        data = self.plane.get(f"{self.api}/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def field(self, path):
        if label := re.fullmatch(r"metadata\.labels\['(.+)'\]", path):
            return self.metadata["labels"].get(label[1], "")
        return {"metadata.name": self.name, "spec.nodeName": self.spec["nodeName"]}[path]

    def variables(self):
        found = {"PATH": "/opt/meshmq:/usr/bin"}
        found |= {"KUBERNETES_SERVICE_HOST": self.plane.host.address, "KUBERNETES_SERVICE_PORT": str(PORT)}
        for source in self.container.get("envFrom", []):
            found |= self.secret(source["secretRef"]["name"])
        for variable in self.container["env"]:
            name, source = variable["name"], variable.get("valueFrom", {})
            if reference := source.get("secretKeyRef"):
                secret = self.secret(reference["name"])
                if reference["key"] in secret or not reference.get("optional"):
                    found[name] = secret[reference["key"]]
            elif source:
                found[name] = self.field(source["fieldRef"]["fieldPath"])
            else:
                found[name] = re.sub(r"\$\((\w+)\)", lambda match: found[match[1]], variable["value"])
        return found

    def files_of(self, volume):
        if "configMap" in volume:
            return self.plane.get(f"{self.api}/configmaps/{volume['configMap']['name']}")["data"]
        if "secret" in volume:
            return self.secret(volume["secret"]["secretName"])
        path = f"{self.api}/serviceaccounts/{self.spec['serviceAccountName']}/token"
        token = json.loads(self.plane.request("POST", path, {"spec": {}}))["status"]["token"]
        authority = self.plane.authority.cert.read_text()
        return {"token": token, "ca.crt": authority, "namespace": self.metadata["namespace"]}

    def mount(self, volume, target):
        """The arguments of bubblewrap for one volume."""
        folder = self.directory / volume["name"]
        if claim := volume.get("persistentVolumeClaim"):
            bound = self.plane.get(f"{self.api}/persistentvolumeclaims/{claim['claimName']}")["spec"]["volumeName"]
            folder = pathlib.Path(self.plane.get(f"/api/v1/persistentvolumes/{bound}")["spec"]["hostPath"]["path"])
        folder.mkdir(exist_ok=True)
        if claim or "emptyDir" in volume:
            os.chown(folder, 0, self.spec["securityContext"]["fsGroup"])
            folder.chmod(0o2775)
            return ["--dir", target, "--bind", folder, target]
        for name, text in self.files_of(volume).items():
            (folder / name).write_text(text)
        return ["--dir", target, "--ro-bind", folder, target]

    def as_user(self, command):
        context = self.spec["securityContext"]
        user = [f"--reuid={context['runAsUser']}", "--regid=0", f"--groups={context['fsGroup']}"]
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        return ["/usr/bin/setpriv", *user, "--no-new-privs", "--pdeathsig=KILL", "env", "-i", *variables, *command]

    # ---------------------------------------------------------------- its life

    def start(self):
        self.environment = self.variables()
        sandbox = ["bwrap", "--unshare-pid", "--as-pid-1", "--unshare-uts", "--hostname", self.name]
        sandbox += ["--cap-add", "ALL", "--die-with-parent", "--proc", "/proc", "--dev", "/dev", "--chdir", "/"]
        sandbox += ["--ro-bind", "/usr", "/usr", "--dir", "/opt/meshmq", "--ro-bind", BIN.resolve(), "/opt/meshmq"]
        sandbox += ["--dir", "/etc", "--ro-bind", self.kubelet.hosts, "/etc/hosts"]
        for name in ("bin", "lib", "lib64"):
            sandbox += ["--symlink", f"usr/{name}", f"/{name}"]
        volumes = {volume["name"]: volume for volume in self.spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            sandbox += self.mount(volumes[mount["name"]], mount["mountPath"])
        with open(self.directory / "log", "ab") as log:
            command = [*sandbox, "--remount-ro", "/", *self.as_user(self.container["command"])]
            self.process = self.host.spawn(command, stdout=log, stderr=log)
        children = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        self.pid = int(eventually(children.read_text, f"{self.name} has a process"))
        name = pathlib.Path(f"/proc/{self.pid}/comm")
        eventually(lambda: name.read_text().startswith("meshmq"), f"{self.name} runs the broker")
        self.report(ready=False)

    def report(self, ready):
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        status = {"phase": "Running", "podIP": self.host.address, "podIPs": [{"ip": self.host.address}]}
        status["conditions"] = [{"type": "Ready", "status": str(ready), "lastTransitionTime": now}]
        self.ready = ready
        self.plane.request("PATCH", f"{self.api}/pods/{self.name}/status", {"status": status})

    def passes(self, probe):
        try:
            return self.execute(*probe["exec"]["command"], timeout=probe["timeoutSeconds"]).returncode == 0
        except subprocess.TimeoutExpired:
            return False

    def supervise(self):
        due = {"startupProbe": 0}
        failures = dict.fromkeys(("startupProbe", "readinessProbe", "livenessProbe"), 0)
        while not self.deleted.wait(0.2):
            if self.process.poll() is not None:
                raise Failed(f"exited with {self.process.returncode}")
            kind = min(due, key=due.get)
            if time.monotonic() < due[kind]:
                continue
            probe = self.container[kind]
            failures[kind] = 0 if self.passes(probe) else failures[kind] + 1
            due[kind] = time.monotonic() + probe["periodSeconds"]
            passed, failed = failures[kind] == 0, failures[kind] >= probe["failureThreshold"]
            if kind == "readinessProbe":
                self.readiness_failures = failures[kind]
                if failed if self.ready else passed:
                    self.report(passed)
            elif failed:
                raise Failed(f"failed its {kind}")
            elif kind == "startupProbe" and passed:
                due = {"readinessProbe": 0, "livenessProbe": 0}

    def terminate(self):
        deadline = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        self.execute(*self.container["lifecycle"]["preStop"]["exec"]["command"])
        os.kill(self.pid, signal.SIGTERM)
        if self.process.wait(deadline - time.monotonic()) != 0:
            raise Failed(f"exited with {self.process.returncode} on SIGTERM")

    def run(self):
        try:
            self.start()
            self.supervise()
            if not self.kubelet.stopping.is_set():
                self.terminate()
        except Exception:
            self.kubelet.problems.append(f"{self.name}: {traceback.format_exc()}{self.log()[-3000:]}")
        self.ready = False
        if self.process:
            self.process.kill()
            self.process.wait()
        self.deleted.wait()
        self.host.close()
        if not self.kubelet.stopping.is_set():
            options = {"gracePeriodSeconds": 0, "preconditions": {"uid": self.metadata["uid"]}}
            self.plane.request("DELETE", f"{self.api}/pods/{self.name}", options)
