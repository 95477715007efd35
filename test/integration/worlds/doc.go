// SPDX-License-Identifier: Apache-2.0

// Package worlds runs random trials against the whole operator, and checks that no Minecraft world
// (the PersistentVolumeClaim of a server) is lost. A trial mixes the actions of users with crashes
// of the manager and failures of the API server.
//
// The API server, the garbage collector, the namespace controller and the manager with its
// generated permissions are real. The scheduler, the kubelet, the volume provisioner, the volume
// resizer, the agents and restic are fakes. The manager's clock runs faster than the cluster's clock.
// Its work queues use real time and are woken by annotations, so a trial cannot find a missing requeue.
//
// The admission policy for claims is not installed, so only the operator protects the worlds.
// A trial fails if:
//   - a claim is deleted, recreated or shrunk, or gets a deletionTimestamp or an owner;
//   - anything but a user changes a claim, except that the operator may grow claims with its label;
//   - the operator creates an imported claim;
//   - two unfinished pods use one claim, unless one is a backup;
//   - a pod starts on a claim during its backup, or before its restore has succeeded;
//   - a backup copies a running world without its agent, or a restore mounts a claim that existed before;
//   - a Backup or a Restore gets a second pod, does not end, or leaves its pod behind;
//   - a world has run since its stoppedAt;
//   - a required ordinal does not run on its own world at the end, after the users have fixed what
//     the operator reports and have requested every world.
//
// To check the trials, add a defect to a scratch copy of the operator. Each of these was found within
// 50 trials: an owner reference on the claim, deleting the claim with its server, shrinking the claim,
// using a claim without the label, and a second Server's pod on the same claim.
package worlds
