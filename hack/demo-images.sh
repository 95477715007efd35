#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the demo's images that are not compiled with Go. The demo can do without each
# of them, so an image is left out if this machine cannot get its program.
#
#   hack/demo-images.sh FOLDER
set -euo pipefail
folder=$(realpath -m "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mkdir -p "$folder"

if hack/programs.sh busybox jdk-25 mvn; then
	hack/image-minestom.sh "$folder/minestom.tar"
else
	rm -f "$folder/minestom.tar"
	echo "Minestom cannot be built here. The demo's lobbies will run a test double of Paper."
fi

if hack/programs.sh restic; then
	hack/image-restic.sh "$folder/restic.tar"
else
	rm -f "$folder/restic.tar"
	echo "There is no restic here. The demo will not show a backup."
fi
