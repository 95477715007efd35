// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	rotatedAgo := func(f *facts, age time.Duration) { f.previousInBundle, f.issuedAt = true, now.Add(-age) }
	tests := map[string]struct {
		change func(*facts)
		want   step
	}{
		"valid certificates are kept":                   {func(*facts) {}, keep},
		"a missing CA is created":                       {func(f *facts) { f.source = noCA }, createCA},
		"a request cannot rotate a missing CA":          {func(f *facts) { f.source, f.rotationRequested = noCA, true }, createCA},
		"a CA that is only in memory is rotated":        {func(f *facts) { f.source = caInMemory }, rotateCA},
		"a request rotates the CA":                      {func(f *facts) { f.rotationRequested = true }, rotateCA},
		"a request does not wait for an overlap":        {func(f *facts) { f.rotationRequested = true; rotatedAgo(f, 0) }, rotateCA},
		"a CA with more than 30 days left is kept":      {func(f *facts) { f.expiresAt = now.Add(rotateBefore + time.Second) }, keep},
		"a CA with 30 days left is rotated":             {func(f *facts) { f.expiresAt = now.Add(rotateBefore) }, rotateCA},
		"a rotation comes before a renewal":             {func(f *facts) { f.expiresAt, f.servingValid = now.Add(time.Hour), false }, rotateCA},
		"an invalid serving certificate is renewed":     {func(f *facts) { f.servingValid = false }, renewServing},
		"the previous CA stays during the overlap":      {func(f *facts) { rotatedAgo(f, overlap-time.Second) }, keep},
		"the previous CA is dropped after the overlap":  {func(f *facts) { rotatedAgo(f, overlap) }, dropPreviousCA},
		"a renewal comes before the end of the overlap": {func(f *facts) { f.servingValid = false; rotatedAgo(f, overlap) }, renewServing},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := facts{now: now, source: caInSecret, issuedAt: now.AddDate(-1, 0, 0), expiresAt: now.AddDate(9, 0, 0), servingValid: true}
			test.change(&f)
			got, note := decide(f)
			if got != test.want {
				t.Errorf("step = %d (%s), want %d", got, note, test.want)
			}
			if (note == "") != (got == keep) {
				t.Errorf("step %d has the note %q, want a note for every change and for nothing else", got, note)
			}
		})
	}
}
