#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Regenerates everything, or the named parts, in a copy of the tree, and fails
# when a file comes out differently. What is not committed yet does not matter:
# the tree is compared with itself, and stays as it is.
#
#   hack/verify.sh [code|java|plugin|manifests|docs|bundle|catalog]...
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$PWD/${BIN:-bin}

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
copy=$scratch/tree
mkdir -p "$copy/bin"
# What was removed is still in git's index.
git ls-files -co --exclude-standard | sort -u |
	while IFS= read -r file; do [[ ! -e $file ]] || echo "$file"; done >"$scratch/files"
tar cf - -T "$scratch/files" | tar xf - -C "$copy"
ln -s "$bin"/* "$copy/bin/"

(($#)) && parts=("$@") || parts=(code java plugin manifests docs bundle catalog)
BIN=bin "$copy/hack/generate.sh" "${parts[@]}"
rm -rf "$copy/bin"

differ=$(
	while IFS= read -r file; do cmp -s "$file" "$copy/$file" || echo "$file"; done <"$scratch/files"
	cd "$copy" && find . -type f -printf '%P\n' | grep -vxFf "$scratch/files" || true
)
if [[ $differ ]]; then
	echo "these files differ from what their sources make; run make generate manifests docs bundle catalog:" >&2
	sed 's/^/  /' <<<"$differ" >&2
	exit 1
fi
echo "generated files are what their sources make"
