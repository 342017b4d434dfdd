"""What a script has measured, as one run of one revision: printed while it comes, then written to its own file."""

import argparse
import datetime
import os
import pathlib
import platform
import re
import subprocess
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[1]
COLUMNS = 120


def machine() -> str:
    model = re.search(r"model name\s*:\s*(.+)", pathlib.Path("/proc/cpuinfo").read_text())
    total = re.findall(r"MemTotal:\s*(\d+)", pathlib.Path("/proc/meminfo").read_text())
    return (
        f"{model.group(1) if model else platform.machine()}, {os.cpu_count()} cores, "
        f"{int(total[0]) / 1024 / 1024:.0f} GiB, Linux {platform.release().split('-')[0]}"
    )


class Steal:
    """Steal is CPU time that a virtual machine wanted and did not get. It counts from this object's making."""

    def __init__(self) -> None:
        self.began = self.ticks()

    @staticmethod
    def ticks() -> tuple[int, int]:
        words = pathlib.Path("/proc/stat").read_text().split()
        user, nice, system, _idle, _iowait, irq, softirq, steal = map(int, words[1:9])
        return steal, user + nice + system + irq + softirq + steal

    def share(self) -> float:
        stolen, wanted = (now - began for now, began in zip(self.ticks(), self.began, strict=True))
        return stolen / max(wanted, 1)


def revision() -> str:
    done = subprocess.run(
        ["git", "-C", str(ROOT), "describe", "--always", "--dirty"], capture_output=True, text=True, check=False
    )
    return done.stdout.strip() or "unknown"


class Report:
    """Markdown. Written at the end alone, so that a run that breaks off leaves the figures of the last one."""

    def __init__(self, title: str, about: str) -> None:
        self.lines: list[str] = []
        script = pathlib.Path(sys.argv[0]).resolve().relative_to(ROOT)
        self.add(f"# {title}", "")
        self.text(
            f"Written by `{script}` on {datetime.date.today().isoformat()} at revision {revision()}: {machine()}, "
            f"load {os.getloadavg()[0]:.1f} when it began."
        )
        self.text(about)

    def add(self, *lines: str) -> None:
        self.lines += lines
        print("\n".join(lines), flush=True)

    def text(self, paragraph: str) -> None:
        self.add(*textwrap.wrap(" ".join(paragraph.split()), COLUMNS, break_on_hyphens=False), "")

    def section(self, title: str, about: str = "") -> None:
        self.add("", f"## {title}", "")
        if about:
            self.text(about)

    def table(self, *header: str) -> None:
        self.add("| " + " | ".join(header) + " |", "|---|" + "---:|" * (len(header) - 1))

    def row(self, *cells: object) -> None:
        self.add("| " + " | ".join(map(str, cells)) + " |")

    def save(self, path: pathlib.Path) -> None:
        """Writes what has been measured so far."""
        path.write_text("\n".join(self.lines).rstrip("\n") + "\n")

    def write(self, path: pathlib.Path | None) -> None:
        """`path`: None if only a part was measured, which would take the place of the whole."""
        if path is None:
            print("\nNot written: this was not the whole run (--out FILE writes it all the same).")
            return
        self.save(path)
        print(f"\nWritten to {path}")


def add_out(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--out", type=pathlib.Path, metavar="FILE", help="instead of the script's own file")


def place(options: argparse.Namespace, name: str, whole: bool = True) -> pathlib.Path | None:
    """Where the report of these options belongs."""
    return options.out or (ROOT / "bench" / name if whole else None)
