#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs the parts in hack/nightly.txt, and records each pass in hack/nightly-passed.txt. A pass is recorded
# under a digest of the part's files, so it can be committed together with them. The script goes on after
# a failure, and ends with a table of the results.
#
#   hack/nightly.sh --list                prints the names of the parts
#   hack/nightly.sh --changed             prints the parts that are out of date, and why
#   hack/nightly.sh --affected PATH...    prints the parts that depend on each file or folder
#   PART='a b'                            runs only these parts
#   PART=changed                          runs only the parts that are out of date
#   PASSED='a b'                          leaves out the parts that have already passed
set -euo pipefail -o noglob
cd "$(dirname "${BASH_SOURCE[0]}")/.."
record=hack/nightly-passed.txt

refuse() {
	echo "$*" >&2
	exit 2
}

git() { command git -c core.quotePath=false "$@"; }

# rows PART prints the rows of a part in its input, without the name.
rows() { sed -n "s/^$1  *//p"; }

mapfile -t all < <(awk '/^[a-z]/ && !seen[$1]++ {print $1}' hack/nightly.txt)

# The paths of each part and set, with the last one first.
declare -A paths
while read -r name words; do
	for word in $words; do
		if [[ $word = @* ]]; then word=${paths[$word]:?hack/nightly-paths.txt does not define this set above $name}; fi
		paths[$name]="$word ${paths[$name]:-}"
	done
done < <(grep '^[a-z@]' hack/nightly-paths.txt)
for part in "${all[@]}"; do
	[[ ${paths[$part]:-} ]] || refuse "The part $part has no paths. Add a row to hack/nightly-paths.txt."
done

