#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs the end-to-end tests on clusters of their own, beside the one of
# `make cluster`, and leaves go test's report in bin/reports. Without RUN, and
# with RUN=smoke, two lanes of specs run side by side, each on its own cluster.
#
#   RUN=name     only the specs with a label: proxy (or network), persistent, sleep, sizing, agent, content
#   RUN=smoke    only the short form that CI runs
#   RUN=slow     only the slow specs, which are skipped without RUN and with any other label
#   RUN=regexp   only the specs whose texts match, including slow ones
#   LABELS=expr  only the specs that match a label filter of Ginkgo, including slow ones
#   SAVE=100s    how long the save takes that must not be cut short; 50s if unset
#   RACES=200    how many logins race a stopping world, with SEED, in make e2e-races
#   ROUNDS=10    how many rounds make bench-wake measures
#   E2E_NODES=1  the number of nodes, as in make e2e-single-node; 2 if unset
#   POLICIES=1   enforce NetworkPolicies, as make e2e-policies does
#   DISK=6144    the MiB of each node's own file system, as in make e2e-small-disk
#   KEEP=1       leave the clusters up; the next run goes on with them
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
suite=$bin/e2e.test
report=$bin/reports/e2e.json
declare -A folders=([1]=$bin/e2e [2]=$bin/e2e-2)

go test -c -vet=off -tags e2e -o "$suite" ./test/e2e
# Reject a RUN that selects no spec before the cluster starts.
selection=(${RUN:+-selection "$RUN"} ${LABELS:+-labels "$LABELS"})
if ((${#selection[@]})) && ! preview=$(cd test/e2e && "$suite" "${selection[@]}" -ginkgo.dry-run 2>&1); then
	echo "$preview" >&2
	exit 1
fi

# cluster NUMBER ARGUMENTS... controls the cluster of a lane.
cluster() { "$bin/testcluster" -bin "$bin/kube" -folder "${folders[$1]}" "${@:2}"; }

start_cluster() { cluster "$1" -nodes "${E2E_NODES:-2}" ${POLICIES:+-policies} ${DISK:+-disk "$DISK"} up && cluster "$1" load "$bin"/image/*.tar; }

stop_clusters() {
	local status=0
	cluster 1 down || status=$?
	cluster 2 down && return $status
}

# run_specs NAME NUMBER FLAGS... runs specs on the cluster of a lane, and adds them to the report.
# NAME is their package there, so that a part that passes cannot hide one that has crashed.
run_specs() {
	local name=$1 folder=${folders[$2]} status=0
	# go test reports the specs only at the end, so Ginkgo's own output shows the progress.
	(cd test/e2e && "$bin/gotestsum" --format standard-verbose --hide-summary=skipped,output --jsonfile "$folder/report.json" --raw-command -- \
		go tool test2json -t -p "$name" "$suite" -test.v=test2json -test.paniconexit0 -test.timeout 90m \
		-ginkgo.timeout 85m -ginkgo.v -ginkgo.no-color -ginkgo.silence-skips ${SAVE:+-save "$SAVE"} \
		${RACES:+-races "$RACES"} ${SEED:+-seed "$SEED"} ${ROUNDS:+-rounds "$ROUNDS"} \
		-kubeconfig "$folder/kubeconfig" -kubectl "$bin/kube/kubectl" -audit-logs "$folder/audit.log" "${@:3}") || status=$?
	# The lock keeps the lines of two lanes apart.
	flock "$suite" cat "$folder/report.json" >>"$report"
	return $status
}

run_lane() { run_specs "test/e2e/lane-$1" "$1" -lane "$1" "${selection[@]}" 2>&1 | tee "${folders[$1]}/specs.log"; }

# in_both_lanes FUNCTION calls it with each lane's number at once, and starts its lines with that number.
in_both_lanes() {
	local lane status=0 pids=()
	for lane in 1 2; do
		("$1" $lane 2>&1 | sed -u "s/^/[$lane] /") &
		pids[lane]=$!
	done
	for lane in 1 2; do wait "${pids[lane]}" || status=$?; done
	return $status
}

# summarize_lane NUMBER repeats a lane's failures and duration, which the other lane may have buried.
summarize_lane() {
	local log=${folders[$1]}/specs.log
	echo "Lane $1, from $log:"
	sed -n '/^Summarizing [0-9]* Failure/,/^Ran /{p;d}; /^Ran [0-9]* of /p' "$log"
}

JAVA_HOME=$(hack/jdk.sh)
export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
hack/binaries.sh gotestsum >/dev/null
if [[ -z ${KEEP:-} ]]; then
	stop_clusters
	trap 'wait; stop_clusters' EXIT
	# make passes a signal on that its whole group has had: the second one must not
	# keep the cluster from going down.
	trap 'trap "" TERM; exit 143' TERM
fi
mkdir -p "$bin/reports"
: >"$report"

failed=0
if ((${#selection[@]})) && [[ ${RUN:-} != smoke ]]; then
	start_cluster 1
	run_specs test/e2e 1 "${selection[@]}" || failed=1
else
	in_both_lanes start_cluster
	in_both_lanes run_lane || failed=1
	run_specs test/e2e/audit 1 -lane audit -audit-logs "${folders[1]}/audit.log:${folders[2]}/audit.log" || failed=1
	summarize_lane 1
	summarize_lane 2
fi
go run ./hack/test-report -failed-parts $failed "$report"
