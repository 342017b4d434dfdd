"""Limits the headers that management code reads, directly or through other headers. check_layers.py runs it.

Every source file of these modules pays for each header line that it reaches, so one careless include in a
shared header slows down the whole build. Unlike compile time, the number of lines is exact.
"""

import collections
from collections.abc import Iterator, Mapping

# Module -> the lines of all project headers that its sources reach, with about a tenth of room for growth.
BUDGETS = {"admin": 19_000, "rest": 20_500, "ctl": 6_500}
# The internals of workers and of the cluster. See src/node/contract/fwd.hpp for how to do without them.
HIDDEN = (
    "broker/channel/",
    "broker/delivery/",
    "broker/transfer/",
    "cluster/members/",
    "node/contract/messages.hpp",
)

Includes = Mapping[str, list[str]]


def includers(sources: list[str], includes: Includes) -> dict[str, str]:
    """Maps each header that the sources reach to the file that includes it on a shortest path."""
    found: dict[str, str] = {}
    todo = collections.deque(sources)
    while todo:
        current = todo.popleft()
        for header in includes[current]:
            if header in includes and header not in found:
                found[header] = current
                todo.append(header)
    return found


def include_chain(header: str, included_by: Mapping[str, str]) -> str:
    chain = [header]
    while chain[-1] in included_by:
        chain.append(included_by[chain[-1]])
    return " -> ".join(reversed(chain))


def module_problems(module: str, sources: list[str], includes: Includes, lines: Mapping[str, int]) -> Iterator[str]:
    """Paths are relative to src. Of the hidden headers, only the first on each path is reported."""
    included_by = includers(sources, includes)
    for header, includer in included_by.items():
        if header.startswith(HIDDEN) and not includer.startswith(HIDDEN):
            yield f"src/{module} must not reach {header}: {include_chain(header, included_by)}"
    total = sum(lines[header] for header in included_by)
    if total > BUDGETS[module]:
        yield f"src/{module} reaches {total} header lines; tools/header_budgets.py allows {BUDGETS[module]}"
