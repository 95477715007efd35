#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the release that an upgrade in test/packaging/e2eolm starts from, unless it is already built.
#
#   hack/e2e-olm-origin.sh VERSION    into bin/released/VERSION, and its plugin as bin/e2e-olm/kubectl-spawnery-VERSION
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
plugin=$(realpath "${BIN:-bin}")/e2e-olm/kubectl-spawnery-$1

hack/released.sh "$1"
if [[ ! -f $plugin ]]; then
	commit=$(hack/release-field.sh "$1" commit)
	mkdir -p "$plugin.source"
	git archive "$commit" | tar --extract --directory="$plugin.source"
	go build -C "$plugin.source" -ldflags '-s -w' -o "$plugin" ./cmd/kubectl-spawnery
	rm -rf "$plugin.source"
fi
