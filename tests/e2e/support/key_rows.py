"""Rows that show the effect of a configuration key.

A row has keys, a value, a probe, what the probe sees without and with the value, and the settings that both cases
share. A value that is a dictionary sets several keys; None unsets a key; a word in braces is a file or an address that
the test provides.
"""

import collections
import re

Row = collections.namedtuple("Row", "keys value probe without with_value base", defaults=[{}])
OK, BAD_ID, BAD_PASSWORD, DENIED, UNAVAILABLE, BANNED, CLOSED = 0, 0x85, 0x86, 0x87, 0x88, 0x8A, "closed"


def expand(pattern):
    """`a.{b,c}` is a.b and a.c."""
    if not (group := re.search(r"\{(.*?)\}", pattern)):
        return [pattern]
    return [key for word in group[1].split(",") for key in expand(pattern.replace(group[0], word, 1))]


def both_cases(row, key):
    """Settings and what the probe must see: without the row's value, then with it."""
    change = row.value if isinstance(row.value, dict) else {key: row.value}
    return (row.base, row.without), (row.base | change, row.with_value)


def below(prefix, rows):
    """The same rows, with `prefix` before all their keys."""

    def prefixed(settings):
        return {prefix + key: value for key, value in settings.items()} if isinstance(settings, dict) else settings

    return [row._replace(keys=prefix + row.keys, value=prefixed(row.value), base=prefixed(row.base)) for row in rows]


def check_rows(test, rows, common, words, running):
    """Probes what the context manager `running(settings)` yields, once for all cases with the same settings."""
    cases = collections.defaultdict(list)
    for row in rows:
        test.assertNotEqual(row.without, row.with_value, row.keys)
        for settings, expected in both_cases(row, row.keys):
            known = frozenset((key, str(value)) for key, value in (common | settings).items() if value is not None)
            cases[known].append((row, settings, expected))
    for known, probes in cases.items():
        filled = {key: re.sub(r"(?<!\$)\{(\w+)\}", lambda word: str(words[word[1]]), value) for key, value in known}
        with test.subTest(probes[0][0].keys), running(filled) as subject:
            for row, settings, expected in probes:
                with test.subTest(row.keys, settings=settings):
                    test.assertEqual(row.probe(subject), expected)
