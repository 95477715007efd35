#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs a stock Debian 12 with systemd and its kernel into the user's cache,
# unless it is there already, and prints the path of that folder.
set -euo pipefail

suite=bookworm
# debootstrap installs systemd by itself. The first line adds what Debian's
# installer adds, and the second line what the demo installs.
packages=linux-image-amd64,apparmor,dbus,libpam-systemd
packages+=,make,iptables,nftables,conntrack,runc

cache=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery-vm
root=$cache/$suite-$(sha256sum <<<"$packages" | cut -c1-16)

# debian_mirror prints the mirror from which apt installs Debian's packages.
debian_mirror() {
	# shellcheck disable=SC2016 # apt expands the field.
	apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Created-By: Packages' | sed -n 1p
}

mkdir -p "$cache"
exec 9>"$cache/lock"
flock 9
if [[ ! -d $root ]]; then
	mirror=${DEBIAN_MIRROR:-$(debian_mirror)}
	if [[ -z $mirror ]]; then
		echo "apt knows no Debian mirror; run apt-get update, or set DEBIAN_MIRROR to the URL of one" >&2
		exit 1
	fi
	echo "Installing Debian 12 into $root. It takes a few minutes." >&2
	rm -rf --one-file-system "$root.part"
	# The mounts of debootstrap disappear with its mount namespace, even if it is killed.
	if ! unshare --mount debootstrap --arch=amd64 --include="$packages" $suite "$root.part" "$mirror" >"$root.log" 2>&1; then
		tail "$root.log" >&2
		echo "debootstrap failed; see $root.log" >&2
		exit 1
	fi
	rm -f "$root.part"/var/cache/apt/archives/*.deb
	mv "$root.part" "$root"
fi
echo "$root"
