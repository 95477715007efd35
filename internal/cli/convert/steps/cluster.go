// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func (w writer) moveInCluster() List {
	var l List
	w.addInputChecks(&l)
	w.addChecks(&l)
	w.addNewObjects(&l)
	l.add("Record the settings that the next steps change, so that you can go back. "+
		"If you lose this list of steps, run convert on the objects of the namespace to print the list again.", each(w.workloads(), w.record)...)
	w.addLeaveGit(&l)
	w.addHideReleases(&l)
	l.add("Make the StatefulSet keep its claims. Without this, stopping the StatefulSet can delete the world.", each(w.Servers, w.keepClaims)...)
	l.add("The world is not on a claim, and may be lost when its pod stops. Ask the players to leave, run save-off and save-all flush "+
		"in the game's console, and archive the world.", each(w.copiedWorlds(), w.packRunningWorld)...)
	l.add("Stop the old server, and prevent it from starting again. The downtime starts here.", each(w.workloads(), w.stop)...)
	l.add("Point the Services at the new pods. The Services' addresses do not change, although kubectl spawnery status shows an internal address.", each(w.Services, func(service *corev1.Service) []string {
		return []string{w.point(service.Name, service.Spec)}
	})...)
	l.add("Reset the Services that an earlier migration attempt changed and that this attempt does not use.", each(w.abandonedServices(), w.restoreService)...)
	l.add("Apply the manifest.", w.anywhere("apply", "-f", manifestFile))
	l.add("Back up the world to this machine. For a large world, a snapshot of the volume is faster.", each(w.Worlds, w.backUp)...)
	w.addStart(&l)
	w.addEnterGit(&l)
	return l
}

// addInputChecks asks the cluster for what a file or the output of Helm cannot show.
func (w writer) addInputChecks(l *List) {
	commands := each(w.workloads(), func(old setup.Workload) []string {
		pattern := setup.ToolPattern
		if old.Installer.Tool != setup.NoTool {
			return nil
		} else if !old.Installer.InRelease {
			pattern += "|" + setup.ReleaseAnnotation
		}
		return []string{mustNotPrint(w.kubectl("get", old.Ref().String(), "-o", "jsonpath={.metadata}"), "-Eo", pattern)}
	})
	// Network plugins such as Cilium have their own kinds of policies.
	policyKinds := "$(" + w.anywhere("api-resources", "--namespaced", "-o", "name") + " | grep networkpolicies | paste -sd, -)"
	// grep needs a pattern, even if the input has none of these objects.
	unseen := []string{"-Fvx", "-e", "none"}
	for _, name := range append(namesOf(w.Refs(setup.Service)), w.PolicyNames...) {
		unseen = append(unseen, "-e", name)
	}
	l.add("Check that the input of convert was complete: it must show which tool manages the old server, and include every Service and network policy. If this check prints anything, run convert on the output of the following command instead: "+
		w.kubectl("get", "--show-managed-fields", "-o", "yaml")+` "deploy,sts,cronjob,svc,ing,pvc,cm,`+policyKinds+`"`,
		append(commands, mustNotPrint(w.kubectl("get", "-l", "!"+naming.LabelManagedBy, "-o", "name")+` "service,`+policyKinds+`"`, unseen...))...)
}

// backUp keeps the archive of an earlier move, after which a newer game may have converted the world.
func (w writer) backUp(world translate.World) []string {
	if world.IsCopied {
		return nil
	}
	pack := w.files(world, "get", "--tar", "/") + " " + world.Group.Name + "-backup-$(date +%s).tar"
	return []string{ifPrints(w.findClaim(world, naming.LabelManagedBy), "echo already handed over", pack)}
}

func (w writer) keepClaims(old *setup.Server) []string {
	if !old.DeletesClaims {
		return nil
	}
	commands := []string{w.kubectl("patch", old.Ref().String(), "--type", "merge", "-p",
		`{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain","whenScaled":"Retain"}}}`)}
	for _, volume := range old.Pod.Volumes {
		if claim := volume.PersistentVolumeClaim; claim != nil {
			commands = append(commands, w.kubectl("patch", "pvc", claim.ClaimName, "--type", "merge", "-p", `{"metadata":{"ownerReferences":null}}`))
		}
	}
	return commands
}

