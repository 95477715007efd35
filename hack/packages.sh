#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Lists the Go packages of a kind of test.
#
#   hack/packages.sh TAG        those with tests that have this build tag
#   hack/packages.sh shortened  those with tests that look at -short
#   hack/packages.sh changed    those with changes since the main branch
#   hack/packages.sh base       instead of packages, the commit from which changes count
#   hack/packages.sh tags       instead of packages, the build tags of all suites, with commas
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# folders PATTERN PATH... lists the folders of the files that match.
folders() { git grep --untracked -lE "$1" -- "${@:2}" ':!*/testdata/*' | xargs -r dirname | sort -u | sed 's|^|./|'; }

# base is HEAD in a clone that lacks the main branch or its history.
base() { git merge-base HEAD origin/main 2>/dev/null || git merge-base HEAD main 2>/dev/null || git rev-parse HEAD; }

# changed lists the directories of changed Go files that still exist.
changed() {
	{
		git diff --name-only "$(base)"
		git ls-files -o --exclude-standard
	} | grep '\.go$' | grep -vE '^tools/|/testdata/' | xargs -r -n1 dirname | sort -u |
		while read -r directory; do
			if compgen -G "$directory/*.go" >/dev/null; then echo "./$directory"; fi
		done
}

case $1 in
base | changed) "$1" ;;
shortened) folders 'testing\.Short\(\)' '*_test.go' ':!hack/tiers' ;;
tags) sed -n '/^  build-tags:/,/^[a-z]/s/^    - //p' .golangci.yml | paste -sd, - ;;
*) folders "^//go:build $1\$" '*_test.go' ;;
esac
