"""Shifts a node's wall clock with libfaketime."""

import glob
import pathlib
import re
import subprocess

from harness import BIN

# libfaketime shifts absolute timerfd deadlines of the monotonic clock too. Asio uses one for a timer that is already
# due, so a clock that is set back by more than the machine's uptime would stop all of the node's timers.
UNSHIFTED_TIMERFD = """
#include <sys/syscall.h>
#include <unistd.h>
int timerfd_settime(int fd, int flags, const void* next, void* previous) {
  return syscall(SYS_timerfd_settime, fd, flags, next, previous);
}
"""


def tsan_runtime() -> list[str]:
    """Must precede libfaketime, whose pthread_cond_timedwait calls libc directly and so hides an unlock from TSan."""
    return re.findall(r"/\S*libtsan\S*", subprocess.run(["ldd", BIN / "meshmq"], capture_output=True, text=True).stdout)


def fake_clock(directory: pathlib.Path, **variables: str) -> dict[str, str]:
    """The environment of a node whose clock follows libfaketime's `variables`. Builds a library in `directory`."""
    shim = directory / "unshifted_timerfd.so"
    if not shim.exists():
        command = ["cc", "-shared", "-fPIC", "-x", "c", "-o", str(shim), "-"]
        subprocess.run(command, input=UNSHIFTED_TIMERFD, text=True, check=True)
    return {
        "LD_PRELOAD": ":".join([*tsan_runtime(), str(shim), glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0]]),
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "ASAN_OPTIONS": "verify_asan_link_order=0",
        **variables,
    }
