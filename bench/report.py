"""The results of one run of a script: printed as they come, then written to its section of RESULTS.md."""

import argparse
import datetime
import os
import pathlib
import platform
import re
import shlex
import subprocess
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[1]
RESULTS = "bench/RESULTS.md"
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


def revision(root: pathlib.Path = ROOT) -> str:
    """The results of a preceding benchmark do not make the tree dirty."""

    def git(*words: str) -> str:
        return subprocess.run(["git", "-C", root, *words], capture_output=True, text=True, check=False).stdout.strip()

    changed = git("status", "--porcelain", "--untracked-files=no", "--", f":!{RESULTS}")
    return (git("rev-parse", "--short", "HEAD") or "unknown") + ("-dirty" if changed else "")


def command() -> str:
    words = ["python3", str(pathlib.Path(sys.argv[0]).resolve()), *sys.argv[1:]]
    lines = [""]
    for word in (shlex.quote(word.replace(f"{ROOT}/", "")) for word in words):
        if len(f"    {lines[-1]}{word} \\") > COLUMNS:
            lines.append("    ")
        lines[-1] += f"{word} "
    return "\\\n    ".join(lines).rstrip()


def with_section(page: str, section: str) -> str:
    """Replaces the section that has the same heading, or appends it."""
    parts = [part.strip() for part in re.split(r"^(?=## )", page, flags=re.MULTILINE)]
    by_heading = {part.partition("\n")[0]: part for part in [*parts, section.strip()] if part}
    return "\n\n".join(by_heading.values()) + "\n"


class Report:
    """A Markdown section. It is written only at the end, so an interrupted run leaves the previous figures."""

    def __init__(self, title: str, about: str) -> None:
        self.lines: list[str] = []
        self.add(f"## {title}", "", f"    {command()}", "")
        self.text(
            f"Revision {revision()}, {datetime.date.today().isoformat()}. {machine()}, "
            f"load {os.getloadavg()[0]:.1f} at the start."
        )
        self.text(about)

    def add(self, *lines: str) -> None:
        self.lines += lines
        print("\n".join(lines), flush=True)

    def text(self, paragraph: str) -> None:
        self.add(*textwrap.wrap(" ".join(paragraph.split()), COLUMNS, break_on_hyphens=False), "")

    def section(self, title: str, about: str = "") -> None:
        self.add("", f"### {title}", "")
        if about:
            self.text(about)

    def table(self, *header: str) -> None:
        self.add("| " + " | ".join(header) + " |", "|---|" + "---:|" * (len(header) - 1))

    def row(self, *cells: object) -> None:
        self.add("| " + " | ".join(map(str, cells)) + " |")

    def write(self, path: pathlib.Path | None) -> None:
        """`path`: None if the results have no section for this benchmark, or if only a part was measured."""
        if path is None:
            print("\nOnly printed; --out FILE writes it.")
            return
        section = re.sub(r"\n{3,}", "\n\n", "\n".join(self.lines))
        path.write_text(with_section(path.read_text() if path.is_file() else "", section))
        print(f"\nWritten to {path}")


def add_out(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--out", type=pathlib.Path, metavar="FILE", help="write the report to this file")


def place(options: argparse.Namespace, whole: bool = True) -> pathlib.Path | None:
    """Where the report of these options belongs."""
    return options.out or (ROOT / RESULTS if whole else None)
