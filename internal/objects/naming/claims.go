// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"cmp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const dataSuffix = "-data"

// maxGroupNameLength is the API's length limit for group names.
const maxGroupNameLength = 40

// DataClaimName returns the name of a persistent server's default claim. A recreated server has the
// same name, so it gets the same world.
func DataClaimName(server string) string {
	return server + dataSuffix
}

// OrdinalOfDataClaim parses a claim name into its group and ordinal, and reports whether it is the
// name of a data claim. An ordinal has no dash and no leading zero, so the result is unambiguous
// even if the group's name ends in a number.
func OrdinalOfDataClaim(claim string) (string, int32, bool) {
	server, isData := strings.CutSuffix(claim, dataSuffix)
	dash := strings.LastIndexByte(server, '-')
	if !isData || dash < 0 {
		return "", 0, false
	}
	group := server[:dash]
	ordinal, err := strconv.ParseInt(server[dash+1:], 10, 32)
	if err != nil || PersistentServerName(group, int32(ordinal)) != server {
		return "", 0, false
	}
	if len(group) > maxGroupNameLength || len(validation.IsDNS1123Label(group)) > 0 {
		return "", 0, false
	}
	return group, int32(ordinal), true
}

// GroupOfClaim returns the name of the only group whose servers may keep a world on a claim, or "".
// A label has one value, so two groups never have a right to the same claim.
func GroupOfClaim(claim *corev1.PersistentVolumeClaim) string {
	byName, _, _ := OrdinalOfDataClaim(claim.Name)
	return cmp.Or(claim.Labels[v1alpha1.LabelWorldOf], byName)
}

// RestoredClaimName returns the name of the claim that a Restore creates, or "" if it creates none.
func RestoredClaimName(restore *v1alpha1.Restore) string {
	if restore.IsDrill() || restore.Stages() {
		return ""
	}
	if target := restore.Spec.TargetOrdinal; target != nil {
		return cmp.Or(restore.Spec.ClaimName, DataClaimName(PersistentServerName(restore.Spec.GroupRef.Name, *target)))
	}
	return cmp.Or(restore.Spec.ClaimName, restore.Name)
}
