#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs the end-to-end tests on a cluster of their own, beside the one of
# `make cluster`, and leaves go test's report in bin/reports.
#
#   RUN=name     only the specs with a label: proxy (or network), persistent, sizing, agent, content
#   RUN=slow     only the slow specs, which are skipped without RUN and with any other label
#   RUN=regexp   only the specs whose texts match, including slow ones
#   SAVE=100s    how long the save takes that must not be cut short; 50s if unset
#   KEEP=1       leave the cluster up; the next run goes on with it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
folder=$bin/e2e

# Reject a RUN that selects no spec before the cluster starts.
if [[ -n ${RUN:-} ]] && ! preview=$(go test -vet=off ./test/e2e -selection "$RUN" -ginkgo.dry-run 2>&1); then
	echo "$preview" >&2
	exit 1
fi

hack/debian-packages.sh default-jdk-headless
cluster() { "$bin/testcluster" -bin "$bin" -folder "$folder" "$@"; }
if [[ -z ${KEEP:-} ]]; then
	cluster down
	trap 'cluster down' EXIT
	# make passes a signal on that its whole group has had: the second one must not
	# keep the cluster from going down.
	trap 'trap "" TERM; exit 143' TERM
fi
cluster -nodes 2 up
cluster load "$bin"/image/*.tar

mkdir -p "$bin/reports"
report=$bin/reports/e2e.json
hack/binaries.sh gotestsum >/dev/null
# go test reports the specs only at the end, so Ginkgo's own output shows the progress.
"$bin/gotestsum" --format standard-verbose --hide-summary=skipped,output --jsonfile "$report" --raw-command -- \
	go test -json -vet=off -count=1 -timeout 50m ./test/e2e -selection "${RUN:-}" \
	-ginkgo.timeout 45m -ginkgo.v -ginkgo.no-color -ginkgo.silence-skips \
	${SAVE:+-save "$SAVE"} \
	-kubeconfig "$folder/kubeconfig" -kubectl "$bin/kubectl" -audit-log "$folder/audit.log"
go run ./hack/test-report "$report"
