#!/usr/bin/env bash
# usage: run.sh [SUITE[:CLASS[.CASE]]]...
#
# Runs the interoperability suites one after the other, by default all of them.
set -uo pipefail
cd "$(dirname "$0")/../.."
export PYTHONPATH=$PWD/tests/e2e:$PWD/bench
# Java programs start slowly, above all on a busy machine.
export MESHMQ_E2E_PATIENCE=${MESHMQ_E2E_PATIENCE:-90}

[ $# -gt 0 ] || set -- kafka clients home_assistant api_contract sparkplug
failed=()
for selection; do
  IFS=: read -r suite cases <<<"$selection"
  echo "== $selection"
  tools/cpu_time.py python3 "tests/interop/test_$suite.py" ${cases:+"$cases"} || failed+=("$selection")
done
[ ${#failed[@]} = 0 ] || { echo "Failed: ${failed[*]}"; exit 1; }
