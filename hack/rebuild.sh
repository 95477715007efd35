#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds the image of a commit, as that commit builds it, and stages its bundle
# with the image by digest. Neither the working tree nor the path of the folder
# shows in what is made.
#
#   hack/rebuild.sh COMMIT FOLDER [host|all]
#
# The platforms are as for hack/image.sh. A commit that knows no index builds
# the host's image in both cases.
#
# Leaves in FOLDER, which is made:
#
#   operator.tar           the image, an archive that containerd and Docker read
#   digest                 its digest
#   go                     the version of Go that built it
#   manager, agent, proxy  the programs in it, for the host's architecture
#   bundle/                the bundle
#   bundle.Dockerfile      what makes an image of it, with FOLDER as context
set -euo pipefail
commit=$1 folder=$2 platforms=${3:-host}
[[ $folder = /* ]] || folder=$PWD/$folder
cd "$(dirname "${BASH_SOURCE[0]}")/.."

source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT
git archive "$commit" | tar --extract --directory="$source"
mkdir -p "$folder"

(
	cd "$source"
	export BIN=$source/bin
	manifest=$(echo bundle/manifests/*.clusterserviceversion.yaml)
	image=$(sed -n 's/^    containerImage: //p' "$manifest")
	hack/binaries.sh mkimage >/dev/null
	hack/image.sh "$folder/operator.tar" "$image" "$platforms" >"$folder/digest"
	go env GOVERSION >"$folder/go"
	sed -i "s|$image|${image%:*}@$(<"$folder/digest")|" "$manifest"
	rm -rf "$folder/bundle"
	cp -r bundle bundle.Dockerfile "$folder/"
)
go run ./hack/release unpack "$folder/operator.tar" "$(go env GOHOSTARCH)" "$folder"
