// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
)

// defaultAuditPolicy logs the metadata of every request, and the body of writes to
// PersistentVolumeClaims.
const defaultAuditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Request
  verbs: [create, update, patch, delete, deletecollection]
  resources: [{resources: [persistentvolumeclaims, persistentvolumeclaims/*]}]
- level: Metadata
`

// Calls returns the requests for resources that a user has made since the start or the last Reset,
// oldest first.
func (e *Env) Calls(t testing.TB, user string) []auditlog.Call {
	t.Helper()
	return slices.DeleteFunc(e.AllCalls(t), func(call auditlog.Call) bool { return call.User != user })
}

// AllCalls is like Calls, for all users.
func (e *Env) AllCalls(t testing.TB) []auditlog.Call {
	t.Helper()
	calls, err := auditlog.Read(e.auditLog)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(calls, func(call auditlog.Call) bool { return call.Resource == "" || call.At.Before(e.resetAt) })
}

// TailAuditLog returns a reader of the audit log, for a test that reads a long log repeatedly.
func (e *Env) TailAuditLog() *auditlog.Tail { return &auditlog.Tail{Path: e.auditLog} }

func writeAuditPolicy(t testing.TB, policy string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "audit-policy.yaml")
	if err := os.WriteFile(file, []byte(policy), 0o600); err != nil {
		t.Fatalf("writing the audit policy: %v", err)
	}
	return file
}
