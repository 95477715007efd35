#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs what test/browser needs: Chromium, axe, and the Debian packages in the arguments.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

hack/debian-packages.sh chromium "$@"
hack/programs.sh node
npm ci --prefix test/browser --no-audit --no-fund --loglevel=error >/dev/null </dev/null
