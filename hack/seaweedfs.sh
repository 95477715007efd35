#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts conda-forge's SeaweedFS into bin/ as weed, unless there is one. It is the S3 server of the
# backup tests.
set -euo pipefail
exec "$(dirname "${BASH_SOURCE[0]}")/conda.sh" weed seaweedfs 4.18 https://github.com/seaweedfs/seaweedfs
