#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Compiles packages into Go's build cache, and prints every ten seconds how far it is.
# Name at least two packages, so that go links no program.
#
#   hack/demo-compile.sh 'the operator' -tags grpcnotrace . ./cmd/agent
set -euo pipefail
what=$1
shift

# Go fetches as many modules at once as it has threads. A main package is always stale unless it is installed.
total=$(GOMAXPROCS=16 go list -deps -f '{{if and .Stale (ne .Name "main")}}x{{end}}' "$@" \
	2> >(sed '/^go: downloading/d' >&2) | wc -l)
((total)) || exit 0

echo "compiling $what: $total packages"
count=0 printed=$SECONDS
"$(dirname "${BASH_SOURCE[0]}")/compile.sh" -v "$@" 2>&1 | while IFS= read -r line; do
	if [[ ! $line =~ ^[[:alnum:]_./~-]+$ ]]; then
		printf '%s\n' "$line" >&2
	elif ((++count <= total && SECONDS - printed >= 10)); then
		echo "compiling $what: package $count of $total"
		printed=$SECONDS
	fi
done
echo "compiled $what in $SECONDS s"