// packRunningWorld keeps an earlier archive, which has the only copy if the old pod has started again without its world.
func (w writer) packRunningWorld(world translate.World) []string {
	archive := archiveOf(world)
	pack := fmt.Sprintf("%s > %s.part && { [ ! -e %[2]s ] || mv %[2]s %[2]s.$(date +%%s); } && mv %[2]s.part %[2]s",
		w.inOldGame(world.Old, "tar", "-cf", "-", "-C", setup.DataDir, "."), archive)
	return []string{ifPrints(w.kubectl("get", "pod", "-l", oldPods(world.Old.Workload), "-o", "name"), pack, "ls "+archive)}
}

// oldPods leaves out the new pod and the pods of jobs, which may have the same labels.
func oldPods(old setup.Workload) string {
	return old.Selector + ",!" + naming.LabelManagedBy + ",!" + batchv1.JobNameLabel
}

func (w writer) stop(old setup.Workload) []string {
	return []string{
		w.kubectl("scale", old.Ref().String(), "--replicas=0"),
		w.setFence(old, "true"),
		w.kubectl("wait", "--for=delete", "pod", "-l", oldPods(old), "--timeout=10m"),
	}
}

// setFence removes the fence for the value nil.
func (w writer) setFence(old setup.Workload, value any) string {
	return w.kubectl("patch", old.Ref().String(), naming.LastingEdit, "--type", "merge", "-p",
		`{"spec":{"template":{"spec":{"nodeSelector":`+setup.ToJSON(map[string]any{setup.Fence: value})+`}}}}`)
}

// point replaces a Service's selector and ports, which kubectl apply would merge with the old ones.
func (w writer) point(name string, spec corev1.ServiceSpec) string {
	return w.kubectl("patch", "service", name, "--type", "json", "-p",
		fmt.Sprintf(`[{"op":"add","path":"/spec/selector","value":%s},{"op":"add","path":"/spec/ports","value":%s}]`, setup.ToJSON(spec.Selector), setup.ToJSON(spec.Ports)))
}

func (w writer) serviceRefs() []setup.Ref {
	refs := make([]setup.Ref, len(w.Services))
	for i, service := range w.Services {
		refs[i] = setup.Ref{Kind: setup.Service, Name: service.Name}
	}
	return refs
}

// neededRefs returns all that existed before the move, and that the new server cannot do without.
func (w writer) neededRefs() []setup.Ref {
	return slices.Concat([]setup.Ref{{Kind: setup.Namespace, Name: w.Namespace}}, w.Needed, w.serviceRefs())
}

func (w writer) backInCluster() List {
	var l List
	w.addPackBack(&l, "Stop the game, and archive the world. The old server did not keep its world on a claim, and may start with an empty world. "+
		"To prevent that, mount the new claim in the old server, or unpack this archive into that server's volume. "+
		"If there is nothing to archive, use the archive that you created during the migration.")
	if w.usesGit() {
		l.ask("In Git, remove " + manifestFile + ". Push, and wait until your GitOps tool has applied the commit.")
	}
	w.addStopNew(&l)
	l.ask("These keys of server.properties still have the values that Spawnery wrote, " +
		"unless the old server's environment variables overwrite them: " + strings.Join(reservedNames(gameconfig.ReservedProperties()), ", ") +
		". If you had set one of these keys in the file, copy the old value from the migration's archive.")
	w.addStartOld(&l, append(each(append(w.serviceRefs(), w.abandonedServices()...), w.restoreService), each(w.workloads(), func(old setup.Workload) []string {
		return []string{w.setFence(old, nil), w.kubectl("scale", old.Ref().String(), "--replicas="+strconv.Itoa(int(old.Replicas)))}
	})...)...)
	w.addShowReleases(&l)
	l.add("Remove the record of the migration.", each(w.workloads(), func(old setup.Workload) []string {
		return []string{w.annotate([]setup.Ref{old.Ref()}, setup.RollbackAnnotation+"-")}
	})...)
	w.addReturnToGit(&l)
	return l
}

func (w writer) finishInCluster() List {
	var l List
	w.addFinishGit(&l)
	l.add("Delete the old workload, and remove it from the files or the tool that created it. The new server needs these objects, so keep them and whatever creates them, including in Git: "+
		strings.Join(namesOf(w.neededRefs()), ", ")+". Deleting the namespace deletes the world.",
		each(w.workloads(), func(old setup.Workload) []string {
			return []string{w.kubectl("delete", old.Ref().String(), "--ignore-not-found")}
		})...)
	return l
}
