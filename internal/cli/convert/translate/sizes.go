// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	gibibyte      = 1 << 30
	smallestClaim = 10 * gibibyte
	// The limits of spec.env.
	maxVariables, maxValueBytes = 64, 4096
)

// claimFor rounds up to whole gibibytes.
func claimFor(bytes int64) resource.Quantity {
	return *resource.NewQuantity(max(smallestClaim, (bytes+gibibyte-1)/gibibyte*gibibyte), resource.BinarySI)
}

// worldBytes adds up the folders that could be measured.
func (g *group) worldBytes() int64 {
	var bytes int64
	for _, folder := range g.old.Folders {
		bytes += folder.Bytes
	}
	return bytes
}

// sizeNewClaim leaves room for a world to double.
func (g *group) sizeNewClaim() error {
	if !g.world.isCopied {
		return nil
	}
	bytes := g.worldBytes()
	size := cmp.Or(g.options.Size, new(claimFor(2*bytes)))
	if size.Value() < bytes {
		return fmt.Errorf("the server's files take %dMi, which is more than --size; omit that flag, or increase it", bytes>>20)
	}
	if g.options.Size == nil && (bytes == 0 || slices.ContainsFunc(g.old.Folders, func(f setup.Folder) bool { return f.Bytes == 0 })) {
		g.notef("the new claim's size of %s is only an estimate, because convert cannot measure all of the files. Check their size before the migration, and set --size if they need more.", size)
	}
	g.spec.Storage.Size, g.newClaims = size, append(g.newClaims, NewClaim{g.world.claim, *size})
	return nil
}

// requestHeap keeps a game from Compose off a node that is too small. It adds a quarter for Java itself.
func (g *group) requestHeap() {
	resources := ptr.Deref(g.spec.Resources.DeepCopy(), corev1.ResourceRequirements{})
	if g.Compose == nil || !resources.Requests.Memory().IsZero() || !resources.Limits.Memory().IsZero() {
		return
	}
	heap := itzg.Container{Env: g.env()}.MaxHeapBytes()
	if heap == 0 {
		g.Before.Addf("%s: set resources.limits.memory in the manifest. The heap has no fixed size, so the pod does not request memory. "+
			"With a limit, Java sizes the heap from that limit instead of the host's memory. To choose the heap yourself, set MEMORY in spec.env, such as 4G.", g.old.Name)
		return
	}
	if resources.Requests == nil {
		resources.Requests = corev1.ResourceList{}
	}
	resources.Requests[corev1.ResourceMemory] = *resource.NewQuantity((heap+heap/4)>>20<<20, resource.BinarySI)
	g.spec.Resources = &resources
}

// fitVariables moves the values that are too long or too many for spec.env into a ConfigMap.
func (g *group) fitVariables() {
	g.overflow = map[string]string{}
	for i, variable := range slices.Backward(slices.Clone(g.spec.Env)) {
		value := ptr.Deref(variable.Value, "")
		canMove := variable.Value != nil && !belongsInEnv(variable.Name) && !hasReference(value)
		if canMove && (len(value) > maxValueBytes || len(g.spec.Env) > maxVariables) {
			g.overflow[variable.Name] = strings.ReplaceAll(value, "$$", "$")
			g.spec.Env = slices.Delete(g.spec.Env, i, i+1)
		}
	}
	if len(g.overflow) > 0 {
		name := g.name + variablesSuffix
		g.spec.EnvFrom = append(g.spec.EnvFrom, v1alpha1.EnvFromSource{ConfigMapRef: v1alpha1.OptionalReference{Name: name}})
		g.notef("these variables do not fit into spec.env, and are in the ConfigMap %s: %s. Restart the group after you edit the ConfigMap.",
			name, strings.Join(setup.FieldsOf(g.overflow), ", "))
	}
}

// fitSecrets moves the references that are too many for spec.env into a Secret that envFrom loads.
func (g *group) fitSecrets() {
	for i, variable := range slices.Backward(slices.Clone(g.spec.Env)) {
		at := slices.IndexFunc(g.passwords, func(key SecretKey) bool { return key.Container == g.old.Game().Name && key.Name == variable.Name })
		if at >= 0 && len(g.spec.Env) > maxVariables && !belongsInEnv(variable.Name) {
			g.secretOverflow = append(g.secretOverflow, g.passwords[at])
			g.passwords, g.spec.Env = slices.Delete(g.passwords, at, at+1), slices.Delete(g.spec.Env, i, i+1)
		}
	}
	if len(g.secretOverflow) > 0 {
		g.spec.EnvFrom = append(g.spec.EnvFrom, v1alpha1.EnvFromSource{SecretRef: v1alpha1.OptionalReference{Name: g.name + variablesSuffix}})
	}
}
