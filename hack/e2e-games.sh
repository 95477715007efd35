#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Prepares a cluster, and runs test/games on it, or with GAME=downloads one spec of test/e2e.
# docs/development/games.md describes the variables.
#
#   hack/e2e-games.sh [KUBECONFIG]    without one, it starts a test cluster and removes it afterwards
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")
given=${1:-}
export KUBECONFIG=${given:-$bin/e2e-games/kubeconfig}
read -ra load <<<"${LOAD:-}"

fail() {
	echo "e2e-games: $*" >&2
	exit 1
}
build() { make --no-print-directory "$@"; }
kubectl() { "$bin/kube/kubectl" "$@"; }
cluster() { "$bin/testcluster" -bin "$bin/kube" -folder "$bin/e2e-games" "$@"; }

if [[ -n $given || -n ${ACCEPT_EULA:-} ]]; then : "${GAME:=real}"; fi
selection=(-games "${GAME:-local}" -image "${IMAGE:-}" -accept-eula "${ACCEPT_EULA:-}")
if [[ ${GAME:-} = downloads ]]; then
	go test -c -vet=off -tags e2e -o "$bin/e2e-games.test" ./test/e2e
	rows="downloads spawnery.test/itzg/minecraft-server:double${IMAGE:+$'\n'downloads $IMAGE}"
else
	go build -o "$bin/" ./test/games ./cmd/kubectl-spawnery
	rows=$("$bin/games" "${selection[@]}" -list)
fi

if [[ -z $given ]]; then
	if grep -qv ' spawnery\.test/' <<<"$rows"; then
		fail "the test cluster cannot download games; add KUBECONFIG=FILE to make's command line"
	fi
	load=(cluster load)
fi
if ((${#load[@]} == 0)) && grep -E ' (spawnery|private)\.test/' <<<"$rows" >&2; then
	fail "no registry has these images; add LOAD='kind load image-archive', or choose other rows with GAME"
fi

archives=()
if [[ $rows = *' spawnery.test/'* ]]; then
	build test-images restic-image
	archives=("$bin"/image/{operator,minestom,flying-squid,double-paper,itzg-minecraft-server-double,restic}.tar)
elif ((${#load[@]})); then
	build image
	archives=("$bin/image/operator.tar")
fi
paper=private.test/paper:dev
if [[ $rows = *" $paper"* ]]; then
	# The row's client is npm's minecraft-protocol 1.68.0, which ends at 26.1.
	"${CONTAINER_TOOL:-docker}" build --build-arg "ACCEPT_EULA=$ACCEPT_EULA" --build-arg MINECRAFT=26.1.2 -t $paper examples/paper
	"${CONTAINER_TOOL:-docker}" save $paper >"$bin/paper.tar"
	archives+=("$bin/paper.tar")
fi
hack/programs.sh node
hack/peers.sh

if [[ -z $given ]]; then
	build cluster-programs newest-containerd
	cluster down
	trap 'cluster down >/dev/null' EXIT
	trap 'trap "" TERM; exit 143' TERM
	cluster -nodes 1 up
else
	build kubectl
fi
for archive in "${archives[@]}"; do "${load[@]}" "$archive"; done

installed=$(kubectl get crd networks.spawnery.cloud --ignore-not-found -o name)
if [[ -n $installed ]]; then
	echo 'The cluster already has Spawnery, so that installation is tested.'
elif ((${#load[@]})); then
	kubectl apply -k test/demo/operator
	kubectl rollout status -n spawnery-system deployment/spawnery-manager --timeout=5m
else
	fail "the cluster has no Spawnery; install it, or add LOAD='kind load image-archive'"
fi

if [[ ${GAME:-} = downloads ]]; then
	"$bin/e2e-games.test" -ginkgo.v -ginkgo.silence-skips -selection 'Installed software' -installed -game-image "${IMAGE:-}" \
		-kubeconfig "$KUBECONFIG" -kubectl "$bin/kube/kubectl"
	exit
fi
mkdir -p "$bin/reports/games"
"$bin/games" "${selection[@]}" -kubeconfig "$KUBECONFIG" -kubectl "$bin/kube/kubectl" -plugin "$bin/kubectl-spawnery" -reports "$bin/reports/games"
