#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Tests the operator under OLM on a real node, and leaves go test's report in
# bin/reports. It needs root, and the old commits that it upgrades from.
#
#   RUN=label    only one of release, commit, tickets, stored, private, direct, plugin or sdk
#
# The runs v1 and dockerfiles need other programs, so each has its own make target.
# v1plugin is the part of v1 that starts from 0.5.0.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
work=$bin/e2e-olm
export BIN=$bin

# selected LABEL... succeeds if one of these runs is wanted.
selected() { [[ -z ${RUN:-} || " $* " = *" $RUN "* ]]; }

# rebuild COMMIT builds the image and the bundle of a commit, once.
rebuild() {
	if [[ ! -d $work/$1 ]]; then
		hack/rebuild.sh "$1" "$work/$1.part"
		mv "$work/$1.part" "$work/$1"
	fi
}

# old_plugin VERSION builds the kubectl plugin of a release, once.
old_plugin() {
	local plugin=$work/kubectl-spawnery-$1 commit
	if [[ -f $plugin ]]; then return; fi
	commit=$(hack/release-field.sh "$1" commit)
	mkdir -p "$plugin.source"
	git archive "$commit" | tar --extract --directory="$plugin.source"
	go build -C "$plugin.source" -ldflags '-s -w' -o "$plugin" ./cmd/kubectl-spawnery
	rm -rf "$plugin.source"
}

if selected release sdk; then hack/released.sh 0.1.0; fi
if selected release commit; then rebuild 615ca04; fi
if selected tickets; then hack/released.sh 0.2.0; fi
if selected stored; then rebuild 12d35fd; fi
if selected private v1; then hack/released.sh 0.3.0; fi
if selected direct v1; then hack/released.sh 0.4.0; fi
if selected plugin v1 v1plugin; then
	hack/released.sh 0.5.0
	old_plugin 0.5.0
fi
if [[ ${RUN:-} = dockerfiles ]]; then
	go mod download
	hack/image-minestom.sh "$work/minestom.tar"
fi
rm -rf "$work/working-tree"
hack/image.sh "$work/working-tree/operator.tar" spawnery.test/operator:dev >/dev/null
cp -r bundle "$work/working-tree/"
go build -ldflags '-s -w' -o "$work/double" ./test/double
if selected direct plugin v1 v1plugin; then go build -o "$work/" ./cmd/kubectl-spawnery; fi

RUN=${RUN:-'!v1 && !dockerfiles'}

# The suite stops its clusters, unless it is killed.
trap '"$bin/testcluster" -bin "$bin" -folder "$work/cluster" down >/dev/null' EXIT
mkdir -p "$bin/reports"
report=$bin/reports/e2e-olm.json
"$bin/gotestsum" --format standard-verbose --hide-summary=skipped,output --jsonfile "$report" --raw-command -- \
	go test -json -vet=off -count=1 -timeout 50m -tags e2eolm ./test/packaging/e2eolm -bin "$bin" \
	-ginkgo.label-filter "${RUN:-}" -ginkgo.timeout 45m -ginkgo.v -ginkgo.no-color -ginkgo.silence-skips
go run ./hack/test-report "$report"
