// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// The checks change nothing.

func (m *move) checkMove(ctx context.Context) error {
	copies := m.worldsWhere((*world).needsCopy)
	checks := []func(context.Context) error{bind(m.checkChoice, m.worlds...), checkDirectory}
	if m.Compose == nil {
		checks = append(checks, bind(m.checkWorkload, m.Workloads()...), m.checkInput, m.findReleases, bind(m.checkClaimInPlace, m.worlds...))
	}
	return inOrder(ctx, append(checks, bind(m.checkUpgrade, copies...), bind(m.checkSource, copies...), bind(m.checkOnlineMode, m.worlds...), bind(m.pinJava, m.worlds...),
		bind(m.checkVariables, m.worlds...), m.checkOldHost, m.checkNetwork, m.checkManifest)...)
}

func (m *move) checkRollback(ctx context.Context) error {
	checkReturns := bind(m.checkReturn, m.worldsWhere(func(w *world) bool { return w.IsCopied && w.keep == newSide })...)
	if m.Compose == nil {
		// Without the old workload, a rollback would leave no server.
		return inOrder(ctx, bind(m.checkExists, m.Workloads()...), m.findReleases, bind(m.checkUpgrade, m.worlds...), checkReturns)
	}
	if len(m.worldsWhere(func(w *world) bool { return w.state != absent || w.oldRuns })) == 0 {
		return fmt.Errorf("the namespace %s has no claim %s, so there is nothing to roll back; check -n and --context. To start the old server anyway: %s",
			m.Namespace, m.worlds[0].Claim, m.composeLine(append([]string{"start"}, m.oldNames()...)...))
	}
	return inOrder(ctx, bind(m.checkChoice, m.worlds...), checkDirectory, bind(m.checkUpgrade, m.worlds...), checkReturns)
}

func (m *move) checkFinalize(ctx context.Context) error {
	return each(m.worlds, func(w *world) error {
		if err := m.checkChoice(ctx, w); err != nil {
			return err
		}
		if !m.isMoved() || !w.isReady() {
			return fmt.Errorf("the group %s is not ready on the newest world, so the old server is still needed; finish the move first: %s", w.name, m.Migrate())
		}
		return nil
	})
}

func (m *move) checkChoice(_ context.Context, w *world) error {
	if w.keep != undecided {
		return nil
	}
	keep := func(choice side) string { return m.repeat("--keep", w.name+"="+string(choice)) }
	if w.state == absent || w.state == unused {
		return fmt.Errorf("%s has no claim, and its pod has restarted since its world was archived, so it may have an empty world. Nothing was changed. "+
			"Choose the world to continue with. The other one is kept.\nThe running pod's world: %s\nThe world in %s: %s", w.Old.Name, keep(oldSide), w.latest(worldArchive), keep(newSide))
	}
	var caveat string
	if w.state == takenBack && m.Compose != nil {
		caveat = " A rollback has not finished, so the old server's files may be incomplete."
	}
	return fmt.Errorf("there are two different worlds, because both the old server %s and the new server may have run since the copy. Nothing was changed.%s "+
		"Choose the world to continue with. The other one is kept.\nThe old server's world: %s\nThe new server's world: %s", w.Old.Name, caveat, keep(oldSide), keep(newSide))
}

