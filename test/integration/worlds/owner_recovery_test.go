// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// loseCluster deletes all but the repository, the Network and sometimes the assignments, and recovers
// the group from its manifest. A player is waiting from the first moment.
func (o *owner) loseCluster(awaited *world) {
	o.leave()
	_, err := o.plugin("backup", groupName)
	o.Expect(err).NotTo(HaveOccurred(), "healthy worlds cannot be backed up")
	manifest := &v1alpha1.ServerGroup{ObjectMeta: o.user.objectMeta(groupName), Spec: o.deleteGroup()}
	lost := []client.Object{&v1alpha1.Backup{}, &v1alpha1.Restore{}}
	if o.sometimes() {
		lost, o.worlds = append(lost, &v1alpha1.WorldAssignment{}), o.visited()
	}
	for _, kind := range lost {
		o.user.record(o.userClient.DeleteAllOf(o.ctx, kind, client.InNamespace(o.namespace)), "delete each %T", kind)
	}
	for _, claim := range o.user.listClaims() {
		o.deleteClaim(claim.Name)
	}
	restartManager(o.trial)

	keepAwake(manifest, awaited.ordinal, o.clock.Now().Add(time.Hour))
	awaited.awake = true
	o.recoverGroup("-f", o.writeManifest(manifest))
}

// writeManifest returns the name of a file with the owner's group.
func (o *owner) writeManifest(manifest *v1alpha1.ServerGroup) string {
	manifest.Name = groupName
	manifest.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("ServerGroup"))
	encoded, err := json.Marshal(manifest)
	file := filepath.Join(o.dir, "group.json")
	o.Expect(errors.Join(err, os.WriteFile(file, encoded, 0o600))).To(Succeed())
	return file
}

// loseClaims deletes the claims of a sleeping world that has a backup, as a clean-up tool might.
func (o *owner) loseClaims(w *world) {
	o.leave()
	o.backUp(w)
	for _, claim := range o.user.listClaims() {
		if o.storage.read(claim.UID).Seed == w.seed || w.title != "" && claim.Annotations[v1alpha1.AnnotationWorldTitle] == w.title {
			o.deleteClaim(claim.Name)
		}
	}
	o.checkNamed([]*world{w})
	o.recoverGroup()
}

// recoverGroup runs the recover command. As the manual says, that also brings back destroyed worlds, so
// the owner destroys them again.
func (o *owner) recoverGroup(flags ...string) {
	if _, err := o.plugin(append([]string{"recover", groupName}, flags...)...); err != nil {
		o.fail(falselySafe, "the worlds had backups, but cannot be recovered: %v", err)
	}
	for ordinal := range int32(poolSize) {
		if unwanted := (&world{ordinal: ordinal}); o.worldAt(ordinal) == nil {
			o.deleteAssignment(unwanted)
			o.deleteClaim(naming.DataClaimName(unwanted.name()))
		}
	}
}
