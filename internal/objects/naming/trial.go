// SPDX-License-Identifier: Apache-2.0

package naming

const (
	// RoleTrial is the value of LabelRole on the pod that tries an edit for the running worlds of a group.
	RoleTrial Role = "trial"
	// AnnotationTrialOf on that pod holds the digest of the spec that it tries.
	AnnotationTrialOf = Prefix + "trial-of"
	// AnnotationTrialContainers on that pod lists its containers, without those that a webhook adds.
	AnnotationTrialContainers = Prefix + "trial-containers"
	// AnnotationInstalls on that pod is TrialOfServer or TrialOfLists if it runs the installer of itzg's image.
	AnnotationInstalls = Prefix + "installs"

	// TrialOfServer means that the edit selects other server software.
	TrialOfServer = "server"
	// TrialOfLists means that it changes only the lists of mods and plugins.
	TrialOfLists = "lists"
)