# first_match PART FILES prints the first line of FILES that the part depends on, and fails if there is none.
first_match() {
	local file path
	while IFS= read -r file; do
		for path in ${paths[$1]}; do
			if [[ $file != ${path#!}* ]]; then continue; fi
			if [[ $path = !* ]]; then break; fi
			echo "$file"
			return
		done
	done <<<"$2"
	return 1
}

# The lines that make next-version derives from VERSION: in the kubectl plugin, the pom.xml files and the bundle's base.
version_lines='^const source = "[0-9.]+"$|^  <version>|^ +<spawnery\.version>|^ +olm\.skipRange: |^  replaces: '

# snapshot prints the mode, the content's hash and the path of each file of the working tree, except for the record.
# The hash leaves out version_lines. It writes nothing to .git, because make nightly runs as root.
snapshot() (
	scratch=$(mktemp -d)
	trap 'rm -rf "$scratch"' EXIT
	git ls-files -z --cached --others --exclude-standard -- ":!$record" >"$scratch/files"
	export GIT_INDEX_FILE=$scratch/index
	git update-index --info-only --add --remove -z --stdin <"$scratch/files"
	git grep -IlE "$version_lines" | while IFS= read -r file; do
		mode=$(git ls-files --stage -- "$file")
		git update-index --info-only --cacheinfo "${mode%% *},$(sed -E "/$version_lines/d" "$file" | git hash-object --stdin),$file"
	done || true
	git ls-files --stage
)

# digest PART prints a hash of the part's rows, and of its files in $files.
digest() {
	local path pattern action script=
	for path in ${paths[$1]}; do
		pattern=${path#!} && pattern=${pattern//./[.]}
		if [[ $path = !* ]]; then action=d; else action=b; fi
		script+="\\%\\t${pattern//\*/.*}%$action"$'\n'
	done
	{ rows "$1" <hack/nightly.txt && LC_ALL=C sed "${script}d" <<<"$files"; } | git hash-object --stdin
}

# out_of_date PART prints why a part must run, and fails if it need not.
out_of_date() {
	local recorded
	read -r recorded _ < <(rows "$1" <$record)
	if [[ ${paths[$1]} = '- ' ]]; then
		return 1
	elif [[ -z $recorded ]]; then
		echo 'no pass is recorded'
	else
		[[ $(digest "$1") != "$recorded" ]] && echo 'its files or its rows have changed since its last pass'
	fi
}

# set_record PART [ROW] replaces or removes the record of a part.
set_record() {
	{ sed "/^$1 /d" $record && printf '%s' "${2:+$2$'\n'}"; } | LC_ALL=C sort -o $record
}

# last_line prints the last count of tests in the log, or else its last line. A cluster stops after the count.
last_line() {
	awk 'NF {last = $0} /^[0-9]+ passed, [0-9]+ failed/ {count = $0} END {print count ? count : last}' "$log"
}

# run PART runs a part, updates its record, and sets the result.
run() {
	local began=$SECONDS tested status=0
	tested=$(digest "$1")
	rows "$1" <hack/nightly.txt | xargs -t -L 1 make --no-print-directory --keep-going 2>&1 | tee "$log" || status=$?
	files=$(snapshot)
	if [[ $(digest "$1") != "$tested" ]]; then tested=; fi
	if ((status)); then
		result=FAILED failed=1
		# A release must not rely on an earlier pass of a part that now fails.
		if [[ $tested ]] && ! out_of_date "$1" >/dev/null; then set_record "$1"; fi
	elif [[ $tested ]]; then
		result=ok passed+=("$1")
		set_record "$1" "$(printf '%-18s %s %5d  %s' "$1" "$tested" $((SECONDS - began)) "$(last_line)")"
	else
		result='ok, but not recorded: its files changed during the run' passed+=("$1")
	fi
	result=$(printf '%5d s  %s' $((SECONDS - began)) "$result")
}

case ${1:-} in
'') ;;
--list) printf '%s\n' "${all[@]}" ;;
--changed)
	files=$(snapshot)
	for part in "${all[@]}"; do
		if reason=$(out_of_date "$part"); then printf '%-18s %s\n' "$part" "$reason"; fi
	done
	;;
--affected)
	(($# > 1)) || refuse 'Name a file or folder, such as: hack/nightly.sh --affected internal/cli'
	for target in "${@:2}"; do
		files=$(git ls-files -- "$target")
		printf '%s:' "$target"
		for part in "${all[@]}"; do
			if first_match "$part" "${files:-${target#./}}" >/dev/null; then printf ' %s' "$part"; fi
		done
		echo
	done
	;;
*) refuse "There is no option $1. Choose from: --list, --changed, --affected PATH" ;;
esac
if [[ ${1:-} ]]; then exit; fi

selection=${PART:-}
IFS=', ' read -ra wanted <<<"${selection:-${all[*]}}"
IFS=', ' read -ra passed <<<"${PASSED:-}"
if [[ $selection = changed ]]; then wanted=("${all[@]}"); fi
for part in "${wanted[@]}" "${passed[@]}"; do
	[[ " ${all[*]} " = *" $part "* ]] || refuse "There is no part named $part. Choose from: ${all[*]}"
done

# A part must always run the same tests, so it skips none for a missing program, and gets no
# variable from the command line of make.
export CI=true
for assignment in ${MAKEFLAGS:-}; do
	if [[ $assignment =~ ^([A-Z_]+)= && ${BASH_REMATCH[1]} != PATH ]]; then unset "${BASH_REMATCH[1]}"; fi
done
unset MAKEFLAGS MAKEOVERRIDES RUN LABELS

log=$(mktemp)
trap 'rm -f "$log"' EXIT
files=$(snapshot) results=() failed=0
for part in "${wanted[@]}"; do
	if [[ " ${passed[*]} " = *" $part "* ]]; then
		result='         not run, because PASSED names it'
	elif [[ $selection = changed ]] && ! out_of_date "$part" >/dev/null; then
		result='         not run, because no change requires it'
	else
		run "$part"
	fi
	results+=("$(printf '%-18s %s' "$part" "$result")")
done

printf '%s\n' '' "${results[@]}"
if ((failed && ${#passed[@]})); then echo "To repeat only the other parts, add PASSED='${passed[*]}'"; fi
exit "$failed"
