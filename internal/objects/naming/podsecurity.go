// SPDX-License-Identifier: Apache-2.0

package naming

// LabelPodSecurity holds the Pod Security level that a namespace enforces.
const LabelPodSecurity = "pod-security.kubernetes.io/enforce"
