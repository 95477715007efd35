#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs Debian's Docker engine for tests, until it gets a signal. It needs root.
#
#   hack/docker-engine.sh FOLDER
#
# The engine has its own network namespace and its own /run, so its containers need network_mode: none.
# FOLDER holds sockets, so its path must be short. FOLDER/docker is the client, with Compose. It exists
# once the engine has the image itzg/minecraft-server:java21, which holds the double and rm.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")
folder=$(realpath "$1")

for package in docker.io containerd runc; do
	[[ -e $bin/docker/$package.unpacked ]] || hack/debian-packages.sh --unpack "$bin/docker" "$package"
	touch "$bin/docker/$package.unpacked"
done
hack/programs.sh -into "$bin/docker" -from conda-forge docker-compose
mkdir -p "$folder"/{config/cli-plugins,image/bin,image/data}
ln -sf "$bin/docker/docker-compose" "$folder/config/cli-plugins/"
cd "$folder"
cat >client <<CLIENT
#!/bin/sh
DOCKER_HOST='unix://$folder/sock' DOCKER_CONFIG='$folder/config' exec '$bin/docker/usr/bin/docker' "\$@"
CLIENT
chmod +x client

# Docker 20.10 cannot load an OCI archive, so the image is made from the double's only layer, its largest file.
layer=$(tar -tvf "$bin/image/double-paper.tar" | sort -k3,3n | awk 'END {print $6}')
tar -xOf "$bin/image/double-paper.tar" "$layer" >layer.tar
tar -xf layer.tar -C image
cp -L "$bin/busybox" image/bin/rm
chown 1000:1000 image/data

# Without this setting, the engine writes a key to /etc/docker.
echo "{\"deprecated-key-path\": \"$folder/key.json\"}" >daemon.json
PATH=$bin/docker/usr/bin:$bin/docker/usr/sbin:$PATH unshare --net --mount sh -c 'mount -t tmpfs none /run && mount -t tmpfs none /opt && exec "$@"' - \
	dockerd --config-file daemon.json --host "unix://$folder/sock" --data-root "$folder/data" --exec-root "$folder/x" --pidfile "$folder/pid" \
	--iptables=false --bridge=none --cgroup-parent spawnery-engine >log 2>&1 &
engine=$!
trap 'kill $engine; wait $engine' EXIT
until ./client info >/dev/null 2>&1; do
	kill -0 $engine || { cat log >&2 && exit 1; }
	sleep 0.5
done
tar -c -C image . | ./client import -c 'ENTRYPOINT ["/double", "-paper"]' -c 'USER 1000:1000' -c 'WORKDIR /data' - itzg/minecraft-server:java21
mv client docker
wait $engine
