#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds a version that an upgrade in test/packaging/e2eolm starts from, unless it is already built.
#
#   hack/e2e-olm-origin.sh VERSION           a stored release, into bin/released/VERSION
#   hack/e2e-olm-origin.sh VERSION plugin    also its kubectl plugin, as bin/e2e-olm/kubectl-spawnery-VERSION
#   hack/e2e-olm-origin.sh COMMIT            a commit, into bin/e2e-olm/COMMIT
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
work=$(realpath "${BIN:-bin}")/e2e-olm

if [[ -f bundles/$1.json ]]; then
	hack/released.sh "$1"
elif [[ ! -d $work/$1 ]]; then
	hack/rebuild.sh "$1" "$work/$1.part"
	mv "$work/$1.part" "$work/$1"
fi

plugin=$work/kubectl-spawnery-$1
if [[ ${2:-} = plugin && ! -f $plugin ]]; then
	commit=$(hack/release-field.sh "$1" commit)
	mkdir -p "$plugin.source"
	git archive "$commit" | tar --extract --directory="$plugin.source"
	go build -C "$plugin.source" -ldflags '-s -w' -o "$plugin" ./cmd/kubectl-spawnery
	rm -rf "$plugin.source"
fi
