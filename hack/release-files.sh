#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds everything that is published for a stored release. It pushes nothing.
# IMAGE_TAG_BASE is where the images will be, and the files name them there.
# REPOSITORY_URL is the GitHub repository that gets the release.
#
#   hack/release-files.sh [VERSION]    default: the last one that is stored
#
# Leaves in bin/release-files:
#
#   operator.tar                  the image for all platforms, with the recorded digest
#   bundle/, bundle.Dockerfile    the stored bundle
#   catalog/, catalog.Dockerfile  the catalog of all stored bundles
#   scorecard.tar                 the image of the custom scorecard tests
#   notes.md                      the version's section of the changelog
#   assets/                       install.yaml, the chart, the kubectl plugin with its krew manifest, the SBOMs and checksums.txt
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")
version=${1:-$(go run ./hack/release last)}
released=$bin/released/$version
out=$bin/release-files
root=$PWD
# Neither a temporary path nor a setting of this machine may show in the files.
export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false' GOWORK=off GOAMD64=v1 GOARM64=v8.0 GOEXPERIMENT='' GOFIPS140=off LC_ALL=C

if [[ ! $IMAGE_TAG_BASE =~ ^[A-Za-z0-9.-]+(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)+$ ]]; then
	echo "IMAGE_TAG_BASE must be an image name without a tag, such as registry.example.com/spawnery-operator, not '$IMAGE_TAG_BASE'." >&2
	exit 1
fi

field() { "$root/hack/release-field.sh" "$version" "$1"; }

# Another version of Go builds another digest. With this variable, go downloads the recorded one.
if [[ -f bundles/$version.json ]]; then GOTOOLCHAIN=$(field go) && export GOTOOLCHAIN; fi
rm -rf "$out"
IMAGE_PLATFORMS=all hack/released.sh "$version"
digest=$(field digest) recorded=$(field name)
if [[ $(<"$released/digest") != "$digest" ]]; then
	echo "The image of $version does not have the digest that its bundle names, although $(field go) built it." >&2
	exit 1
fi

mkdir -p "$out/assets"
cp -r "$released"/{operator.tar,bundle,bundle.Dockerfile} catalog catalog.Dockerfile "$out/"
sed -i -E "s#${recorded%:*}(@sha256:|-bundle:)#$IMAGE_TAG_BASE\1#g" "$out"/bundle/manifests/*.yaml "$out"/catalog/*/*.yaml
go run ./hack/release sbom "$out/operator.tar" "$out/assets"

# The other files come from the released commit too, because main may have newer changes.
source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT
git archive "$(field commit)" | tar --extract --directory="$source"
cd "$source"
awk -v version="$version" '/^## / {inside = ($2 == version); next} inside' CHANGELOG.md >"$out/notes.md"
make --no-print-directory installer chart BIN=bin DIST="$out/assets" IMG="$IMAGE_TAG_BASE:v$version@$digest"
# An older Helm, or an older commit, leaves the time of the build in the chart.
chart=$out/assets/spawnery-operator-$version.tgz
mkdir unpacked-chart
tar -xzf "$chart" --directory=unpacked-chart
"$root/hack/archive.sh" unpacked-chart "$chart"

sed -i "s#${recorded%:*}-scorecard:#$IMAGE_TAG_BASE-scorecard:#" "$out/bundle/tests/scorecard/config.yaml"
BIN=bin hack/binaries.sh mkimage
BIN=bin hack/scorecard-image.sh "$IMAGE_TAG_BASE-scorecard:v$version" "$out/catalog"
cp bin/scorecard/image.tar "$out/scorecard.tar"

for platform in $PLUGIN_PLATFORMS; do
	folder=plugin/$platform
	"$root/hack/plugin-build.sh" "$source" "$platform" "$source/$folder"
	"$root/hack/archive.sh" "$folder" "$out/assets/kubectl-spawnery_${version}_${platform/\//_}.tar.gz"
done
go -C "$root" run ./hack/release krew "$version" "$REPOSITORY_URL" "$out/assets"

cd "$out/assets"
checksums=$(sha256sum -- *)
tee checksums.txt <<<"$checksums"
