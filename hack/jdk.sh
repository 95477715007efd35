#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Prints the folder of a JDK 25 or newer, which Minestom needs. If the machine
# has none, it installs the distribution's or conda-forge's.
set -euo pipefail
hack=$(dirname "${BASH_SOURCE[0]}")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery
# Not below the cache of binaries, whose files are deleted by age.
conda=$cache-jdk
wanted=25

find_jdk() {
	local home version
	for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "$conda/lib/jvm"; do
		[[ -x $home/bin/javac && -f $home/release ]] || continue
		version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
		if ((${version:-0} >= wanted)); then
			echo "$home"
			return
		fi
	done
	return 1
}

mkdir -p "$cache"
exec {lock}>"$cache/jdk.lock"
flock "$lock"
find_jdk && exit 0

# Debian 12 has no such package.
if ! "$hack/debian-packages.sh" "openjdk-$wanted-jdk-headless" >&2 && command -v micromamba >/dev/null; then
	echo "installing openjdk $wanted from conda-forge into $conda" >&2
	micromamba create --quiet --yes --prefix "$conda" --override-channels --channel conda-forge "openjdk=$wanted" >&2
fi
find_jdk && exit 0
echo "missing: JDK $wanted. Install one, such as Temurin, and set JAVA_HOME, or put micromamba into PATH." >&2
exit 1
