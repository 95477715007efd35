// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// copiedSubPath is the world's directory on a new claim. The game's user may not own the claim's root.
	copiedSubPath = "data"
	// MountsDir holds, in the world's directory, the folders that Docker has mounted elsewhere.
	MountsDir = ".mounts"
)

// world says where the game's directory is.
type world struct {
	claim, subPath string
	// isCopied is true if the claim is new, and migrate fills it.
	isCopied bool
	// mount is the old mount of the directory. Its name is empty if there is none.
	mount corev1.VolumeMount
}

func (g *group) volume(name string) corev1.Volume {
	if at := slices.IndexFunc(g.old.Pod.Volumes, func(v corev1.Volume) bool { return v.Name == name }); at >= 0 {
		return g.old.Pod.Volumes[at]
	}
	return corev1.Volume{}
}

func (g *group) findWorld() error {
	g.world = world{claim: g.name + "-world", subPath: copiedSubPath, isCopied: true}
	for _, mount := range g.old.Game().VolumeMounts {
		if path.Clean(mount.MountPath) == setup.DataDir {
			g.world.mount = mount
		}
	}
	if claim := g.volume(g.world.mount.Name).PersistentVolumeClaim; claim != nil {
		if g.world.mount.SubPathExpr != "" && g.options.SubPath == "" {
			return errors.New("convert cannot determine the world's directory on the claim from subPathExpr; specify that directory with --sub-path")
		}
		g.world.mount.SubPath = strings.Trim(path.Clean("/"+cmp.Or(g.options.SubPath, g.world.mount.SubPath)), "/")
		g.world.claim, g.world.subPath, g.world.isCopied = g.need(setup.Claim, claim.ClaimName, nil), g.world.mount.SubPath, false
		g.spec.Storage.Size = cmp.Or(g.options.Size, new(g.claimSize()))
	} else if g.options.StorageClass != "" {
		g.spec.Storage.StorageClassName = &g.options.StorageClass
	}
	if g.world.isCopied && g.Compose == nil {
		g.warnf("the world is not on a claim, so stopping the old pod may delete the world. migrate archives the world first. Keep that archive.")
	}
	g.spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: g.world.claim, SubPath: g.world.subPath}}
	return nil
}

// claimSize also keeps the claim's class, which a restore needs for a new claim.
func (g *group) claimSize() resource.Quantity {
	claim := g.Objects[setup.Ref{Kind: setup.Claim, Name: g.world.claim}].Claim
	if class := cmp.Or(g.options.StorageClass, ptr.Deref(claim.StorageClassName, "")); class != "" {
		g.spec.Storage.StorageClassName = &class
	}
	if size := claim.Resources.Requests.Storage(); !size.IsZero() {
		return *size
	}
	if g.options.Size == nil {
		g.notef("storage.size is 1Gi, because the input lacks the claim %s. Specify the claim's size with --size. If you specify more than the current size, the claim is expanded.", g.world.claim)
	}
	return resource.MustParse("1Gi")
}

func isBelow(target, directory string) bool { return strings.HasPrefix(target, directory+"/") }

// PlaceOf returns the path of a Compose service's folder in the world's directory.
func PlaceOf(folder setup.Folder) string {
	if folder.IsInData() {
		return datadir.Below(folder.Target, setup.DataDir)
	}
	return MountsDir + folder.Target
}

func (g *group) addMounts() error {
	g.addFolders()
	for _, mount := range g.old.Game().VolumeMounts {
		if mount.MountPath = path.Clean(mount.MountPath); mount.MountPath == setup.DataDir || g.addOverlay(mount) {
			continue
		}
		converted, err := g.mountsFor(mount)
		switch {
		case err != nil && isBelow(mount.MountPath, setup.DataDir) && !g.world.isCopied:
			return fmt.Errorf("%w, so the new server would lack %s; copy the mount's files onto the claim, and remove the mount from the input", err, mount.MountPath)
		case err != nil:
			g.notef("the mount %s is left out: %s.", mount.MountPath, err)
		}
		g.spec.VolumeMounts = append(g.spec.VolumeMounts, converted...)
		g.addVolume(mount.Name, converted)
		if claim := g.volume(mount.Name).PersistentVolumeClaim; claim != nil && claim.ClaimName != g.world.claim && isBelow(mount.MountPath, setup.DataDir) {
			g.notef("%s stays on its own claim, which spec.backup and kubectl spawnery files cannot access.", mount.MountPath)
		}
	}
	return nil
}

