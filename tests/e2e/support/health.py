"""What operators and probes see of a node's health."""

import http.client
import json
import re

from harness import BIN, PATIENCE, eventually

# The machine that runs the tests may be busy; that must raise no alarm.
MONITORED = {
    "dashboard.listener.http": "127.0.0.1:0",
    "os_mon.cpu_high_watermark": "100%",
    "os_mon.sysmem_high_watermark": "100%",
}


def get(node, path):
    """Status and text of an HTTP GET without credentials."""
    port = node.ports["dashboard.listener.http"]
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    connection.sock = node.host.connect("127.0.0.1", port, timeout=PATIENCE)
    try:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def scrape(node):
    """The value of each Prometheus series, by its name with labels."""
    return {name: float(value) for name, value in re.findall(r"(?m)^(\w+\{.*\}) (\S+)$", get(node, "/metrics")[1])}


def gauge(node, name):
    return next((value for series, value in scrape(node).items() if series.startswith(name + "{")), None)


def local(node, program, *words):
    """Runs a command as a probe does: it knows only the node's data directory."""
    where = ["--data-dir", node.directory / "data"]
    command = [BIN / program, *(words + tuple(where) if program == "meshmq" else (*where, *words))]
    return node.host.run(command, timeout=PATIENCE * 2, check=False, env=node.scene.environment)


def not_ready(node):
    """Why the node is not ready; empty if it is."""
    done = local(node, "meshmq_ctl", "status", "ready")
    return "" if done.returncode == 0 else done.stdout + done.stderr


def alarms(node):
    """The messages of the active alarms, by name."""
    found = json.loads(local(node, "meshmq_ctl", "alarms", "list", "activated", "--json").stdout)
    return {alarm["name"]: alarm["message"] for alarm in found}


def wait_alarm(node, name):
    return eventually(lambda: alarms(node).get(name), f"the alarm {name} on {node.name}")


def wait_no_alarm(node, name):
    eventually(lambda: name not in alarms(node), f"the end of the alarm {name} on {node.name}")
