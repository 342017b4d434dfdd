"""The watchdog and the stop timeout of systemd, for which a datagram socket stands in."""

import ctypes
import os
import resource
import signal
import socket

from harness import PATIENCE, SceneTest, eventually, main
from operating.test_crash_report import threads_of

PTRACE_SEIZE, PTRACE_INTERRUPT, WAIT_FOR_THREADS = 0x4206, 0x4207, 0x40000000


class ServiceManager(SceneTest):
    def test_the_watchdogs_abort_names_the_stalled_worker(self):
        node = self.scene.node(environment={"WATCHDOG_USEC": "4000000"}).start()
        worker = eventually(lambda: threads_of(node).get("worker-0"), "the worker")
        resource.prlimit(node.process.pid, resource.RLIMIT_CORE, (0, 0))
        # Like a thread that is stuck in the kernel, a stopped one handles no signal.
        for request in (PTRACE_SEIZE, PTRACE_INTERRUPT):
            self.assertEqual(ctypes.CDLL(None).ptrace(request, worker, None, None), 0)
        os.waitpid(worker, WAIT_FOR_THREADS)
        try:
            node.wait_text("The thread worker-0 is stalled")
        finally:
            node.process.send_signal(signal.SIGABRT)
            os.waitpid(worker, WAIT_FOR_THREADS)
        self.assertEqual(node.process.wait(PATIENCE), -signal.SIGABRT)
        self.assertRegex(node.log(), "crashed in thread worker-0: .*stalled")
        node.log_path.unlink()

    def test_the_stop_timeout_follows_the_current_handover_wait(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(str(self.scene.directory / "notify"))
        manager.settimeout(PATIENCE)
        node = self.scene.node(environment={"NOTIFY_SOCKET": manager.getsockname()}).start()
        node.ctl("conf", "set", "cluster.handover_wait=5m")
        node.process.terminate()
        while "STOPPING=1" not in (lines := manager.recv(4096).decode().splitlines()):
            continue
        node.process.wait(PATIENCE)
        self.assertIn("EXTEND_TIMEOUT_USEC=360000000", lines)


if __name__ == "__main__":
    main()
