#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Generates bundle/ and bundle.Dockerfile from config/ and the markers in api/.
#
#   VERSION=0.1.0 RELEASE_IMG=name:v0.1.0 SCORECARD_IMG=other:v0.1.0 CHANNELS=a,b DEFAULT_CHANNEL=a hack/bundle.sh
#
# The same sources make the same files: operator-sdk dates the bundle anew each
# time, and the old date is kept when nothing else changed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$PWD/${BIN:-bin}

scratch=$(mktemp -d)
# In the module, and not in bin, which go.mod hides from operator-sdk too.
mkdir -p .cache
api=$(mktemp -d "$PWD/.cache/api.XXXXXX")
trap 'rm -rf "$scratch" "$api"' EXIT
log=$scratch/log
quietly() { "$@" >"$log" 2>&1 || { cat "$log" >&2; return 1; }; }

# The icon is drawn in its own file; the base holds it in base64.
base=config/manifests/bases/spawnery-operator.clusterserviceversion.yaml
sed -i "s|base64data: .*|base64data: $(base64 -w0 config/manifests/icon.svg)|" $base

# A version replaces the last release below it. Its skipRange covers all releases, even those whose bundle is gone.
released=$(find bundles -maxdepth 1 -name '*.json' -printf '%f\n' 2>/dev/null | sed 's/\.json$//' || true)
older=$(printf '%s\n' "$released" "$VERSION" | sed '/^$/d' | sort -Vu | sed "/^${VERSION//./\\.}$/,\$d")
sed -i '/^    olm\.skipRange:/d; /^  replaces:/d' $base
if [[ $older ]]; then
	sed -i "s|^  annotations:$|&\n    olm.skipRange: '>=$(head -1 <<<"$older") <$VERSION'|" $base
	sed -i "s|^  version: 0\.0\.0$|  replaces: spawnery-operator.v$(tail -1 <<<"$older")\n&|" $base
fi

# operator-sdk fails on a kind without a status, and three kinds have none by design.
# It therefore reads a copy of the types in which they have an empty status. The
# scorecard reports the missing status, and a test allows that finding and no other.
cp api/v1alpha1/*.go "$api/"
rm -f "$api"/*_test.go
sed -i 's|^\tSpec ScaleBoostSpec .*|&\n\tStatus noStatus `json:"status,omitzero"`|; $a type noStatus struct{}' "$api/scaleboost_types.go"
sed -i 's|^\tSpec JoinRuleSpec .*|&\n\tStatus noStatus `json:"status,omitzero"`|' "$api/joinrule_types.go"
sed -i 's|^\tSpec WorldAssignmentSpec .*|&\n\tStatus noStatus `json:"status,omitzero"`|' "$api/worldassignment_types.go"
quietly "$bin/operator-sdk" generate kustomize manifests --quiet --interactive=false --apis-dir "${api#"$PWD/"}"
# Where it finds no type it only warns, and keeps the old descriptors.
if grep 'Skipping definitions parsing' "$log" >&2; then exit 1; fi

cp -r config "$scratch/"
(cd "$scratch/config/manager" && "$bin/kustomize" edit set image "spawnery-operator=$RELEASE_IMG")
sed -i "s|image: spawnery-scorecard$|image: $SCORECARD_IMG|" "$scratch/config/scorecard/patches/custom.config.yaml"

[[ ! -d bundle ]] || cp -r bundle "$scratch/old"
# operator-sdk reads a pipe and no file.
"$bin/kustomize" build "$scratch/config/manifests" |
	quietly "$bin/operator-sdk" generate bundle --quiet --overwrite --version "$VERSION" \
		--channels "$CHANNELS" --default-channel "$DEFAULT_CHANNEL"
if [[ -d $scratch/old ]] && diff -rq -I '^    createdAt: ' "$scratch/old" bundle >/dev/null; then
	rm -rf bundle
	cp -r "$scratch/old" bundle
fi
