#!/usr/bin/env python3
"""Proves that the checks of header_budgets.py can fail."""

import unittest

from header_budgets import BUDGETS, module_problems


def problems(includes, lines_each=1):
    return list(module_problems("ctl", ["ctl/main.cpp"], includes, dict.fromkeys(includes, lines_each)))


class HeaderBudgetsTest(unittest.TestCase):
    def test_an_indirect_include_of_internals_is_reported_once_with_its_chain(self):
        includes = {
            "ctl/main.cpp": ["node/control.hpp"],
            "node/control.hpp": ["broker/transfer/a.hpp"],
            "broker/transfer/a.hpp": ["broker/channel/b.hpp"],
            "broker/channel/b.hpp": [],
        }
        chain = "ctl/main.cpp -> node/control.hpp -> broker/transfer/a.hpp"
        self.assertEqual(problems(includes), [f"src/ctl must not reach broker/transfer/a.hpp: {chain}"])

    def test_a_header_counts_once_and_one_line_more_exceeds_the_budget(self):
        includes = {"ctl/main.cpp": ["base/a.hpp", "base/a.hpp"], "base/a.hpp": [], "base/unused.hpp": []}
        self.assertEqual(problems(includes, BUDGETS["ctl"]), [])
        (problem,) = problems(includes, BUDGETS["ctl"] + 1)
        self.assertIn(f"reaches {BUDGETS['ctl'] + 1} header lines", problem)


if __name__ == "__main__":
    unittest.main()