// addFolders mounts what migrate copies from Compose.
func (g *group) addFolders() {
	for _, folder := range g.old.Folders {
		if folder.Target == setup.DataDir {
			continue
		}
		g.notef("%s is copied into the world's directory, as %s. Later edits on the old host do not affect the copy.", folder.Target, PlaceOf(folder))
		if !isBelow(folder.Target, setup.DataDir) {
			g.spec.VolumeMounts = append(g.spec.VolumeMounts, v1alpha1.VolumeMount{Name: v1alpha1.DataVolume, MountPath: folder.Target, SubPath: PlaceOf(folder)})
		}
	}
	for _, file := range g.old.SecretFiles {
		key := label(file.Target, 100)
		g.passwords = append(g.passwords, SecretKey{Name: key, File: file})
		g.spec.Mounts = append(g.spec.Mounts, v1alpha1.Mount{MountPath: file.Target, SubPath: key, Secret: v1alpha1.LocalReference{Name: g.name + passwordsSuffix}})
	}
}

// addOverlay replaces the mount of a ConfigMap's key over a file that the operator prepares.
func (g *group) addOverlay(mount corev1.VolumeMount) bool {
	file, source := strings.TrimPrefix(mount.MountPath, setup.DataDir+"/"), g.volume(mount.Name).ConfigMap
	// These two may also be mounted, until Paper 26.4 has to move them.
	legacy := []string{"bukkit.yml", "spigot.yml"}
	prepared := append([]string{"server.properties", "config/paper-global.yml", "config/FabricProxy-Lite.toml"}, legacy...)
	if source == nil || mount.SubPath == "" || !slices.Contains(prepared, file) {
		return false
	}
	content, known := g.Objects[setup.Ref{Kind: setup.ConfigMap, Name: source.Name}].Data[keyFor(source.Items, mount.SubPath)]
	// An overlay refuses the image's placeholders.
	if slices.Contains(legacy, file) && strings.Contains(content, "${") {
		return false
	}
	g.spec.ConfigOverlay = append(g.spec.ConfigOverlay, v1alpha1.ConfigOverlay{
		ConfigMap: v1alpha1.LocalReference{Name: g.need(setup.ConfigMap, source.Name, nil)},
		Items:     []v1alpha1.ConfigOverlayItem{{Key: keyFor(source.Items, mount.SubPath), Path: file}},
	})
	if file == "server.properties" {
		g.properties, g.hidesProperties = gameconfig.ReadProperties([]byte(content)), !known
	}
	g.notef("the mount %s becomes an overlay in spec.configOverlay. The server fails to start if the overlay changes a key "+
		`that the operator owns. See "Keys that the operator owns" in the manual.`, mount.MountPath)
	return true
}

func keyFor(items []corev1.KeyToPath, file string) string {
	if at := slices.IndexFunc(items, func(item corev1.KeyToPath) bool { return item.Path == file }); at >= 0 {
		return items[at].Key
	}
	return file
}

// mountsFor converts a mount of any container. It returns none for one that is not needed.
func (g *group) mountsFor(old corev1.VolumeMount) ([]v1alpha1.VolumeMount, error) {
	mount := v1alpha1.VolumeMount{
		Name: volumeName(old.Name), MountPath: path.Clean(old.MountPath), SubPath: old.SubPath, SubPathExpr: old.SubPathExpr, ReadOnly: ifTrue(&old.ReadOnly),
	}
	switch volume := g.volume(old.Name); {
	case g.isWorld(volume, old.Name):
		return g.worldMount(mount)
	case volume.EmptyDir != nil && (mount.MountPath == "/tmp" || !g.isWritten(old.Name)):
		return nil, nil
	case volume.ConfigMap != nil:
		return g.mountsOfItems(mount, volume.ConfigMap.Items), nil
	case volume.Secret != nil:
		return g.mountsOfItems(mount, volume.Secret.Items), nil
	case volume.EmptyDir == nil && volume.PersistentVolumeClaim == nil:
		return nil, fmt.Errorf("a group does not support volumes of type %s", cmp.Or(strings.Join(setup.FieldsOf(volume.VolumeSource), ""), "that "+old.Name+" has"))
	}
	return []v1alpha1.VolumeMount{mount}, nil
}

func (g *group) isWorld(volume corev1.Volume, name string) bool {
	claim := volume.PersistentVolumeClaim
	return name == g.world.mount.Name || g.Compose != nil && name == v1alpha1.DataVolume || claim != nil && claim.ClaimName == g.world.claim
}

// worldMount makes a subPath relative to the world's directory, which is all that the volume data has.
func (g *group) worldMount(mount v1alpha1.VolumeMount) ([]v1alpha1.VolumeMount, error) {
	root, subPath := path.Join("/", g.world.mount.SubPath), path.Join("/", mount.SubPath)
	switch {
	case mount.SubPathExpr == g.world.mount.SubPathExpr && mount.SubPathExpr != "":
		subPath, mount.SubPathExpr = root, ""
	case subPath == "/" && mount.MountPath == setup.DataDir:
		// itzg's chart 5.1.2 mounts the whole claim in mc-backup, even if the world has a subPath.
		subPath = root
	case root != "/" && subPath != root && !isBelow(subPath, root):
		return nil, errors.New("a group mounts only the world's directory, and no other part of the world's claim")
	}
	mount.Name, mount.SubPath = v1alpha1.DataVolume, strings.TrimPrefix(strings.TrimPrefix(subPath, root), "/")
	return []v1alpha1.VolumeMount{mount}, nil
}

