#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Prints the folder of a JDK, and installs one if it is missing. The Java API needs
# version 17 or newer. Minestom needs 25 or newer, which is the default.
#
#   hack/jdk.sh [17|25]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
name=jdk-${1:-25}

hack/programs.sh "$name"
javac=$(realpath "${BIN:-bin}/$name")
echo "${javac%/bin/javac}"
