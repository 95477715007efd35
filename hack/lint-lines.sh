#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Checks the length of the lines that have changed since the main branch. This is a separate run of the
# linter, because --new-from-rev would also hide what the other linters find in old lines.
#
#   hack/lint-lines.sh PACKAGE...
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
base=$(hack/packages.sh base)
exec "${BIN:-bin}/lint" run --allow-serial-runners --enable-only lll --new-from-rev "$base" "$@"
