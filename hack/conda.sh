#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Puts a program from a package of conda-forge into bin/, unless there is one. The URL tells
# a user without micromamba where to get the program.
#
#   hack/conda.sh PROGRAM PACKAGE VERSION URL
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
program=$1 package=$2 version=$3 url=$4
bin=$(realpath -m "${BIN:-bin}")
# Not below the cache of binaries, whose files are deleted by age.
conda=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery-$program-$version

[[ -x $bin/$program ]] && exit 0
mkdir -p "$bin" "$(dirname "$conda")"

exec {lock}>"$conda.lock"
flock "$lock"
if [[ ! -x $conda/bin/$program ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "missing: $program. Put micromamba into PATH, or copy $program from $url to $bin" >&2
		exit 1
	fi
	echo "installing $package $version from conda-forge into $conda" >&2
	micromamba create --quiet --yes --prefix "$conda" --override-channels --channel conda-forge "$package=$version" >&2
fi
ln -sf "$conda/bin/$program" "$bin/$program"
