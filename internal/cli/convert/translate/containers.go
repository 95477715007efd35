// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

var (
	reservedContainer = regexp.MustCompile(`^(install|template|prepare|agent|server|spawnery-.*)$`)
	// onlyOwnership matches a command that does nothing but change owners and modes.
	onlyOwnership = regexp.MustCompile(`^(\S*sh -\w*c )?(\s*(chown|chmod|chgrp) [^;&|\n]*(;|&&|\n|$))+\s*$`)
)

func (g *group) addContainers() error {
	pod := g.old.Pod
	for i, old := range slices.Concat(pod.InitContainers, pod.Containers[1:]) {
		if err := g.checkCommand(old); err != nil {
			return err
		}
		into := &g.spec.Sidecars
		if i < len(pod.InitContainers) && old.RestartPolicy == nil {
			into = &g.spec.InitContainers
		}
		switch command := strings.Join(slices.Concat(old.Command, old.Args), " "); {
		case strings.Contains(command, "chown") && onlyOwnership.MatchString(command):
			g.notef("the container %s is left out, because it needs root to run chown. Instead, Kubernetes sets the files' group to server.user.fsGroup.", old.Name)
		case setup.IsBackup(old) && into == &g.spec.Sidecars:
			g.addBackup(old)
		default:
			g.addContainer(into, old)
		}
	}
	return nil
}

// addContainer reports whether the container could be converted.
func (g *group) addContainer(into *[]v1alpha1.Container, old corev1.Container) bool {
	container := v1alpha1.Container{
		Name: reservedContainer.ReplaceAllString(cmp.Or(label(old.Name, 55), "sidecar"), "old-$0"), Image: old.Image,
		Command: old.Command, Args: old.Args, WorkingDir: old.WorkingDir, Resources: resourcesOf(old),
		ImagePullPolicy: pullPolicyOf(old),
	}
	mounts := make([][]v1alpha1.VolumeMount, len(old.VolumeMounts))
	for i, mount := range old.VolumeMounts {
		var err error
		if mounts[i], err = g.mountsFor(mount); err != nil {
			g.notef("the container %s is left out because of its mount %s: %s.", old.Name, mount.MountPath, err)
			if into == &g.spec.Sidecars && setup.MentionsBackup(old.Name, old.Image) {
				g.Losef(setup.EndsBackups, "the container %s is left out, because %s; put its mount %s on a claim of its own, "+
					"or set spec.backup to replace the container's backups", old.Name, err, mount.MountPath)
			}
			return false
		}
	}
	for i, mount := range old.VolumeMounts {
		g.addVolume(mount.Name, mounts[i])
	}
	container.VolumeMounts, container.EnvFrom = slices.Concat(mounts...), g.envFrom(old.EnvFrom)
	for _, variable := range lastOfEach(old.Env) {
		if converted, ok := g.variable(old, variable); ok {
			container.Env = append(container.Env, converted)
		}
	}
	for _, field := range leftOf(old, "workingDir", "restartPolicy") {
		g.left = append(g.left, field+" of "+old.Name)
	}
	pod := ptr.Deref(g.old.Pod.SecurityContext, corev1.PodSecurityContext{})
	if user := cmp.Or(ptr.Deref(old.SecurityContext, corev1.SecurityContext{}).RunAsUser, pod.RunAsUser); ptr.Deref(user, 0) != g.user.UID {
		g.notef("the container %s now runs as user %d. If it needs root, it fails, and may prevent the game from starting.", old.Name, g.user.UID)
	}
	*into = append(*into, container)
	return true
}

func pullPolicyOf(container corev1.Container) v1alpha1.PullPolicy {
	return v1alpha1.PullPolicy(unless(container.ImagePullPolicy, defaultPullPolicy(container.Image)))
}

// defaultPullPolicy is the policy that Kubernetes gives a container without one.
func defaultPullPolicy(image string) corev1.PullPolicy {
	name, _, hasDigest := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
	if _, tag, _ := strings.Cut(name, ":"); tag == "latest" || tag == "" && !hasDigest {
		return corev1.PullAlways
	}
	return corev1.PullIfNotPresent
}
