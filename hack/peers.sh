#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs the npm packages of test/peers, when their lock file or Node.js has
# changed. Whoever comes meanwhile waits: an installation begins by removing the
# one before.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=${BIN:-bin}
mkdir -p "$bin"

exec {lock}>"$bin/peers.lock"
flock "$lock"
inputs=$(sha256sum <test/peers/package-lock.json && node --version)
if [[ $(cat "$bin/peers.inputs" 2>/dev/null) != "$inputs" || ! -d test/peers/node_modules ]]; then
	echo "installing the packages of test/peers"
	(cd test/peers && npm ci --no-audit --no-fund --loglevel=error </dev/null)
	echo "$inputs" >"$bin/peers.inputs"
fi
