// SPDX-License-Identifier: Apache-2.0

// Package e2eolm tests the operator under the Operator Lifecycle Manager (OLM) on a real node. Run
// it as root with `make e2e-olm`.
//
// One spec, describeUpgrade, upgrades the previous release, once for each way to install it. Each run
// starts a new cluster with OLM's two operators as pods. The node pulls the images of OLM, the
// catalogs, the bundles and the operator from a registry on the cluster's own network. The game
// servers are the test double, and the players are bots. OLM's package server, which only serves
// the console's list of operators, is not installed.
//
// Some runs have their own targets. `make e2e-olm-v1` runs OLM v1 instead, with certificates
// from the test in place of cert-manager. `make e2e-dockerfiles` runs no OLM, and builds its images
// with buildah on local base images. `make e2e-olm RUN=record` runs no OLM either, and records the
// stored data of a new release for test/stored.
//
// Comments about other programs describe operator-framework/operator-lifecycle-manager v0.46.0 and
// operator-framework/operator-sdk v1.42.3.
package e2eolm
