#!/bin/sh
# Prints the path of a MongoDB server for MESHMQ_MONGOD. Debian has none, so it comes from conda-forge.
set -eu
cd "$(dirname "$0")/../.."
prefix=$PWD/build/mongodb
if command -v "${MESHMQ_MONGOD:-mongod}"; then exit; fi
if [ ! -x "$prefix/bin/mongod" ]; then
    if ! command -v micromamba >/dev/null; then
        echo "micromamba is needed to install MongoDB. Install it, or name a mongod in MESHMQ_MONGOD." >&2
        exit 1
    fi
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge mongodb >&2
fi
echo "$prefix/bin/mongod"
