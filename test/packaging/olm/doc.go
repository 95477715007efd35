// SPDX-License-Identifier: Apache-2.0

// Package olm tests how the Operator Lifecycle Manager (OLM) installs, upgrades and removes the
// operator, on an API server without nodes. Run it as root with `make test-olm`.
//
// These parts are real:
//   - etcd, the API server, and Kubernetes' controllers for Deployments, ReplicaSets, Jobs,
//     ServiceAccounts, namespaces and garbage collection;
//   - OLM's two operators, and `opm serve` with a catalog rendered from the shipped template;
//   - `opm alpha bundle extract`, which unpacks a bundle with the ServiceAccount of its Job;
//   - the released and the current manager, with the command, environment and ServiceAccount of
//     the Deployment that OLM creates.
//
// These parts are simulated:
//   - A fake kubelet schedules and runs the pods of the operator's namespace. A container is a
//     process with its own root directory and network namespace, and the user of its image.
//   - An image is a set of local files, so nothing is pulled. A directory copy replaces the two
//     init containers that copy a bundle out of its image.
//   - OLM's operators are processes with an administrator's kubeconfig. The CatalogSource has an
//     address instead of a pod.
//   - A race in OLM is forced in every run: an InstallPlan recreates the roles of a deleted version.
//
// The pods of game servers and proxies stay Pending. test/packaging/e2eolm covers what an upgrade
// does to players.
package olm
