#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs the API package's tests and the admission and rbac suites against the API
# server of the oldest Kubernetes that the bundle supports. That server and its
# controllers come from conda-forge. etcd and kubectl are the ones in bin/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath "${BIN:-bin}")

version=$(sed -n 's/^  minKubeVersion: \([0-9]*\.[0-9]*\).*/\1/p' bundle/manifests/*.clusterserviceversion.yaml)
prefix=$bin/kubernetes-${version:?the bundle has no minKubeVersion}

if [[ ! -x $prefix/bin/kube-apiserver ]]; then
	if ! command -v micromamba >/dev/null; then
		echo "missing: micromamba, which installs Kubernetes $version from conda-forge. Put it into PATH." >&2
		exit 1
	fi
	micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "kubernetes-server=$version"
fi
ln -sf "$bin/etcd" "$bin/kubectl" "$prefix/bin/"

"$prefix/bin/kube-apiserver" --version
export KUBEBUILDER_ASSETS=$prefix/bin
go test -vet=off -count=1 ./api/v1alpha1
# The feature VolumeAttributesClass is off by default in 1.33, so the API server drops the field.
go test -vet=off -count=1 ./test/integration/{admission,rbac} -ginkgo.skip VolumeAttributesClass
