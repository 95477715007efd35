#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Fuzzes each target for a while, one after the other, those whose package and
# name match a regular expression. What fails is kept by go test in
# testdata/fuzz of its package, and is a seed from then on.
#
#   hack/fuzz.sh 30s [minecraft/protocol|FuzzReadFrame]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
time=$1 wanted=${2:-.}
log=$(mktemp)
trap 'rm -f "$log"' EXIT

# fuzz PACKAGE TARGET TAGS
fuzz() {
	PATH=$PWD/bin:$PATH go test -tags "$3" -run '^$' -fuzz "^$2\$" -fuzztime "$time" -fuzzminimizetime 2s -parallel "${PARALLEL:-$(nproc)}" "$1" | tee "$log"
}

# Go can report the end of -fuzztime as a failure, because of a race in CoordinateFuzzing
# (golang/go go1.26.8, src/internal/fuzz/fuzz.go).
only_ran_out_of_time() {
	grep -qx '    context deadline exceeded' "$log" && ! grep -q 'Failing input written' "$log" &&
		echo 'This is not a failure: the target ran for its whole time, and no input failed.'
}

count=0 failed=()
while IFS=: read -r file line; do
	target=${line#func }
	target=${target%%(*}
	package=./$(dirname "$file")
	[[ "$package $target" =~ $wanted ]] || continue
	count=$((count + 1))
	printf '\n== %s %s\n' "$package" "$target"
	tags=$(sed -n 's|^//go:build restic$|restic|p' "$file")
	[[ -z $tags ]] || hack/programs.sh restic
	fuzz "$package" "$target" "$tags" || only_ran_out_of_time || failed+=("$package $target")
done < <(grep -rHo '^func Fuzz[A-Za-z0-9]*(' --include='*_test.go' internal | sort -u)

printf '\n%d targets, %d failed\n' $count ${#failed[@]}
if ((count == 0)); then
	echo "fuzz: no target matches $wanted" >&2
	exit 1
fi
((${#failed[@]} == 0)) || { printf 'failed: %s\n' "${failed[@]}" >&2; exit 1; }
