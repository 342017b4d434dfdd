#!/usr/bin/env bash
# usage: install_kubernetes.sh PREFIX/bin
#
# Installs Helm, etcd and the Kubernetes control plane from conda-forge, unless the directory already has them.
set -euo pipefail
bin=$(realpath -m "$1")

missing=()
for program in helm kubectl etcd kube-apiserver kube-controller-manager kube-scheduler; do
  [ -x "$bin/$program" ] || missing+=("$program")
done
[ ${#missing[@]} -gt 0 ] || exit 0

prefix=$(dirname "$bin")
# micromamba replaces what it finds at a prefix, so only a new directory is used as one.
if [ -e "$prefix" ] || [ "$(basename "$bin")" != bin ]; then
  echo "$bin lacks ${missing[*]}. Add them, or set KUBE_BIN to PREFIX/bin, where PREFIX does not exist yet." >&2
  exit 1
fi
if ! command -v micromamba >/dev/null; then
  echo "micromamba is needed to install ${missing[*]}. Install it, or set KUBE_BIN to a directory with them." >&2
  exit 1
fi
micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
  kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd
