#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts helm into bin/: the one in PATH, or conda-forge's. Debian 12 has no package.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")

if [[ ! -x $bin/helm ]] && found=$(command -v helm); then
	mkdir -p "$bin"
	ln -sf "$found" "$bin/helm"
fi
exec hack/conda.sh helm kubernetes-helm 4.2.0 https://helm.sh/docs/intro/install
