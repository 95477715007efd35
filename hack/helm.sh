#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts helm into bin/: the one in PATH, or conda-forge's. Debian 12 has no package.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")
version=4.2.0
# Not below the cache of binaries, whose files are deleted by age.
conda=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery-helm-$version

[[ -x $bin/helm ]] && exit 0
mkdir -p "$bin" "$(dirname "$conda")"
if found=$(command -v helm); then
	ln -sf "$found" "$bin/helm"
	exit 0
fi

exec {lock}>"$conda.lock"
flock "$lock"
if [[ ! -x $conda/bin/helm ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "missing: helm. Put helm or micromamba into PATH: https://helm.sh/docs/intro/install" >&2
		exit 1
	fi
	echo "installing helm $version from conda-forge into $conda" >&2
	micromamba create --quiet --yes --prefix "$conda" --override-channels --channel conda-forge "kubernetes-helm=$version" >&2
fi
ln -sf "$conda/bin/helm" "$bin/helm"
