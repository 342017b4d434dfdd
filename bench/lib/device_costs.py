"""What a load costs the nodes of a broker: CPU time, fsyncs, bytes written and memory."""

import dataclasses
import pathlib
import re
import subprocess
import sys
from collections.abc import Sequence

from brokers import Broker
from report import ROOT


class FsyncCounter:
    def __init__(self, directory: pathlib.Path) -> None:
        self._library, self._file = directory / "count_fsyncs.so", directory / "fsyncs"
        self._file.write_bytes(bytes(8))
        source = ROOT / "bench/peers/count_fsyncs.c"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self._library, source], check=True)

    def attach(self, node: Broker) -> None:
        """Before it starts."""
        node.launcher = ("env", f"LD_PRELOAD={self._library}", f"FSYNC_COUNTER={self._file}")

    def read(self) -> int:
        return int.from_bytes(self._file.read_bytes(), sys.byteorder)


@dataclasses.dataclass
class Cost:
    """Per unit of work and for all nodes together, except for the growth of the node that grew most."""

    cpu_us: float
    fsyncs: float
    written_bytes: float
    growth_mb: float


def proc_number(node: Broker, file: str, field: str) -> int:
    return int(re.findall(rf"(?m)^{field}:\s*(\d+)", pathlib.Path(f"/proc/{node.pid}/{file}").read_text())[0])


class Meter:
    """Measures from its creation."""

    def __init__(self, nodes: Sequence[Broker], fsyncs: FsyncCounter) -> None:
        self._nodes, self._fsyncs = nodes, fsyncs
        for node in nodes:
            pathlib.Path(f"/proc/{node.pid}/clear_refs").write_text("5")  # resets the peak
        self._resident = [proc_number(node, "status", "VmRSS") for node in nodes]
        self._began = self._totals()

    def _totals(self) -> tuple[float, int, int]:
        written = sum(proc_number(node, "io", "write_bytes") for node in self._nodes)
        return 1e6 * sum(node.cpu_seconds() for node in self._nodes), self._fsyncs.read(), written

    def per(self, units: float) -> Cost:
        cpu, fsyncs, written = ((now - began) / units for now, began in zip(self._totals(), self._began))
        grown = max(proc_number(node, "status", "VmHWM") - kb for node, kb in zip(self._nodes, self._resident))
        return Cost(cpu, fsyncs, written, max(grown, 0) * 1024 / 1e6)
