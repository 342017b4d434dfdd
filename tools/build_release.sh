#!/usr/bin/env bash
# Builds a released version from the git history, once, and prints the directory of its programs.
# usage: build_release.sh [VERSION]    (default: the last one in tools/releases.txt)
set -euo pipefail
cd "$(dirname "$0")/.."

commit=$(python3 tools/releases.py "$@")
cache=$PWD/build/releases/$commit
if [ ! -x "$cache/bin/meshmq" ]; then
  if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "The history lacks commit $commit: run 'git fetch --unshallow', or set EARLIER_BIN." >&2
    exit 1
  fi
  mkdir -p "$cache/source"
  git archive "$commit" | tar -x -C "$cache/source"
  (cd "$cache/source" && cmake --preset release && cmake --build --preset release --target meshmq) >&2
  # The node loads its drivers from lib/ beside bin/.
  mkdir -p "$cache/lib"
  cp -r "$cache/source/build/release/lib/meshmq" "$cache/lib/" 2>/dev/null || true
  # Renamed last, so that an interrupted build is not taken for a finished one.
  mv "$cache/source/build/release/bin" "$cache/bin"
  rm -rf "$cache/source"
fi
echo "$cache/bin"