// isWritten reports whether any container can write to a volume.
func (g *group) isWritten(name string) bool {
	return slices.ContainsFunc(slices.Concat(g.old.Pod.Containers, g.old.Pod.InitContainers), func(container corev1.Container) bool {
		return slices.ContainsFunc(container.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == name && !m.ReadOnly })
	})
}

// mountsOfItems mounts each selected key on its own, because a group's volumes have no items.
func (g *group) mountsOfItems(mount v1alpha1.VolumeMount, items []corev1.KeyToPath) []v1alpha1.VolumeMount {
	mount.ReadOnly = nil
	if len(items) == 0 || mount.SubPath != "" {
		mount.SubPath = keyFor(items, mount.SubPath)
		return []v1alpha1.VolumeMount{mount}
	}
	g.notef("the files in %s are mounted one by one, so an edit takes effect only after a restart.", mount.MountPath)
	var mounts []v1alpha1.VolumeMount
	for _, item := range items {
		mounts = append(mounts, v1alpha1.VolumeMount{Name: mount.Name, MountPath: path.Join(mount.MountPath, item.Path), SubPath: item.Key})
	}
	return mounts
}

var reservedVolume = regexp.MustCompile(`^(data|tmp|spawnery-.*|(mount|layer|overlay)-[0-9]+)$`)

func volumeName(old string) string { return reservedVolume.ReplaceAllString(old, "old-$0") }

// renameForVelero updates the annotations that tell Velero which volumes to back up, and where to run its hooks
// (vmware-tanzu/velero 4ee1e79, site/content/docs/main).
func (g *group) renameForVelero(annotations map[string]string) {
	for key, value := range annotations {
		if strings.HasSuffix(key, ".velero.io/container") && value == g.old.Game().Name {
			annotations[key] = naming.ContainerServer
		}
		if !strings.HasPrefix(key, "backup.velero.io/backup-volumes") {
			continue
		}
		names := strings.Split(value, ",")
		for i, name := range names {
			if names[i] = volumeName(name); name == g.world.mount.Name {
				names[i] = v1alpha1.DataVolume
			}
		}
		annotations[key] = strings.Join(names, ",")
	}
}

// addVolume adds the volume that mountsFor has returned mounts for.
func (g *group) addVolume(name string, mounts []v1alpha1.VolumeMount) {
	if len(mounts) == 0 || mounts[0].Name == v1alpha1.DataVolume ||
		slices.ContainsFunc(g.spec.Volumes, func(v v1alpha1.Volume) bool { return v.Name == mounts[0].Name }) {
		return
	}
	volume := v1alpha1.Volume{Name: mounts[0].Name}
	var mode *int32
	switch old := g.volume(name); {
	case old.EmptyDir != nil:
		volume.EmptyDir = &v1alpha1.EmptyDirVolume{Medium: v1alpha1.StorageMedium(old.EmptyDir.Medium), SizeLimit: old.EmptyDir.SizeLimit}
	case old.ConfigMap != nil:
		volume.ConfigMap = v1alpha1.OptionalReference{Name: g.need(setup.ConfigMap, old.ConfigMap.Name, old.ConfigMap.Optional), Optional: ifTrue(old.ConfigMap.Optional)}
		mode = old.ConfigMap.DefaultMode
	case old.Secret != nil:
		volume.Secret = v1alpha1.SecretVolume{SecretName: g.need(setup.Secret, old.Secret.SecretName, old.Secret.Optional), Optional: ifTrue(old.Secret.Optional)}
		mode = old.Secret.DefaultMode
	case old.PersistentVolumeClaim.ClaimName == "":
		volume.PersistentVolumeClaim.ClaimName = g.name + archivesSuffix
	default:
		volume.PersistentVolumeClaim = v1alpha1.ClaimVolume{ClaimName: g.need(setup.Claim, old.PersistentVolumeClaim.ClaimName, nil), ReadOnly: ifTrue(&old.PersistentVolumeClaim.ReadOnly)}
	}
	if ptr.Deref(mode, 0)&0o111 != 0 {
		g.notef("the files of the volume %s are no longer executable. Run its scripts through their interpreter, as in sh FILE.", name)
	}
	g.spec.Volumes = append(g.spec.Volumes, volume)
}
