#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs a command, and prints a line whenever its output has been silent for 15 seconds.
#
#   hack/progress.sh 'preparing the cluster' make cluster
set -euo pipefail
activity=$1
shift

"$@" | while true; do
	if IFS= read -r -t 15 line; then
		printf '%s\n' "$line"
	elif (($? > 128)); then
		printf '%sstill %s, %d s\n' "${line:+$line$'\n'}" "$activity" "$SECONDS"
	else
		printf '%s' "$line"
		break
	fi
done
