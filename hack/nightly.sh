#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs the parts in hack/nightly.txt. It goes on after a failure, and ends with a table of the results.
#
#   hack/nightly.sh --list    prints the names of the parts
#   PART='a b'                runs only these parts
#   PASSED='a b'              leaves out the parts that have already passed
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

mapfile -t all < <(awk '/^[a-z]/ && !seen[$1]++ {print $1}' hack/nightly.txt)
if [[ ${1:-} = --list ]]; then
	printf '%s\n' "${all[@]}"
	exit
fi

IFS=', ' read -ra wanted <<<"${PART:-${all[*]}}"
IFS=', ' read -ra passed <<<"${PASSED:-}"
for part in "${wanted[@]}" "${passed[@]}"; do
	if [[ " ${all[*]} " != *" $part "* ]]; then
		echo "There is no part named $part. Choose from: ${all[*]}" >&2
		exit 2
	fi
done

# A part must always run the same tests, so it skips none for a missing program, and gets no
# variable from the command line of make.
export CI=true
for assignment in ${MAKEFLAGS:-}; do
	if [[ $assignment =~ ^([A-Z_]+)= && ${BASH_REMATCH[1]} != PATH ]]; then unset "${BASH_REMATCH[1]}"; fi
done
unset MAKEFLAGS MAKEOVERRIDES RUN LABELS

results=() failed=0
for part in "${wanted[@]}"; do
	if [[ " ${passed[*]} " = *" $part "* ]]; then
		results+=("$(printf '%-27s %s' "$part" 'not run, because PASSED names it')")
		continue
	fi
	began=$SECONDS result=ok
	if sed -n "s/^$part  *//p" hack/nightly.txt | xargs -t -L 1 make --no-print-directory --keep-going; then
		passed+=("$part")
	else
		result=FAILED failed=1
	fi
	results+=("$(printf '%-18s %5d s  %s' "$part" $((SECONDS - began)) "$result")")
done

printf '%s\n' '' "${results[@]}"
if ((failed && ${#passed[@]})); then echo "To repeat only the other parts, add PASSED='${passed[*]}'"; fi
exit "$failed"
