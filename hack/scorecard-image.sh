#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the image of the custom scorecard tests without Docker, and prints its
# digest. CATALOG is the folder that the test upgrade-edges compares a bundle with.
#
#   hack/scorecard-image.sh NAME:TAG CATALOG
#
# Leaves image.tar in bin/scorecard, and the image's files in bin/scorecard/root.
set -euo pipefail

tag=$1 catalog=$(realpath "$2")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=${BIN:-bin}
root=$bin/scorecard/root
export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false'

mkdir -p "$root"
go build -ldflags '-s -w' -o "$root/spawnery-scorecard" ./test/scorecard
rm -rf "$root/catalog"
cp -r "$catalog" "$root/catalog"
"$bin/mkimage" -o "$bin/scorecard/image.tar" -t "$tag" -entrypoint /spawnery-scorecard -user 65532:65532 \
	"$root/spawnery-scorecard=/spawnery-scorecard" "$root/catalog=/catalog"
