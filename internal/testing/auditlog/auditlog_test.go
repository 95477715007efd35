// SPDX-License-Identifier: Apache-2.0

package auditlog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func readText(t *testing.T, text string) ([]Call, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "audit.log")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return Read(path)
}

func TestRead(t *testing.T) {
	for name, tc := range map[string]struct {
		log  string
		want []Call
	}{
		"reports the impersonated user": {
			log: `{"verb":"get","user":{"username":"admin"},"impersonatedUser":{"username":"manager"},` +
				`"objectRef":{"apiGroup":"apps","resource":"deployments"},"requestReceivedTimestamp":"2026-01-02T03:04:05.000006Z"}` + "\n",
			want: []Call{{User: "manager", Verb: "get", Group: "apps", Resource: "deployments", At: time.Date(2026, 1, 2, 3, 4, 5, 6000, time.UTC)}},
		},
		"keeps a forbidden call without a resource": {
			log:  `{"requestURI":"/metrics","annotations":{"authorization.k8s.io/decision":"forbid"}}` + "\n",
			want: []Call{{URI: "/metrics", Forbidden: true}},
		},
		"ignores an incomplete last line": {
			log:  `{"verb":"get"}` + "\n" + `{"verb":"li`,
			want: []Call{{Verb: "get"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := readText(t, tc.log)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("calls differ (-want +got):\n%s", diff)
			}
		})
	}
}

func TestReadRejectsADamagedLine(t *testing.T) {
	if _, err := readText(t, "{}\n{\n"); err == nil || !strings.Contains(err.Error(), "line 2") {
		t.Errorf("error = %v, want one that names line 2", err)
	}
}

func TestTailReturnsEachCallOnce(t *testing.T) {
	tail := Tail{Path: filepath.Join(t.TempDir(), "audit.log")}
	var log string
	for _, step := range []struct {
		appended string
		want     []Call
	}{
		{`{"verb":"get"}` + "\n" + `{"verb":"pa`, []Call{{Verb: "get"}}},
		{`tch","responseStatus":{"code":409}}` + "\n", []Call{{Verb: "patch", Code: 409}}},
		{"", nil},
	} {
		log += step.appended
		if err := os.WriteFile(tail.Path, []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := tail.Next()
		if diff := cmp.Diff(step.want, got); err != nil || diff != "" {
			t.Errorf("after appending %q: error %v, calls differ (-want +got):\n%s", step.appended, err, diff)
		}
	}
}
