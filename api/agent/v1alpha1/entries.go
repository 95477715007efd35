// SPDX-License-Identifier: Apache-2.0

package agentv1alpha1

// EntryPortProblem is the key of a ConfigProblem without a part. With it, a proxy reports an entry
// whose port it cannot open.
const EntryPortProblem = "spec.upstream.entries"

// GroupAt returns the group of the entry with that port, or "".
func (u *Upstream) GroupAt(port int32) string {
	for _, entry := range u.GetEntries() {
		if entry.GetPort() == port {
			return entry.GetGroup()
		}
	}
	return ""
}

// NameOf returns the name of the first entry of a group, or "".
func (u *Upstream) NameOf(group string) string {
	for _, entry := range u.GetEntries() {
		if entry.GetGroup() == group {
			return entry.GetName()
		}
	}
	return ""
}
