#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs a command, and prints a line whenever its output has been silent for 15 seconds.
#
#   hack/progress.sh 'preparing the cluster' make cluster
set -euo pipefail
activity=$1
shift

# A read that times out may have consumed the start of a line.
start=''
"$@" | while true; do
	if IFS= read -r -t 15 line; then
		printf '%s\n' "$start$line"
		start=''
	elif (($? > 128)); then
		start+=$line
		echo "still $activity, $SECONDS s"
	else
		printf '%s' "$start$line"
		break
	fi
done
