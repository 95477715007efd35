// SPDX-License-Identifier: Apache-2.0

// Package worlds runs random trials against the whole operator, and checks that no Minecraft world
// (the PersistentVolumeClaim of a server) is lost, mixed up or falsely called safe.
//
// # Fault trials
//
// A fault trial mixes the actions of users with crashes of the manager and failures of the API server.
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
//
// # Owner trials
//
// An owner trial has no injected faults. Each claim is a directory, and each world has its own content.
// The kubectl plugin and the backup runner are real. restic is the program in resticmodel, unless
// -real-restic is set. No proxy runs, so annotations wake the worlds. The clock runs at the real speed,
// and skips to the backup schedule. ownersSteps lists the steps, and -steps takes some by name.
//
// The rules above apply, except that the owner may delete claims. A trial also fails if:
//   - a status or a command calls a world backed up or restorable, and the manual's restore does not
//     give its content;
//   - BackedUp is True, and that restore does not give the world as it was at its last backup, whatever
//     the owner has set in backup.exclude and level-name;
//   - snapshots vanish, and the next scheduled time does not replace them;
//   - a world gets a claim with other content, or a game runs for the players of another title;
//   - a suggested command deletes the claim of a wanted world, and the text has no warning;
//   - a world cannot start, and no condition names it.
//
// # Careless owners
//
// A careless owner sets no optional field, except for a repository with every second seed, and reads no warning.
// carelessSteps lists what they do, and -steps takes some by name. The prepare container, the file server
// and the agent's part of the image's set-up are real too, and so is the eviction API. The installer is an imitation,
// and its download services publish a new build of everything before each step. The game is a model that
// converts older worlds, drops the blocks of missing mods, and tears its world if it is killed while it
// writes. Its agent is a fake with the real gauge of the disk, so the agent's own tests cover the stop hook.
//
// The rules of a fault trial apply. After each step, a trial also fails unless:
//   - the world runs with the last change of its players, in the version that the owner has chosen;
//   - a build changes if, and only if, the owner has asked for an update;
//   - a documented command gives the world from before the last irreversible step.
//
// The owner also turns on the allowlist, and bans and pardons players. After each new Network and each recovery,
// the first rules that a proxy gets must refuse the banned player and a stranger, and admit the others.
//
// # Crash trials
//
// In a crash trial, games stop, crash, freeze and fail to download, among bad builds, undos, other edits,
// sleep and restarts of the manager. The kubelet restarts each game that exits. The clock is fast, and the
// retention outlasts the trial. No proxy runs, so a registered Server whose game answers stands for a join.
//
// The rules of a fault trial apply. A trial also fails unless each world returns to service once its game
// and its spec are healthy, or the group reports Degraded after six failed starts. The user may take one
// step: to end a hung first start with the command that the status names.
package worlds
