#!/usr/bin/env python3
"""Every include goes down: never up, never sideways, between rooms and between the rooms within a room.

The layers stand in docs/architecture.md; the rooms' CMakeLists.txt must say the same. A room includes only rooms
that it names under DEPS, directly or through them. The simulator runs the pure rooms (layers 0 to 3), nothing above.

Large rooms are divided, `src/node/wills`: the second table of docs/architecture.md names for each part which
neighbours it may include. Files of the room itself join its parts and may see all of them; so may tests.

header_budgets.py limits what the management modules reach indirectly.
"""

import pathlib
import re
import sys

import header_budgets
from sources import ROOT, files, inner_rooms, rooms

INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
MODULE = re.compile(r"meshmq_module\((.*?)\n?\)", re.DOTALL)
PURE_MAX = 3


def declared_modules():
    """Room -> (layer, deps) as the CMake files declare them."""
    modules = {}
    for path in (ROOT / "src").glob("*/CMakeLists.txt"):
        for body in MODULE.findall(path.read_text()):
            words = body.split()
            name = words[words.index("NAME") + 1]
            layer = int(words[words.index("LAYER") + 1])
            deps = []
            if "DEPS" in words:
                for word in words[words.index("DEPS") + 1 :]:
                    if word.isupper():
                        break
                    deps.append(word)
            modules[name] = (layer, deps)
    return modules


def reachable(modules, room):
    seen, todo = set(), [room]
    while todo:
        for dep in modules.get(todo.pop(), (0, []))[1]:
            if dep not in seen:
                seen.add(dep)
                todo.append(dep)
    return seen


def is_test(path):
    return path.stem.endswith(("_test", "_benchmark")) or "testing" in path.parts


def inner_problem(path, target, inner):
    """What is wrong with an include between two parts of one room; None if nothing is."""
    here, there = ("/".join(p.parent.parts[:2]) for p in (path.relative_to("src"), pathlib.PurePath(target)))
    if here == there or "/" not in here or is_test(path):
        return None
    if here not in inner:
        return f"{path}: src/{here} is missing in the second table of docs/architecture.md"
    if "/" not in there:
        return f"{path}: a part of src/{path.parts[1]} includes {target}, which joins the parts"
    if there not in inner[here]:
        return f"{path}: src/{here} includes {target}; docs/architecture.md does not let it see {there}"
    return None


def circles(inner):
    """Parts that come to see themselves."""
    modules = {name: (0, sees) for name, sees in inner.items()}
    return [name for name in inner if name in reachable(modules, name)]


def room_problem(path, target, layers, modules):
    """What is wrong with an include between two rooms; None if nothing is."""
    room, other = path.parts[1], target.split("/")[0]
    if "/" not in target or other not in layers:
        return f'{path}: write #include "{target}" with its room, as "room/file.hpp"'
    if layers[other] >= layers[room]:
        return f"{path}: {room} (layer {layers[room]}) includes {target} (layer {layers[other]})"
    if room in modules and other not in reachable(modules, room):
        return f"{path}: includes {target}, but src/{room}/CMakeLists.txt has no {other} under DEPS"
    return None


def compiled_as(path: pathlib.Path) -> pathlib.Path:
    """A file of src/destinations belongs to the module that its name selects."""
    if path.parts[:2] != ("src", "destinations"):
        return path
    module = {"writer": "sinks", "driver": "drivers"}.get(path.stem.split("_")[0], "rule/actions")
    return pathlib.Path("src", module, f"{path.parent.name}:{path.name}")


def file_problems(source, layers, inner, modules):
    path = compiled_as(source)
    for target in INCLUDE.findall((ROOT / source).read_text()):
        included = pathlib.Path("src", target)
        if included.match("src/destinations/*/*") and included.parent != source.parent:
            yield f"{source}: includes {target}, which is private to its folder"
        target = compiled_as(included).relative_to("src").as_posix()
        other = target.split("/")[0]
        if path.parts[0] == "sim":
            if layers.get(other, 0) > PURE_MAX:
                yield f"{path}: includes {target}; the simulator runs layers 0 to {PURE_MAX} only"
        elif path.parts[1] not in layers:
            yield f"{path}: src/{path.parts[1]} is missing in the table of docs/architecture.md"
        elif other == path.parts[1]:
            yield inner_problem(path, target, inner)
        else:
            yield room_problem(path, target, layers, modules)


def budget_problems() -> list[str]:
    paths = {p.relative_to("src").as_posix(): p for p in files(".cpp", ".hpp", ".inc") if p.parts[0] == "src"}
    texts = {name: (ROOT / path).read_text() for name, path in paths.items() if not is_test(path)}
    includes = {name: INCLUDE.findall(text) for name, text in texts.items()}
    lines = {name: text.count("\n") for name, text in texts.items()}
    problems: list[str] = []
    for module in header_budgets.BUDGETS:
        sources = [name for name in texts if name.startswith(f"{module}/") and name.endswith(".cpp")]
        problems += header_budgets.module_problems(module, sources, includes, lines)
    return problems


def main():
    layers, inner, modules = rooms(), inner_rooms(), declared_modules()
    problems = [f"docs/architecture.md: src/{name} has a circular dependency" for name in circles(inner)]
    for name, (layer, _) in sorted(modules.items()):
        if layers.get(name) != layer:
            problems.append(f"src/{name}: CMakeLists.txt says layer {layer}, docs/architecture.md {layers.get(name)}")
    for path in files(".cpp", ".hpp"):
        if path.parts[0] in ("src", "sim"):
            problems += filter(None, file_problems(path, layers, inner, modules))
    problems += budget_problems()
    print("\n".join(sorted(set(problems))) or "no layering violations")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
