// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// LabelSubject marks the JoinRules that commands in the game may replace and delete.
const LabelSubject = v1alpha1.GroupName + "/subject"

var importedName = regexp.MustCompile(`^(ban|allow|banaddress)-import-[a-z2-7]{10}$`)

// SubjectDigest returns the value of LabelSubject for a rule about an entry or a group.
func SubjectDigest(kind v1alpha1.JoinRuleType, entry, group string) string {
	return naming.ShortDigest(fmt.Sprintf("%s/%s/%s", kind, strings.ToLower(entry), group))
}

// Labels returns the labels of a rule that commands in the game may replace and delete.
func Labels(network, subjectDigest string) map[string]string {
	labels := naming.ManagedLabels()
	labels[naming.LabelNetwork], labels[LabelSubject] = network, subjectDigest
	return labels
}

// ImportedName returns the name of an imported rule. It includes the expiry, so that applying a
// manifest never replaces a longer ban.
func ImportedName(spec *v1alpha1.JoinRuleSpec) string {
	content := spec.NetworkRef.Name + " " + strings.ToLower(strings.Join(Entries(spec), " "))
	if spec.ExpiresAt != nil {
		content += fmt.Sprint(" until ", spec.ExpiresAt.Unix())
	}
	return strings.ToLower(string(Kind(spec))) + "-import-" + naming.ShortDigest(content)
}

// IsImportedName reports whether a name is from ImportedName. Such a name is personal data, because
// trying all addresses or all known players reveals the entry.
func IsImportedName(name string) bool { return importedName.MatchString(name) }
