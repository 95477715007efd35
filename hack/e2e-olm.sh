#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Tests the operator under OLM on a real node, and leaves go test's report in
# bin/reports. It needs root, and the commit of the release that it upgrades from.
#
#   RUN=filter    the specs that match this label filter of Ginkgo; see docs/development/olm-tests.md
#
# The labels v0, v1 and dockerfiles need different programs, so each has its own make target.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
work=$bin/e2e-olm
export BIN=$bin

mkdir -p "$work"
if [[ ${RUN:-} = dockerfiles ]]; then
	go mod download
	hack/image-minestom.sh "$work/minestom.tar"
fi
rm -rf "$work/working-tree"
hack/image.sh "$work/working-tree/operator.tar" spawnery.test/operator:dev >/dev/null
cp -r bundle "$work/working-tree/"
go build -ldflags '-s -w' -o "$work/double" ./test/double
go build -ldflags '-s -w' -o "$work/" ./cmd/kubectl-spawnery

# The suite stops its clusters, unless it is killed.
trap '"$bin/testcluster" -bin "$bin/kube" -folder "$work/cluster" down >/dev/null' EXIT
mkdir -p "$bin/reports"
report=$bin/reports/e2e-olm.json
"$bin/gotestsum" --format standard-verbose --hide-summary=skipped,output --jsonfile "$report" --raw-command -- \
	go test -json -vet=off -count=1 -timeout 65m -tags e2eolm ./test/packaging/e2eolm -bin "$bin" \
	-ginkgo.label-filter "${RUN:-v0}" -ginkgo.fail-on-empty -ginkgo.timeout 60m -ginkgo.v -ginkgo.no-color -ginkgo.silence-skips
go run ./hack/test-report "$report"