func checkDirectory(context.Context) error {
	file, err := os.CreateTemp(".", ".spawnery-")
	if err != nil {
		return fmt.Errorf("the archives cannot be saved in this directory: %w", err)
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

func (m *move) checkUpgrade(_ context.Context, w *world) error {
	if w.server != nil && observe.IsUpgrading(&w.server.Status) {
		return fmt.Errorf("%s is upgrading its world, and a stop could damage it; wait until it is ready, or run: kubectl spawnery stop %[1]s --force-stop", w.server.Name)
	}
	return nil
}

// checkSource opens each file on this machine, and compares their size with the claim's.
func (m *move) checkSource(ctx context.Context, w *world) error {
	if m.Compose == nil && !w.oldRuns {
		return cmp.Or(m.checkArchive(ctx, w), m.checkRoom(w, w.archivedBytes()))
	}
	var bytes int64
	err := each(w.Old.Folders, func(folder setup.Folder) error {
		if folder.Path != "" {
			return m.eachIn(ctx, w, folder, func(header *tar.Header, _ io.Reader) error { bytes += header.Size; return nil })
		}
		return nil
	})
	if err != nil {
		return err
	}
	return cmp.Or(m.checkContainer(ctx, w), m.checkRoom(w, bytes), m.checkFreeSpace(w, bytes))
}

// checkArchive lets an archive stand for a stopped pod. Without the fence, a pod may have run since it was written.
func (m *move) checkArchive(ctx context.Context, w *world) error {
	if w.latest(worldArchive) == "" {
		return fmt.Errorf("%s does not run, and this directory has no archive of its world; start it, or run migrate in the directory of the first attempt", w.Old.Name)
	}
	object, err := m.read(ctx, w.Old.Ref())
	_, isFenced, _ := unstructured.NestedString(object.Object, "spec", "template", "spec", "nodeSelector", setup.Fence)
	if err != nil || isFenced || side(m.keep[w.name]) == newSide {
		return err
	}
	return fmt.Errorf("%s does not run, and its world may be newer than %s; start it, or use --keep %s=new to continue with the world of the earlier attempt",
		w.Old.Name, w.latest(worldArchive), w.name)
}

// checkFreeSpace finds a full disk before the downtime, in which the archive is written.
func (m *move) checkFreeSpace(w *world, bytes int64) error {
	if free, known := m.free("."); known && free < bytes {
		return fmt.Errorf("the files of %s need about %d MiB in this directory, but only %d MiB are free; free some space", w.Old.Name, bytes>>20, free>>20)
	}
	return nil
}

// checkReturn takes the size of the move's archive for that of the claim, so that a rollback's checks need no pod.
func (m *move) checkReturn(ctx context.Context, w *world) error {
	bytes := w.archivedBytes()
	// Compose also needs the unpacked files or an archive of the old ones. A folder elsewhere may be on another disk.
	if m.Compose != nil && filepath.IsLocal(cmp.Or(w.folder(), ".")) {
		bytes *= 2
	}
	return cmp.Or(checkDirectory(ctx), m.checkFreeSpace(w, bytes), checkOwner(w))
}

// checkUnlocked finds a game that runs on the old server's folders although Compose shows no container.
func checkUnlocked(w *world) error {
	return each(w.Old.Folders, func(folder setup.Folder) error {
		if folder.Path == "" {
			return nil
		}
		locks, _ := fs.Glob(os.DirFS(folder.Path), "*/"+datadir.SessionLock)
		return each(append(locks, datadir.SessionLock), func(lock string) error {
			if lock = filepath.Join(folder.Path, lock); isLocked(lock) {
				return fmt.Errorf("a game holds %s, but Docker Compose shows no running container for %s; "+
					"if it runs under another project name, set COMPOSE_PROJECT_NAME. Otherwise stop that game", lock, w.Old.Name)
			}
			return nil
		})
	})
}

var errNoContainer = errors.New("has no container through which to read its volumes")

// checkContainer fails after docker compose down, if the old server has a volume.
func (m *move) checkContainer(ctx context.Context, w *world) error {
	if !slices.ContainsFunc(w.Old.Folders, func(folder setup.Folder) bool { return folder.Path == "" }) {
		return nil
	}
	ids, err := m.containers(ctx, "--all", w.Old.Name)
	if err == nil && len(ids) == 0 {
		return fmt.Errorf("%s %w; to create it: %s", w.Old.Name, errNoContainer, m.composeLine("create", "--no-recreate", w.Old.Name))
	}
	return err
}

func (m *move) checkRoom(w *world, bytes int64) error {
	wanted := w.claimSpec(*w.Group.Spec.Storage.Size)
	size := wanted.Resources.Requests.Storage()
	if w.claim != nil {
		size = w.claim.Spec.Resources.Requests.Storage()
		otherClass := wanted.StorageClassName != nil && setup.ToJSON(wanted.StorageClassName) != setup.ToJSON(w.claim.Spec.StorageClassName)
		if w.state == unused && w.claim.Labels[returned] == "" && (otherClass || size.Cmp(*wanted.Resources.Requests.Storage()) < 0) {
			return fmt.Errorf("the claim %s of an earlier attempt is smaller than the manifest says, or has another StorageClass. No server has used it. Delete it, and run migrate again: %s",
				w.Claim, m.Kubectl("delete", "pvc", w.Claim))
		}
	}
	if bytes > size.Value() {
		return fmt.Errorf("the files of %s have %d MiB, but the claim %s has only %s; raise storage.size in %s, or expand the claim if it exists", w.Old.Name, bytes>>20, w.Claim, size, m.manifest)
	}
	return nil
}

// checkOwner makes sure that the returned files can get the owner of their folder.
func checkOwner(w *world) error {
	if w.folder() == "" {
		return nil
	}
	uid, _, err := ownerOf(w.folder())
	// Getuid is -1 on Windows.
	if me := os.Getuid(); err == nil && me > 0 && me != uid {
		return fmt.Errorf("%s belongs to the user %d, and the old server must own the returned files; run the rollback as that user or as root", w.folder(), uid)
	}
	return err
}

// ask runs a program in the old game, and remembers the answer in a file for the runs after its stop.
func (m *move) ask(ctx context.Context, w *world, file string, words ...string) (string, error) {
	var answer strings.Builder
	err := errors.New("it does not run")
	if w.oldRuns {
		if err = m.inOldGame(ctx, w, &answer, words...); err == nil {
			m.answers[file] = answer.String()
			return strings.TrimSpace(answer.String()), nil
		}
	}
	if saved, _ := os.ReadFile(file); len(saved) > 0 {
		return strings.TrimSpace(string(saved)), nil
	}
	return "", fmt.Errorf("asking %s: %w; start it, or wake it if it is asleep", w.Old.Name, err)
}

func (m *move) checkOnlineMode(ctx context.Context, w *world) error {
	if !w.AssumesOnline || w.state == handedOver {
		return nil
	}
	line, err := m.ask(ctx, w, w.name+".online-mode", "grep", "^online-mode=", setup.DataDir+"/server.properties")
	if err != nil {
		return fmt.Errorf("checking the online mode: %w", err)
	}
	if !strings.Contains(strings.ToLower(line), "=true") {
		return fmt.Errorf("%s has %q, but the manifest assumes true, so players would get different UUIDs; set ONLINE_MODE to false in the input, and run convert again", w.Old.Name, line)
	}
	return nil
}

// checkVariables reads the sources of envFrom that the input lacks.
func (m *move) checkVariables(ctx context.Context, w *world) error {
	isAllowed := func(name string) bool {
		return translate.WhyReserved(gameconfig.ReservedVariables(), name) == "" && !slices.Contains([]string{"MEMORY", "INIT_MEMORY", "MAX_MEMORY"}, name)
	}
	return each(w.Unread, func(source string) error {
		kind, name, _ := strings.Cut(source, "/")
		object, err := m.read(ctx, setup.Ref{Kind: kind, Name: name})
		if err != nil {
			return client.IgnoreNotFound(err)
		}
		data, _ := object.Object["data"].(map[string]any)
		if names := slices.DeleteFunc(slices.Sorted(maps.Keys(data)), isAllowed); len(names) > 0 {
			return fmt.Errorf("%s sets %s, which the manifest must account for; add that object to the input, and run convert again", source, strings.Join(names, ", "))
		}
		return nil
	})
}

func (m *move) checkOldHost(ctx context.Context) error {
	return each(m.Dependencies, func(name string) error {
		service, err := get[corev1.Service](ctx, m, "Service", name)
		if service != nil {
			return checkCreated("Service", service)
		} else if err == nil && os.Getenv("OLD_HOST") == "" {
			return fmt.Errorf("the game needs %s, which stays in Docker; set the variable OLD_HOST to a DNS name of the Docker host", name)
		}
		return err
	})
}

func (m *move) checkNetwork(ctx context.Context) error {
	var networks v1alpha1.NetworkList
	if err := m.client.List(ctx, &networks, client.InNamespace(m.Namespace)); err != nil {
		return fmt.Errorf("listing the Networks: %w", err)
	}
	wanted := m.worlds[0].Group.Spec.NetworkRef.Name
	isWanted := func(network v1alpha1.Network) bool { return network.Name == wanted }
	switch others := slices.DeleteFunc(slices.Clone(networks.Items), isWanted); {
	case m.Options.Network == "" && len(others) > 0:
		return fmt.Errorf("the namespace already has the Network %s; run convert and migrate with --network=%[1]s to join it", others[0].Name)
	case len(others) == len(networks.Items) && len(m.objectsOf("Network")) == 0:
		return fmt.Errorf("the Network %s is neither in the namespace nor in %s; correct --network, and run convert again", wanted, m.manifest)
	}
	return nil
}

func (m *move) checkExists(ctx context.Context, old setup.Workload) error {
	_, err := m.read(ctx, old.Ref())
	return err
}

// checkWorkload asks the cluster for what a file or the output of Helm cannot show, and tries the stop.
func (m *move) checkWorkload(ctx context.Context, old setup.Workload) error {
	object, err := m.read(ctx, old.Ref())
	if err != nil {
		return err
	}
	tool, _ := setup.ToolOf(object)
	if in := old.Installer; in.Tool == setup.NoTool && (tool != setup.NoTool || !in.InRelease && object.GetAnnotations()[setup.ReleaseAnnotation] != "") {
		return m.incomplete("does not show which tool manages "+old.Ref().String(), nil)
	}
	return m.scale(ctx, old, 0, "true", client.DryRunAll)
}

func (m *move) incomplete(problem string, policies []string) error {
	return fmt.Errorf("the input %s; run convert and migrate on the output of: %s", problem, m.SaveObjects("old.yaml", append(policies, m.PolicyNames...)))
}

// exposingKinds returns the kinds that decide who reaches a server. Plugins such as Cilium have their own kinds of policies.
func (m *move) exposingKinds() ([]schema.GroupVersionKind, error) {
	lists, err := discovery.ServerPreferredNamespacedResources(m.client.Kube.Discovery())
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return nil, fmt.Errorf("listing the kinds of network policies: %w", err)
	}
	wanted := []schema.GroupVersionKind{kinds[setup.Service]}
	for _, list := range lists {
		for _, resource := range list.APIResources {
			if strings.Contains(resource.Name, "networkpolicies") {
				wanted = append(wanted, schema.FromAPIVersionAndKind(list.GroupVersion, resource.Kind))
			}
		}
	}
	return wanted, nil
}

// checkInput looks for Services and policies that the input lacks.
func (m *move) checkInput(ctx context.Context) error {
	wanted, err := m.exposingKinds()
	if err != nil {
		return err
	}
	var missing, policies []string
	for _, kind := range wanted {
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := m.client.List(ctx, &list, client.InNamespace(m.Namespace)); err != nil {
			return fmt.Errorf("listing each %s: %w", kind.Kind, err)
		}
		for _, item := range list.Items {
			ref := setup.Ref{Kind: strings.ToLower(kind.GroupKind().String()), Name: item.GetName()}
			if _, known := m.Objects[ref]; known || slices.Contains(m.PolicyNames, ref.String()) || item.GetLabels()[naming.LabelManagedBy] != "" {
				continue
			}
			if missing = append(missing, ref.String()); ref.Kind != setup.Service {
				policies = append(policies, ref.String())
			}
		}
	}
	if len(missing) > 0 {
		return m.incomplete("lacks "+strings.Join(missing, ", "), policies)
	}
	return nil
}

// checkClaimInPlace asks whether the manager would accept an existing claim after the move's own changes.
func (m *move) checkClaimInPlace(_ context.Context, w *world) error {
	if w.IsCopied {
		return nil
	}
	claim := w.claim.DeepCopy()
	if claim != nil {
		claim.Labels = labels.Merge(claim.Labels, labels.Set{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: w.name})
		if slices.Contains(m.keptFromHelm(), setup.Ref{Kind: setup.Claim, Name: w.Claim}) {
			claim.Annotations = labels.Merge(claim.Annotations, labels.Set{keepPolicy: "keep"})
		}
		if w.Old.DeletesClaims {
			claim.OwnerReferences = nil
		}
	}
	for _, problem := range []claims.Problem{claims.MountOf(w.Group, 0).Check(claim), claims.CheckVolume(claim)} {
		if problem.Found() {
			return errors.New(problem.Message)
		}
	}
	return nil
}
