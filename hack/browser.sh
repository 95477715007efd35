#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs what test/browser needs: Chromium, axe, and the Debian packages in the arguments.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Ubuntu has no such package, but its machines may have the program, as GitHub's do.
command -v chromium >/dev/null || set -- chromium "$@"
if (($#)); then hack/debian-packages.sh "$@"; fi
hack/programs.sh node
npm ci --prefix test/browser --no-audit --no-fund --loglevel=error >/dev/null </dev/null
