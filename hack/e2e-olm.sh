#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Tests the operator under OLM on a real node, and leaves go test's report in
# bin/reports. It needs root, and the old commits that it upgrades from.
#
#   RUN=label    only one of release, commit, tickets or sdk
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
work=$bin/e2e-olm
export BIN=$bin

if [[ ${RUN:-} != tickets ]]; then
	hack/released.sh 0.1.0
fi
hack/released.sh 0.2.0
if [[ ${RUN:-} != tickets && ! -d $work/615ca04 ]]; then
	hack/rebuild.sh 615ca04 "$work/615ca04.part"
	mv "$work/615ca04.part" "$work/615ca04"
fi
rm -rf "$work/working-tree"
hack/image.sh "$work/working-tree/operator.tar" spawnery.test/operator:dev >/dev/null
cp -r bundle "$work/working-tree/"
go build -ldflags '-s -w' -o "$work/double" ./test/double

# The suite stops its clusters, unless it is killed.
trap '"$bin/testcluster" -bin "$bin" -folder "$work/cluster" down >/dev/null' EXIT
mkdir -p "$bin/reports"
report=$bin/reports/e2e-olm.json
"$bin/gotestsum" --format standard-verbose --hide-summary=skipped,output --jsonfile "$report" --raw-command -- \
	go test -json -vet=off -count=1 -timeout 50m ./test/packaging/e2eolm -bin "$bin" \
	-ginkgo.label-filter "${RUN:-}" -ginkgo.timeout 45m -ginkgo.v -ginkgo.no-color -ginkgo.silence-skips
go run ./hack/test-report "$report"
