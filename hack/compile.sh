#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# go build, for when there is much to fetch and to compile. The package comes last.
#
#   hack/compile.sh -o bin/manager .
set -euo pipefail

# Go fetches as many modules at once as it has threads.
GOMAXPROCS=16 go list -e -deps "${@: -1}" 2>&1 >/dev/null | sed '/^go: downloading/d' >&2
# Compilers of one thread each that seldom collect garbage make the same files in
# a sixth less time.
processors=${GOMAXPROCS:-$(nproc)}
GOMAXPROCS=1 GOGC=600 GOMEMLIMIT=2GiB exec go build -p "$processors" "$@"
