// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// keepReloads replaces Reloader's restarts. Those for a Secret need a Job, because the manager cannot read Secrets.
func (g *group) keepReloads() {
	reloads, used := g.old.Reloads, secretsOf(g.old.Pod)
	g.spec.RolloutOnConfigMapChange = ifTrue(&reloads.ConfigMaps)
	watched := slices.Clone(reloads.NamedSecrets)
	for _, name := range watched {
		if g.old.Installer.FromChart && !slices.Contains(used, name) {
			g.Before.Addf("%s: Reloader watches the Secret %s, which the pod does not read. If the chart copies a value from that Secret into a variable, "+
				"for example with valuesFrom, the variable is no longer updated. "+
				"In the manifest, point that variable's secretKeyRef at %[2]s and its key.", g.old.Name, name)
		}
	}
	if reloads.UsedSecrets {
		watched = append(watched, used...)
	}
	if slices.Sort(watched); len(watched) > 0 {
		g.After.Addf("Reloader cannot restart a group by itself. Add a CronJob that does the restart, for the group %s and the Secrets %s. "+
			`See "Restart when a Secret changes" in the manual.`, g.name, strings.Join(slices.Compact(watched), ","))
	}
}

// secretsOf returns the Secrets that a pod mounts or takes variables from.
func secretsOf(pod corev1.PodSpec) []string {
	var names []string
	for _, volume := range pod.Volumes {
		if volume.Secret != nil {
			names = append(names, volume.Secret.SecretName)
		}
	}
	for _, container := range slices.Concat(pod.Containers, pod.InitContainers) {
		for _, source := range container.EnvFrom {
			if source.SecretRef != nil {
				names = append(names, source.SecretRef.Name)
			}
		}
		for _, variable := range container.Env {
			if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
				names = append(names, from.SecretKeyRef.Name)
			}
		}
	}
	return names
}
