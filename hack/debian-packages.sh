#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Makes sure that the named Debian packages are installed; installs the missing
# ones where it may, and otherwise says what to do.
#
#   hack/debian-packages.sh runc nftables=nft ...
#   hack/debian-packages.sh --unpack FOLDER etcd-server
#
# On other distributions it checks for the program of that name, or the one after "=".
# --unpack extracts one package into a folder, which needs no root and starts no service.
set -euo pipefail

export DEBIAN_FRONTEND=noninteractive
# Another apt-get (unattended upgrades) may hold the lock for a while.
apt=(apt-get -qq -y -o DPkg::Lock::Timeout=300 --no-install-recommends)

# with_lists runs apt-get, and again with new lists: those of a fresh machine are empty or old.
with_lists() {
	local log lock
	# Parts of `make test-ci` run side by side, and apt-get update does not wait for a lock.
	exec {lock}<"$script"
	flock "$lock"
	"${apt[@]}" "$@" >/dev/null 2>&1 </dev/null && return
	if ((EUID)); then
		echo "apt-get $* failed; run: sudo apt-get update" >&2
		exit 1
	fi
	log=$({ "${apt[@]}" update && "${apt[@]}" "$@"; } 2>&1 </dev/null) && return
	echo "$log" >&2
	exit 1
}
script=$(realpath "${BASH_SOURCE[0]}")

if [[ ${1:-} = --unpack ]]; then
	mkdir -p "$2"
	cd "$2"
	with_lists download "$3"
	dpkg -x "$3"_*.deb .
	exec rm "$3"_*.deb
fi

missing=()
if ! command -v dpkg-query >/dev/null; then
	for package in "$@"; do
		PATH=$PATH:/usr/sbin:/sbin command -v "${package#*=}" >/dev/null || missing+=("${package%=*}")
	done
	((${#missing[@]})) || exit 0
	echo "missing: ${missing[*]} (Debian's names; install them with your system's package manager)" >&2
	exit 1
fi

for package in "${@%=*}"; do
	state=$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null || true)
	[[ $state = installed ]] || missing+=("$package")
done
((${#missing[@]})) || exit 0

# Another package may stand in for one: the Node.js that is not Debian's has npm
# in it, and conflicts with Debian's.
provided=$(dpkg-query -W -f '${db:Status-Status} ${Provides}\n' | sed -n 's/^installed //p' | tr ',' '\n' | awk '{print $1}')
mapfile -t missing < <(printf '%s\n' "${missing[@]}" | grep -vxF "$provided" || true)
((${#missing[@]})) || exit 0

if ((EUID)); then
	echo "missing: ${missing[*]}; run: sudo apt-get install -y ${missing[*]}" >&2
	exit 1
fi
echo "installing ${missing[*]}"
with_lists install "${missing[@]}"
