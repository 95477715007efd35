#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Links third-party programs into bin/, and installs those that are missing.
# hack/programs has the list of programs and their sources.
#
#   hack/programs.sh [-into FOLDER] [-from SOURCE] PROGRAM...
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false'
exec go run ./hack/programs -into "${BIN:-bin}" "$@"
