#!/usr/bin/env bash
# usage: install_deps.sh [node|package|test|all] [--no-npm]
#
# Installs the packages of tools/deps.txt up to the named part, and the npm packages that go with them. Packages that it
# cannot install are listed, and the build goes on. No service is left enabled: tests start their own.
set -euo pipefail
cd "$(dirname "$0")/.."
part=${1:-all}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

# The lines of the list up to the end of the part, without those whose command exists.
wanted() {
  local names command last=no
  while read -r names command; do
    case "$names $command" in
      "# ==== $part:"*) last=yes ;;
      "# ==== "*) [ $last = no ] || break ;;
      " " | "#"*) ;;
      *) { [ -n "$command" ] && command -v "$command" >/dev/null; } || echo "$names" ;;
    esac
  done <tools/deps.txt
}

# first_of "a|b" WORDS: prints the first alternative that is among the words.
first_of() {
  local name
  for name in ${1//|/ }; do
    if [[ " ${2//$'\n'/ } " == *" $name "* ]]; then
      echo "$name"
      return
    fi
  done
  return 1
}

available() {
  apt-cache madison "$@" 2>/dev/null | sed -nE 's/^ *([^ ]+) .* Packages$/\1/p'
}

# Sorts the wanted packages that are not installed into `missing` and `unavailable`.
resolve() {
  local lines installed offered line name absent=()
  missing=() unavailable=()
  lines=$(wanted)
  # shellcheck disable=SC2086
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' ${lines//|/ } 2>/dev/null |
    sed -n 's/^installed //p') || true
  for line in $lines; do first_of "$line" "$installed" >/dev/null || absent+=("$line"); done
  [ ${#absent[@]} -gt 0 ] || return 0
  # shellcheck disable=SC2068
  offered=$(available ${absent[@]//|/ }) || true
  for line in "${absent[@]}"; do
    if name=$(first_of "$line" "$offered"); then missing+=("$name"); else unavailable+=("$line"); fi
  done
}

# Units of the packages that were installed just now; those of others are somebody's. Without a running systemd, as in a
# container, there is nothing to disable, and that is no error.
disable_services() {
  local script units
  for script in $(dpkg -L "$@" 2>/dev/null | sed -nE 's#^/etc/init.d/(.+)$#\1#p'); do
    as_root update-rc.d "$script" disable 2>/dev/null || true
  done
  command -v systemctl >/dev/null || return 0
  units=$(dpkg -L "$@" 2>/dev/null | sed -nE 's#^(/usr)?/lib/systemd/system/([^/@]+\.(service|socket|timer))$#\2#p')
  # shellcheck disable=SC2086
  [ -z "$units" ] || as_root systemctl --quiet disable $units 2>/dev/null || true
}

install() {
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then
    printf '#!/bin/sh\nexit 101\n' | as_root tee $policy >/dev/null
    as_root chmod 755 $policy
    trap 'as_root rm -f $policy' EXIT
  fi
  echo "Installing $*"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
  disable_services "$@"
}

install_with_apt() {
  resolve
  [ $((${#missing[@]} + ${#unavailable[@]})) -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] && ! command -v sudo >/dev/null; then
    echo "Without root or sudo, these packages are not installed: ${missing[*]} ${unavailable[*]}" >&2
    return
  fi
  # If apt does not even know dpkg, it has no package lists yet.
  if [ ${#missing[@]} -gt 0 ] || [ -z "$(available dpkg)" ]; then
    as_root apt-get update -qq
    resolve
  fi
  [ ${#missing[@]} = 0 ] || install "${missing[@]}"
  [ ${#unavailable[@]} = 0 ] || echo "This distribution does not have: ${unavailable[*]}" >&2
}

case $part in
  node | package) npm_projects=(dashboard) ;;
  test | all) npm_projects=(dashboard tests/e2e/js tools/api_types) ;;
  *)
    echo "usage: install_deps.sh [node|package|test|all] [--no-npm]" >&2
    exit 2
    ;;
esac

if command -v apt-cache >/dev/null; then
  install_with_apt
else
  echo "This system has no apt. If the build fails, install its equivalents of these Debian packages:" >&2
  wanted | sed 's/.*|//; s/^/  /' >&2
fi

if [ "${2:-}" != --no-npm ] && command -v npm >/dev/null; then
  for project in "${npm_projects[@]}"; do tools/install_npm.sh "$project"; done
fi
