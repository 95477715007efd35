#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts conda-forge's Prometheus into bin/, unless there is one. Debian's build cannot
# discover Kubernetes pods, so a prometheus in PATH is not used.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")
version=2.34.0
conda=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery-prometheus-$version

[[ -x $bin/prometheus ]] && exit 0
mkdir -p "$bin" "$(dirname "$conda")"

exec {lock}>"$conda.lock"
flock "$lock"
if [[ ! -x $conda/bin/prometheus ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "missing: prometheus. Put micromamba into PATH, or copy prometheus from https://prometheus.io/download to $bin" >&2
		exit 1
	fi
	echo "installing Prometheus $version from conda-forge into $conda" >&2
	micromamba create --quiet --yes --prefix "$conda" --override-channels --channel conda-forge "prometheus=$version" >&2
fi
ln -sf "$conda/bin/prometheus" "$bin/prometheus"
