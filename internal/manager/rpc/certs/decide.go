// SPDX-License-Identifier: Apache-2.0

package certs

import "time"

const (
	// rotateBefore is how long before its expiry a CA is rotated. It is also the time that a pod
	// has to receive the new bundle, because the cross-certificate expires with the previous CA.
	rotateBefore = 30 * 24 * time.Hour
	// overlap is how long the previous CA stays in the bundle. During this time, pods still accept
	// a manager that has not read the new Secret yet.
	overlap = 15 * time.Minute
)

// caSource says where a usable CA was found. A usable CA has its key and has not expired.
type caSource int

const (
	noCA caSource = iota
	// caInMemory means that the Secret was deleted or damaged after this manager loaded it.
	caInMemory
	caInSecret
)

// facts are the inputs of decide.
type facts struct {
	now    time.Time
	source caSource
	// issuedAt and expiresAt belong to the signing CA.
	issuedAt, expiresAt time.Time
	// rotationRequested is true if the Secret has the annotation RotateAnnotation.
	rotationRequested bool
	// previousInBundle is true if the bundle still holds the CA that was rotated last.
	previousInBundle bool
	servingValid     bool
}

// step is a change to the Secret. Each step is one write and leaves a Secret that any manager can
// serve from, so a manager may stop at any time.
type step int

const (
	keep step = iota
	// createCA starts with a new CA. Pods cannot connect until they receive the new bundle.
	createCA
	// rotateCA adds a new CA to the bundle and serves a certificate from it. The previous CA signs
	// the new one, so pods accept the certificate with either bundle and need not confirm anything.
	rotateCA
	renewServing
	dropPreviousCA
)

// decide returns the next step, and a sentence for the log that describes it.
func decide(f facts) (step, string) {
	switch {
	case f.source == noCA:
		return createCA, "created a CA, because the Secret held no valid CA"
	case f.source == caInMemory:
		return rotateCA, "rotated the CA, because the Secret was deleted or lost its CA"
	case f.rotationRequested:
		return rotateCA, "rotated the CA, as requested by the annotation " + RotateAnnotation
	case !f.now.Before(f.expiresAt.Add(-rotateBefore)):
		return rotateCA, "rotated the CA, because it expires at " + f.expiresAt.UTC().Format(time.RFC3339)
	case !f.servingValid:
		return renewServing, "issued a serving certificate"
	case f.previousInBundle && !f.now.Before(f.issuedAt.Add(overlap)):
		return dropPreviousCA, "removed the previous CA from the bundle"
	}
	return keep, ""
}
