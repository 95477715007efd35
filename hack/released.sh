#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Builds a released version again, from the commit that its record names.
#
#   hack/released.sh [VERSION]    default: the last one that is stored
#
# It builds the image for the host's platform only, unless IMAGE_PLATFORMS is
# `all`. If the release is an index, the bundle names the index in both cases.
#
# Leaves in bin/released/VERSION:
#
#   manager, agent, proxy  the programs, out of the image
#   operator.tar           the image, an archive that containerd and Docker read
#   digest                 its digest: the one recorded for the platform or the index,
#                          if Go has the recorded version
#   go                     the version of Go that built it
#   bundle/                the released bundle, unedited; it names the image by its recorded digest
#   bundle.Dockerfile      what makes an image of it, with this folder as context
#   record.json            the record
#
# Exits with 3 when the commit is not in this clone.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=${BIN:-bin}
[[ $bin = /* ]] || bin=$PWD/$bin
export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false'

version=${1:-$(go run ./hack/release last)}
record=bundles/$version.json
if [[ ! -f $record ]]; then
	echo "released: $version is not stored; there are: $(cd bundles && echo *.json)" >&2
	exit 1
fi
field() { hack/release-field.sh "$version" "$1"; }
recorded_checksums() { sed -nE '/^  "bundle": /,$ s/^    "(.*)": "(.*)",?$/\2  \1/p' "$record"; }
commit=$(field commit)
platforms=${IMAGE_PLATFORMS:-host}
if [[ $platforms != host && $platforms != all ]]; then
	echo "released: IMAGE_PLATFORMS must be host or all, not '$platforms'" >&2
	exit 1
fi

mkdir -p "$bin/released"
exec {lock}>"$bin/released/$version.lock"
flock "$lock"
result=$bin/released/$version
inputs=$(sha256sum "$record" hack/rebuild.sh && go env GOVERSION && echo "$platforms")
if [[ $(cat "$result/inputs" 2>/dev/null) != "$inputs" ]]; then
	if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
		echo "released: $version is commit $commit, which is not in this clone; fetch it: git fetch --unshallow" >&2
		exit 3
	fi
	rm -rf "$result" "$result.part"
	hack/rebuild.sh "$commit" "$result.part" "$platforms"
	# Another version of Go makes another digest, and so does one platform of an
	# index; the rest of the bundle follows from the commit.
	sed -i "s|@$(<"$result.part/digest")|@$(field digest)|" "$result.part"/bundle/manifests/*.clusterserviceversion.yaml
	if ! diff <(recorded_checksums) <(cd "$result.part/bundle" && find -- * -type f | LC_ALL=C sort | xargs sha256sum) >&2; then
		echo "released: the bundle of $commit does not have the checksums in $record" >&2
		exit 1
	fi
	cp "$record" "$result.part/record.json"
	echo "$inputs" >"$result.part/inputs"
	mv "$result.part" "$result"
fi
echo "${result#"$PWD/"} is $version: $(<"$result/digest"), by $(<"$result/go")"
if [[ $(<"$result/go") != "$(field go)" ]]; then
	echo "it was released by $(field go): programs and digest differ from the recorded ones"
fi
