// SPDX-License-Identifier: Apache-2.0

// Package worlds runs random trials against the whole operator, and checks that no Minecraft world
// (the PersistentVolumeClaim of a server) is lost. A trial mixes the actions of users with crashes
// of the manager and failures of the API server.
//
// The API server, the garbage collector, the namespace controller and the manager with its
// generated permissions are real. The scheduler, the kubelet, the volume provisioner, the volume
// resizer, the agents and restic are fakes. The manager's clock runs faster than the cluster's clock.
package worlds
