#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs make targets one after the other, all of them even when one fails, and
# ends with a table of their times and the number of tests.
#
#   hack/stages.sh verify lint test-unit
#   hack/stages.sh compile --lane test-unit --lane idle:lint --then e2e
#
# Lanes run beside each other; --then waits until all of them have ended.
# What a target of a lane prints is shown when it has ended, and is in bin/stages
# meanwhile. One marked idle: gets the processor time that the others leave.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$PWD/${BIN:-bin}
logs=$bin/stages

alive() { kill -0 -- "$1" 2>/dev/null; }

# run TARGET makes a target, and writes its row of the table.
run() {
	local target=${1#idle:} began=$SECONDS result=ok niceness=0
	if [[ $1 = idle:* ]]; then niceness=19; fi
	printf '\n== %s\n' "$target"
	nice -n $niceness make --no-print-directory "$target" </dev/null || result=FAILED
	printf '%-18s %5d s %5d s  %s\n' "$target" $began $((SECONDS - began)) $result >&"$table"
}

# lane TARGET... makes targets, and shows the output of each in one piece.
lane() {
	local target log
	for target; do
		alive $$ || return
		log=$logs/${target#idle:}
		run "$target" >"$log.running" 2>&1
		mv "$log.running" "$log.log"
		flock "$logs" cat "$log.log"
	done
}

# progress says every minute what runs, with the last line of each.
progress() {
	local log
	while sleep 60 && alive $$; do
		for log in "$logs"/*.running; do
			flock "$logs" printf '%5d s  %-18s %.100s\n' $SECONDS "$(basename "$log" .running)" "$(tail -n 1 "$log")"
		done
	done
}

# beside COMMAND... starts it in a process group of its own, which can be ended
# with all that it started.
beside() {
	set -m
	"$@" &
	set +m
}

# stop ends what runs beside, gives it a minute to take its cluster down, and shows
# how far it came.
stop() {
	local groups group log deadline=$((SECONDS + 60))
	groups=$(jobs -pr)
	for group in $groups; do kill -- "-$group"; done
	wait
	for group in $groups; do
		while pgrep -g "$group" -r R,S,D >/dev/null && ((SECONDS < deadline)); do sleep 0.2; done
	done
	for log in "$logs"/*.running; do cat "$log" && mv "$log" "${log%.running}.log"; done
} 2>/dev/null

# meet waits for the lanes that run.
meet() {
	((${#lanes[@]})) || return 0
	beside progress
	wait "${lanes[@]}"
	stop
	lanes=()
}

shopt -s nullglob
rm -rf "$bin/reports" "$logs"
mkdir -p "$logs"
# Opened once: what outlives a run that was killed writes to no later one's.
exec {table}>>"$logs/table"
trap stop EXIT

parts=0 lanes=()
while (($#)); do
	word=$1
	shift
	case $word in
	--lane)
		targets=()
		while (($#)) && [[ $1 != --* ]]; do
			targets+=("$1")
			shift
		done
		beside lane "${targets[@]}"
		lanes+=($!) parts=$((parts + ${#targets[@]}))
		;;
	--then) meet ;;
	*)
		run "$word"
		parts=$((parts + 1))
		;;
	esac
done
meet

printf '\n%-18s %7s %7s\n' part began time
sort -s -n -k 2,2 "$logs/table"
printf '%-26s %5d s\n\n' all $SECONDS
if [[ -s $bin/reports/skipped.txt ]]; then cat "$bin/reports/skipped.txt" && echo; fi
# A part of a lane that was killed has no row, and has not passed.
failed=$((parts - $(grep -c ' ok$' "$logs/table")))
go build -o "$bin/test-report" ./hack/test-report &&
	"$bin/test-report" -failed-parts "$failed" "$bin"/reports/*.json
