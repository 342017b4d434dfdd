#!/usr/bin/env bash
# usage: install_interop.sh PART
#
# Installs one counterpart of the interoperability tests, and prints its directory. PART is kafka, librdkafka, java,
# go or python (the last three are the folders of examples/), or the name of a file in tests/interop/requirements.
#
# Clones share the installations. Each is named after a hash of its sources, so a change installs a new one.
# Python 3.14 and a recent librdkafka come from conda-forge, and so do Java, Maven and Go if the machine lacks them.
set -euo pipefail
cd "$(dirname "$0")/../.."
cache=${XDG_CACHE_HOME:-$HOME/.cache}/meshmq/interop
mkdir -p "$cache"

# once NAME COMMAND...: runs the command with the new directory $cache/NAME as its first argument, unless that has
# succeeded before, and sets `installed` to the directory.
once() {
  local directory=$cache/$1 command=$2
  shift 2
  (
    flock 9
    [ ! -e "$directory/.complete" ] || exit 0
    echo "Installing $directory"
    rm -rf "$directory"
    "$command" "$directory" "$@"
    touch "$directory/.complete"
  ) 9>"$directory.lock" >&2
  installed=$directory
}

hash_of() {
  git ls-files -z --cached --others --exclude-standard "$1" | sort -z | xargs -0 cat | sha256sum | cut -c1-12
}

from_conda() {
  if ! command -v micromamba >/dev/null; then
    echo "micromamba is needed to install ${*:2} from conda-forge."
    exit 1
  fi
  micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$@"
}

# at_least MINIMUM VERSION
at_least() {
  printf '%s\n' "$1" "$2" | sort --check=quiet --version-sort
}

with_maven() {
  if ! command -v mvn >/dev/null || ! at_least 17 "$(javac -version 2>/dev/null | cut -d' ' -f2)"; then
    once jdk-17 from_conda openjdk=17.0.18 maven=3.9.11
    export JAVA_HOME=$installed/lib/jvm PATH=$installed/bin:$PATH
  fi
  cp -r "$2" "$1"
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" \
    mvn --batch-mode --quiet --file "$1/pom.xml" compile dependency:copy-dependencies
  ln -s "$(dirname "$(realpath "$(command -v javac)")")/java" "$1/java"
}

with_go() {
  if ! at_least "go$(sed -n 's/^go //p' "$2/go.mod")" "$(go env GOVERSION 2>/dev/null)"; then
    once go-1.26.3 from_conda go-nocgo=1.26.3
    export PATH=$installed/bin:$PATH
  fi
  mkdir "$1"
  CGO_ENABLED=0 GOTOOLCHAIN=local go -C "$2" build -buildvcs=false -o "$1" ./...
}

# The file lists every package, so that nothing is resolved anew.
with_pip() {
  once python-3.14.3 from_conda python=3.14.3 pip
  "$installed/bin/python" -m venv --without-pip "$1"
  "$installed/bin/python" -m pip --python "$1/bin/python" install --quiet --no-deps --no-compile --requirement "$2"
}

from_sources() {
  if [ ! -e "$2" ]; then
    echo "install_interop.sh: unknown part '$part'" >&2
    exit 2
  fi
  once "$part-$(hash_of "$2")" "$@"
}

part=${1:?usage: install_interop.sh PART}
case $part in
  kafka) from_sources with_maven tests/interop/kafka ;;
  librdkafka) once librdkafka-2.8.0 from_conda librdkafka=2.8.0 ;;
  java) from_sources with_maven examples/java ;;
  go) from_sources with_go examples/go ;;
  python) from_sources with_pip examples/python/requirements.txt ;;
  *) from_sources with_pip "tests/interop/requirements/$part.txt" ;;
esac
echo "$installed"
