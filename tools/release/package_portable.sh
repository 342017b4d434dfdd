#!/bin/sh
# Makes build/packages/meshmq-VERSION-linux-ARCH.tar.gz, which runs on any Linux where it is unpacked: the same bytes
# for the same commit and compiler.
set -eu
cd "$(dirname "$0")/../.."
version=$(tools/package_version.sh)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
umask 022
name=meshmq-$(echo "$version" | tr '~' -)-linux-$(uname -m)
made=$PWD/build/package/portable
cmake --preset package >/dev/null
cmake --build --preset package --target package_files portable
rm -rf "${made:?}/tree"
tree=$made/tree/$name
cmake --install build/package --prefix "$tree" >/dev/null
# Below whatever directory it is started in: nobody knows yet where that is.
cp etc/meshmq.conf "$tree/etc/meshmq/"
tools/release/portable_programs.sh "$made" "$tree"
papers=$tree/share/doc/meshmq
cp packaging/portable/README "$tree/"
python3 tools/sbom.py --licences "$papers/licences" "$version" "$made/meshmq" "$made/meshmq_ctl" "$made/meshmq_bench" \
    >"$papers/sbom.cdx.json"
mkdir -p build/packages/symbols
objcopy --only-keep-debug --compress-debug-sections "$made/meshmq" "build/packages/symbols/$name.debug"
tar --directory "$made/tree" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
    --create "$name" |
    gzip -9n >"build/packages/$name.tar.gz"
echo "build/packages/$name.tar.gz"
