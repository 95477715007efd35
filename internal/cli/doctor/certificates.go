// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"crypto/x509"
	"slices"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// overdue is a day less than the time before its expiry at which the manager rotates its CA.
const overdue = 29 * 24 * time.Hour

// checkCertificates reads the public CA. The serving certificate is in a Secret, and is not checked.
func checkCertificates(facts *Facts, namespace *Namespace, found *findings) {
	const remedy = "A running manager repairs this. If the problem remains, read the manager's log and the Network's NamespacePrepared condition."
	object := named("ConfigMap", namespace.Name, naming.ChannelConfigMap)
	if found.skip(namespace.Channel.Gap) {
		return
	}
	if namespace.Channel.Object == nil {
		found.fail(object, "The ConfigMap is missing, so no pod can start. The manager creates this ConfigMap for an accepted Network.", remedy)
		return
	}
	bundle, err := cert.ParseCertsPEM([]byte(namespace.Channel.Object.Data[naming.ChannelCAKey]))
	if err != nil {
		found.fail(object, "The ConfigMap's ca.crt key does not contain a certificate, so pods cannot verify the manager.", remedy)
		return
	}
	// During a rotation, the bundle also holds the previous CA.
	newest := slices.MaxFunc(bundle, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	switch expiry := newest.NotAfter.UTC().Format(time.DateOnly); {
	case newest.NotAfter.Before(facts.Now):
		found.fail(object, "The CA certificate expired on "+expiry+", so pods cannot verify the manager.", remedy)
	case newest.NotBefore.After(facts.Now):
		found.fail(object, "The CA certificate is not valid yet, so pods cannot verify the manager.", "Correct the clock of the manager's node.")
	case newest.NotAfter.Before(facts.Now.Add(overdue)):
		found.warn(object, "The CA certificate expires on "+expiry+", and its rotation is overdue.", remedy)
	}
}
