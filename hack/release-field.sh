#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Prints a string from the record of a stored release, which has one field per line.
# If a name occurs more than once, it prints the first. The first digest is the one that the bundle names.
#
#   hack/release-field.sh VERSION NAME
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
sed -n "s/^ *\"$2\": \"\(.*\)\",$/\1/p; T; q" "bundles/$1.json"
