#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the image spawnery.test/restic from this machine's restic and the libraries that it is
# linked with. It stands in for restic/restic on test clusters.
#
#   hack/image-restic.sh OUT.tar
set -euo pipefail

out=$1 tag=spawnery.test/restic:dev
bin=${BIN:-$(dirname "${BASH_SOURCE[0]}")/../bin}
restic=$(readlink -f "$(command -v restic)")

files=("$restic=/usr/bin/restic")
# ldd prints `NAME => FILE (ADDRESS)`, and for the loader just `FILE (ADDRESS)`. It fails for a static program.
mapfile -t libraries < <(ldd "$restic" 2>/dev/null | grep -o '/[^ ]*')
# conda-forge's restic 0.18.1 needs the loader but no library, and ldd then lists nothing.
if ((${#libraries[@]} == 0)); then mapfile -t libraries < <(ldd "$BASH" | awk '$1 ~ /^\// {print $1}'); fi
for file in "${libraries[@]}"; do
	files+=("$file=$file")
done

mkdir -p "$(dirname "$out")"
digest=$("$bin/mkimage" -o "$out" -t "$tag" -entrypoint /usr/bin/restic "${files[@]}")
echo "$tag $digest"
