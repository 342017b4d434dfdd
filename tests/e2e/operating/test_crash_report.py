"""A crash is reported with a stack trace, and again by the next start."""

import ctypes
import json
import pathlib
import re
import resource
import shlex
import signal
import subprocess

from harness import BIN, PATIENCE, SceneTest, eventually, main


def threads_of(node):
    tasks = pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()
    return {(task / "comm").read_text().strip(): int(task.name) for task in tasks} | {"control": node.process.pid}


def crash(node, thread):
    """Returns the node's output. The signal is SIGABRT, because a sanitizer would take SIGSEGV for itself."""
    thread_id = eventually(lambda: threads_of(node).get(thread), f"the thread {thread}")
    resource.prlimit(node.process.pid, resource.RLIMIT_CORE, (0, 0))
    ctypes.CDLL(None).tgkill(node.process.pid, thread_id, signal.SIGABRT)
    node.process.wait(PATIENCE)
    output = node.log()
    node.log_path.unlink()
    return output


class CrashReport(SceneTest):
    def test_the_trace_of_a_worker_resolves_to_files_and_lines(self):
        node = self.scene.node().start()
        node.client("the worker is running")
        report = crash(node, "worker-0")
        self.assertEqual(node.process.returncode, -signal.SIGABRT)
        *_, version, _, commit = subprocess.check_output([BIN / "meshmq", "version", "--verbose"], text=True).split()
        self.assertIn(f"{version} (commit {commit}) crashed in thread worker-0: fatal signal 6 (SIGABRT)", report)
        command = shlex.split(re.search("addr2line .*", report)[0])
        self.assertRegex(subprocess.check_output(command, text=True), r"src/net/loop/\w+\.cpp:\d+")

    def test_the_log_file_gets_the_report_in_its_format(self):
        node = self.scene.node(settings={"log.to": "file", "log.formatter": "json"}).start()
        crash(node, "control")
        entries = map(json.loads, (node.directory / "data/log/meshmq.log").read_text().splitlines())
        (report,) = [entry for entry in entries if entry["level"] == "critical"]
        self.assertRegex(report["msg"], "thread control: .*\n  #0 ")

    def test_only_the_next_start_reports_the_crash(self):
        node = self.scene.node().start()
        crash(node, "log")
        node.start().wait_log("The last run crashed.*last-crash.txt.*SIGABRT")
        self.assertIn("#0 ", (node.directory / "data/last-crash.txt").read_text())
        node.stop()
        node.log_path.unlink()
        node.start().stop()
        self.assertNotIn("The last run", node.log())

    def test_the_next_start_reports_a_kill(self):
        node = self.scene.node().start()
        node.kill()
        node.start().wait_text("The last run did not shut down cleanly")

    def test_threads_have_names(self):
        node = self.scene.node().start()
        names = {"meshmq", "worker-0", "log", "store-writer", "journal-writer", "password-hash", "heap-trimmer"}
        eventually(lambda: names <= threads_of(node).keys(), "all names")


if __name__ == "__main__":
    main()
