// SPDX-License-Identifier: Apache-2.0

package leaderversion

import (
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
)

func TestTheVersionBelongsToTheHolder(t *testing.T) {
	for name, row := range map[string]struct{ version, holder, want string }{
		"the writer holds the Lease":   {"0.3.0", "manager-a_1234", "0.3.0"},
		"an older manager took over":   {"0.3.0", "manager-b_1234", ""},
		"the Lease is released":        {"0.3.0", "", ""},
		"a label cannot hold the text": {"0.3.0+local", "manager-a_1234", ""},
	} {
		lease := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &row.holder}}
		lease.Labels = Labels(row.version, "manager-a")
		if got := Of(lease); got != row.want {
			t.Errorf("%s: version = %q, want %q", name, got, row.want)
		}
	}
}
