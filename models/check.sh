#!/usr/bin/env bash
# Checks each model with Spin: it must hold, and must fail without any one of its rules.
set -euo pipefail
models=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# expect MODEL MACRO TEXT
expect() {
  spin "-D$2" -a "$1" >/dev/null
  cc -w -DSAFETY -o pan pan.c
  ./pan -m100000 -w20 >result || true
  if ! grep -q "$3" result || grep -q 'depth too small' result; then
    cat result
    echo "$1, $2: expected \"$3\"" >&2
    exit 1
  fi
  echo "$1, $2: $3"
}

cp "$models"/*.pml .
for model in *.pml; do
  expect "$model" ALL_RULES 'errors: 0'
  grep -oE 'WITHOUT_[A-Z_]+' "$model" | sort -u | while read -r rule; do
    expect "$model" "$rule" 'assertion violated'
  done
done
