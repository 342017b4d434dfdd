#!/bin/sh
# Makes build/packages/meshmq_VERSION_ARCH.deb, a package for each driver, and their symbols in build/packages/symbols:
# the same bytes for the same commit and compiler.
set -eu
cd "$(dirname "$0")/.."
version=$(tools/package_version.sh)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
umask 022
cmake --preset package -DMESHMQ_PACKAGE_VERSION="$version" >/dev/null
mkdir -p build/package/package build/packages
{
    printf 'meshmq (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.\n\n' "$version"
    printf ' -- MeshMQ <meshmq@meshmq.invalid>  %s\n' "$(date -u -R -d "@$SOURCE_DATE_EPOCH")"
} | gzip -9n >build/package/package/changelog.gz
cmake --build --preset package --target package_files
for driver in "" $(find build/package/lib -path '*/meshmq/*.so' -exec basename {} .so ';'); do
    cpack --config build/package/CPackConfig.cmake -D CPACK_DRIVER="$driver" -B build/packages \
        >build/packages/cpack.log || {
        cat build/packages/cpack.log
        exit 1
    }
done
mkdir -p build/packages/symbols
for symbols in build/packages/*.ddeb; do mv "$symbols" "build/packages/symbols/$(basename "$symbols" .ddeb).deb"; done
rm -rf build/packages/_CPack_Packages
bin=build/package/bin
python3 tools/sbom.py "$version" $bin/meshmq $bin/meshmq_ctl $bin/meshmq_bench >build/packages/sbom.cdx.json
echo "build/packages/meshmq_${version}_$(dpkg --print-architecture).deb"
