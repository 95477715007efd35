#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts conda-forge's Prometheus into bin/, unless there is one. Debian's build cannot
# discover Kubernetes pods, so a prometheus in PATH is not used.
set -euo pipefail
exec "$(dirname "${BASH_SOURCE[0]}")/conda.sh" prometheus prometheus 2.34.0 https://prometheus.io/download
