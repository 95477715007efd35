#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the kubectl plugin of a source tree for one platform, and puts it into FOLDER with its licenses.
# SOURCE and FOLDER are absolute paths.
#
#   hack/plugin-build.sh SOURCE windows/amd64 FOLDER
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source=$1 platform=$2 folder=$3

go run ./hack/release/licenses "$folder" "$platform" "$source" ./cmd/kubectl-spawnery
GOOS=${platform%/*} GOARCH=${platform#*/} go build -C "$source" -ldflags '-s -w' -o "$folder/" ./cmd/kubectl-spawnery
