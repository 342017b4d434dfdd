#!/bin/sh
# portable_programs.sh MADE TREE: puts the programs of the target `portable`, which are in MADE, into the tree of the
# portable archive. The node comes with all its shared libraries and with their dynamic linker.
set -eu
export LC_ALL=C
made=$1
tree=$2
# Drivers are left out: their client libraries need plugins and settings of the system.
rm -rf "${tree:?}/lib"
mkdir -p "$tree/bin" "$tree/lib/meshmq" "$tree/libexec"
strip -o "$tree/bin/meshmq" "$made/launcher"
strip -o "$tree/bin/meshmq_ctl" "$made/meshmq_ctl"
strip -o "$tree/bin/meshmq_bench" "$made/meshmq_bench"
strip -o "$tree/lib/meshmq/meshmq" "$made/meshmq"
# Run directly, it would mix the system's dynamic linker with the archive's C library.
chmod a-x "$tree/lib/meshmq/meshmq"
for library in $(ldd "$made/meshmq" | sed -n 's|.* => \(/[^ ]*\) .*|\1|p'); do
    install -m 644 "$library" "$tree/lib/meshmq/"
done
install "$(readelf -l "$made/meshmq" | sed -n 's|.*interpreter: \(.*\)]|\1|p')" "$tree/libexec/meshmq"
