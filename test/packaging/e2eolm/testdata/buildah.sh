#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs buildah with its images in the folder STORAGE. A build has no network, so it gets
# this machine's Go, modules and build cache. The flags are those of containers/buildah v1.28.2.
set -euo pipefail

buildah=(buildah --root "$STORAGE/root" --runroot "$STORAGE/run" --storage-driver vfs)
if [[ $1 != build ]]; then exec "${buildah[@]}" "$@"; fi
shift
# The training of the Minestom example needs loopback.
exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "${buildah[@]}" build --pull=never --isolation chroot \
	--volume "$GOROOT:/usr/local/go:ro" --volume "$GOMODCACHE:/go/pkg/mod" --volume "$GOCACHE:/go/cache" "$@"
