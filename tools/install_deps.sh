#!/usr/bin/env bash
# usage: install_deps.sh [node]
#
# Installs the Debian packages of tools/deps.txt (`node`: only its first part) and the npm packages that go with them.
# Costs a fraction of a second when everything is there. No service is left enabled: tests start their own.
set -euo pipefail
cd "$(dirname "$0")/.."
part=${1:-all}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

wanted() {
  if [ "$part" = node ]; then sed '/^# ==== to test/,$d' tools/deps.txt; else cat tools/deps.txt; fi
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

missing=()
while read -r package command _; do
  case "$package" in '' | '#'*) continue ;; esac
  if [ -n "$command" ] && command -v "$command" >/dev/null; then continue; fi
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null || true)" = installed ] || missing+=("$package")
done < <(wanted)

if [ ${#missing[@]} -gt 0 ]; then
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then
    printf '#!/bin/sh\nexit 101\n' | as_root tee $policy >/dev/null
    as_root chmod 755 $policy
    trap 'as_root rm -f $policy' EXIT
  fi
  echo "Installing ${missing[*]}"
  as_root apt-get update -qq
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
  disable_services "${missing[@]}"
fi

tools/install_npm.sh dashboard
[ "$part" = node ] || tools/install_npm.sh tests/e2e/js
[ "$part" = node ] || tools/install_npm.sh tools/api_types
