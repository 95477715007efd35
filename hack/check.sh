#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# The short check before every commit: formats, builds, vets, lints and
# unit-tests the packages with changes since the main branch.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$PWD/${BIN:-bin}

mapfile -t packages < <(hack/packages.sh changed)
if ((${#packages[@]} == 0)); then
	echo "no Go package changed"
	exit 0
fi
printf 'checking %d packages\n' ${#packages[@]}

"$bin/lint" fmt "${packages[@]}"
go build ./...
"$bin/lint" run --allow-serial-runners "${packages[@]}"
hack/lint-lines.sh "${packages[@]}"
mapfile -t unit < <(go list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "${packages[@]}")
go test -vet=off ./hack/lines ./hack/suites "${unit[@]}"
