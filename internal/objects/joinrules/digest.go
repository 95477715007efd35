// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Digest returns status.observedJoinRules for a Network. It includes expired rules, so that it depends on
// no clock. Plugins of other versions compute it too, so the formula must not change.
func Digest(rules []v1alpha1.JoinRule, network string) string {
	var sum uint64
	var text []byte
	for i := range rules {
		if rule := &rules[i]; rule.Spec.NetworkRef.Name == network && rule.DeletionTimestamp == nil {
			text = strconv.AppendInt(append(text[:0], rule.UID...), rule.Generation, 10)
			hash := sha256.Sum256(text)
			sum += binary.BigEndian.Uint64(hash[:])
		}
	}
	if sum == 0 {
		return ""
	}
	return strconv.FormatUint(sum, 16)
}
