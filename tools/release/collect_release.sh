#!/bin/sh
# usage: collect_release.sh DIRECTORY
#
# Copies what `make package` has made for this commit, and adds the distribution to the names of its packages.
set -eu
target=$(realpath -m "$1")
cd "$(dirname "$0")/../.."
version=$(tools/package_version.sh)
archive=meshmq-$(echo "$version" | tr '~' -)-linux-$(uname -m)
# shellcheck disable=SC1091
system=$(. /etc/os-release && echo "$ID$VERSION_ID")
mkdir -p "$target"
cd build/packages
for package in ./*_"$version"_*.deb symbols/*_"$version"_*.deb; do
    cp "$package" "$target/$(basename "$package" .deb).$system.deb"
done
cp sbom.cdx.json "$target/meshmq_${version}_$(dpkg --print-architecture).$system.cdx.json"
cp "$archive.tar.gz" "symbols/$archive.debug" "$target"
