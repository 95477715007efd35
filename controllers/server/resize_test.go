// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// status.storageResizeError is limited to 1024 characters. With a longer message, the API server
// would reject the whole status.
func TestResizeErrorFitsStatusAndKeepsAdvice(t *testing.T) {
	tests := map[string]struct {
		message, want, advice string
	}{
		"quota exceeded":        {"exceeded quota: small", "exceeded quota: small. What", "raise that quota."},
		"class cannot expand":   {"the storageclass that provisions the pvc must support resize", "must support resize. What", `StorageClass ""`},
		"permission denied":     {`User "x" cannot patch resource "persistentvolumeclaims"`, "cannot patch", "permissions that its version requires"},
		"other error":           {"no", "no. What", "retries every 30 seconds."},
		"multi-line error":      {"spec is immutable\n-\"a\"\n+\"b\"", "spec is immutable. What", "retries"},
		"long error":            {strings.Repeat("words ", 1000), "words", "retries every 30 seconds."},
		"long multi-byte error": {strings.Repeat("ä", 2000), "ä", "retries every 30 seconds."},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			err := apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, "survival-0-data", errors.New(test.message))
			got := resizeRejectedMessage(err, &corev1.PersistentVolumeClaim{})
			if len(got) > 1024 || !utf8.ValidString(got) {
				t.Errorf("message has %d bytes, valid UTF-8: %t, want at most 1024 valid bytes", len(got), utf8.ValidString(got))
			}
			for _, want := range []string{`"survival-0-data"`, test.want, test.advice} {
				if !strings.Contains(got, want) {
					t.Errorf("message = %q, want it to contain %q", got, want)
				}
			}
		})
	}
}
