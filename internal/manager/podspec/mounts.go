// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	agentProgram = "/agent"
	proxyProgram = "/proxy"
	tempDir      = "/tmp"
)

// reservedDirs returns the operator's directories. User mounts must not overlap them.
func reservedDirs() []string {
	return []string{
		v1alpha1.ReservedPath,
		serverspec.RunDir,
		path.Dir(serverspec.ForwardingDir),
		path.Dir(serverspec.TokenFile),
	}
}

// preparedFiles returns the files that the agent writes to the data directory. It includes Paper's files
// for every flavor. A mount over any of them would hide settings from the operator or from an
// overlay.
func preparedFiles(spec v1alpha1.ServerGroupSpec) []string {
	files := []string{"server.properties", "eula.txt", "config/paper-global.yml"}
	if spec.Server.Flavor == v1alpha1.FlavorFabric {
		files = append(files, "config/FabricProxy-Lite.toml")
	}
	for _, overlay := range spec.ConfigOverlay {
		for _, item := range overlay.Items {
			files = append(files, item.Path)
		}
	}
	return files
}

// ValidateMounts returns an error for every mount or data directory that would hide files of the
// operator, and for every use of the ticket key. The errors appear in the group's Accepted condition
// with the reason InvalidMount.
func ValidateMounts(group *v1alpha1.ServerGroup) error {
	dataDir := path.Clean(cmp.Or(group.Spec.Server.DataDir, defaultDataDir))
	errs := validateSecrets(group.Spec)
	// The data directory is also mounted in the prepare container, where it must not hide the agent
	// binary.
	if reserved := findOverlap(dataDir, append(reservedDirs(), agentProgram)); reserved != "" {
		errs = append(errs, fmt.Errorf("server.dataDir %s: %s belongs to the operator", dataDir, reserved))
	}
	if covers(dataDir, tempDir) {
		errs = append(errs, fmt.Errorf("server.dataDir %s: %s is a separate volume", dataDir, tempDir))
	}
	seen := map[string]bool{}
	check := func(field, mountPath string) {
		target := path.Clean(mountPath)
		if err := validateMount(target, dataDir, preparedFiles(group.Spec)); err != nil {
			errs = append(errs, fmt.Errorf("%s %s: %w", field, target, err))
		}
		if seen[target] {
			errs = append(errs, fmt.Errorf("%s %s: another mount already uses this path", field, target))
		}
		seen[target] = true
	}
	for _, mount := range group.Spec.Mounts {
		check("mount", mount.MountPath)
	}
	for _, mount := range group.Spec.VolumeMounts {
		check("volumeMounts", mount.MountPath)
	}
	return errors.Join(errs...)
}

// validateMount returns the first rule that a cleaned mount path violates.
func validateMount(target, dataDir string, prepared []string) error {
	if !path.IsAbs(target) {
		return errors.New("the path must be absolute")
	}
	if reserved := findOverlap(target, reservedDirs()); reserved != "" {
		return fmt.Errorf("%s belongs to the operator", reserved)
	}
	for _, volume := range []string{dataDir, tempDir} {
		if covers(target, volume) {
			return fmt.Errorf("the mount would hide %s, which the game writes to", volume)
		}
	}
	for _, file := range prepared {
		if hidden := findOverlap(target, []string{path.Join(dataDir, file)}); hidden != "" {
			return fmt.Errorf("the mount would hide %s, which the operator prepares", hidden)
		}
	}
	return nil
}

// findOverlap returns the first path that is a parent of target, is equal to target, or is inside
// target. It returns "" if there is none.
func findOverlap(target string, paths []string) string {
	for _, reserved := range paths {
		if covers(target, reserved) || covers(reserved, target) {
			return reserved
		}
	}
	return ""
}

// covers reports whether a mount at mountPath hides target.
func covers(mountPath, target string) bool {
	return mountPath == target || mountPath == "/" || strings.HasPrefix(target, mountPath+"/")
}
