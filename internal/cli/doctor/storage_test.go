// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestVolumesThatCannotBeMountedTwice(t *testing.T) {
	const (
		text = "servergroups: [{metadata: {name: smp}, spec: {replicas: 1, %s}}]\n" +
			"claims: {items: [{metadata: {name: smp-0-data, annotations: {volume.kubernetes.io/storage-provisioner: %s}}, spec: {accessModes: [%s]}}]}"
		backedUp = "backup: {repository: {secretRef: {name: s3}}}"
	)
	for name, tt := range map[string]struct{ spec, driver, mode, want string }{
		"ZFS":              {backedUp, "zfs.csi.openebs.io", "ReadWriteOnce", "zfs.csi.openebs.io does not let a second pod"},
		"LVM":              {backedUp, "local.csi.openebs.io", "ReadWriteOnce", "local.csi.openebs.io does not let a second pod"},
		"ReadWriteOncePod": {backedUp, "other", "ReadWriteOncePod", "ReadWriteOncePod access mode does not let a second pod"},
		"another driver":   {backedUp, "other", "ReadWriteOnce", ""},
		"no backups":       {"", "zfs.csi.openebs.io", "ReadWriteOnce", ""},
		"a moved world":    {backedUp + ", storage: {existingClaims: [{ordinal: 0, name: moved}]}", "zfs.csi.openebs.io", "ReadWriteOnce", ""},
	} {
		var namespace Namespace
		if err := yaml.UnmarshalStrict(fmt.Appendf(nil, text, tt.spec, tt.driver, tt.mode), &namespace); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var found findings
		checkStorage(&Facts{}, &namespace, &found)
		if (len(found) == 0) != (tt.want == "") || !strings.Contains(fmt.Sprint(found), tt.want) {
			t.Errorf("%s: found %v, want %q", name, found, tt.want)
		}
	}
}
