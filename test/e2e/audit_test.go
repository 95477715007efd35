// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const managerAccount = "system:serviceaccount:" + framework.SystemNamespace + ":" + framework.Manager

// These specs check the manager's API calls during all earlier specs, so they run last.
var _ = Describe("The manager's ServiceAccount", Label(auditLabel), orderAudit, func() {
	// claimVerbs are the only verbs that the manager may use on PersistentVolumeClaims.
	claimVerbs := []string{"create", "get", "list", "patch", "watch"}

	It("was never denied a call", func(ctx SpecContext) {
		var denied []string
		for _, call := range managerCalls() {
			if call.Forbidden && !cameTooEarly(ctx, call) {
				denied = append(denied, fmt.Sprintf("forbidden: %s %s: %s", call.Verb, call.URI, call.Reason))
			}
			// A denial by an admission policy is checked separately, because such a call has passed
			// authorization and is not marked as Forbidden.
			if call.PolicyFailure != "" {
				denied = append(denied, fmt.Sprintf("denied by a policy: %s %s: %s", call.Verb, call.URI, call.PolicyFailure))
			}
		}
		Expect(denied).To(BeEmpty())
	})

	It("never wrote a user's resource and never deleted a claim", func() {
		readVerbs := []string{"get", "list", "watch"}
		userResources := []string{"networks", "proxygroups", "servergroups", "externalservers"}
		var writes, usedClaimVerbs []string
		for _, call := range managerCalls() {
			isUserResource := call.Group == "spawnery.cloud" && slices.Contains(userResources, call.Resource) && call.Subresource == ""
			if isUserResource && !slices.Contains(readVerbs, call.Verb) {
				writes = append(writes, call.Verb+" "+call.URI)
			}
			if call.Resource == "persistentvolumeclaims" {
				Expect(call.Verb).To(BeElementOf(claimVerbs), call.URI)
				usedClaimVerbs = append(usedClaimVerbs, call.Verb)
			}
		}
		Expect(writes).To(BeEmpty())
		Expect(usedClaimVerbs).To(ContainElement("create"), "the check needs a run in which the manager created a claim")
	})

	It("has exactly five verbs on claims and no wildcard resource", func(ctx SpecContext) {
		rules := kubectl(ctx, "auth", "can-i", "--list", "--as="+managerAccount, inNetwork)
		found := false
		for line := range strings.Lines(rules) {
			Expect(line).NotTo(HavePrefix("*"))
			if strings.HasPrefix(line, "persistentvolumeclaims ") {
				found = true
				verbs := strings.Fields(strings.Trim(line[strings.LastIndex(line, "["):], "[]\n "))
				Expect(verbs).To(ConsistOf(claimVerbs))
			}
		}
		Expect(found).To(BeTrue(), "no rule for persistentvolumeclaims in:\n%s", rules)
	})
})

// apiServerStarts has the periods in which an API server that a spec had restarted was not ready yet.
var apiServerStarts []period

type period struct{ from, to time.Time }

// restartAPIServer returns when the API server is ready again.
func restartAPIServer(ctx context.Context) {
	GinkgoHelper()
	from := time.Now()
	controlCluster(ctx, "component", "restart", "kube-apiserver")
	Eventually(ctx, cluster.Kubectl).WithArguments("", "get", "--raw", "/readyz").WithPolling(time.Second).Should(Equal("ok"))
	apiServerStarts = append(apiServerStarts, period{from, time.Now()})
}

// cameTooEarly reports whether a call reached a starting API server, and would be allowed now. The
// server reads roles and bindings from caches, and denies calls until they are filled. A missing
// binding leaves no reason in the log (kubernetes/kubernetes 03aacde, plugin/pkg/auth/authorizer/rbac).
func cameTooEarly(ctx context.Context, call auditlog.Call) bool {
	GinkgoHelper()
	if !slices.ContainsFunc(apiServerStarts, func(start period) bool { return call.At.After(start.from) && call.At.Before(start.to) }) {
		return false
	}
	target, _, _ := strings.Cut(call.URI, "?")
	if call.Resource != "" {
		target = path.Join(strings.TrimSuffix(call.Resource+"."+call.Group, "."), call.Name)
	}
	scope := "--all-namespaces"
	if call.Namespace != "" {
		scope = "--namespace=" + call.Namespace
	}
	_, err := cluster.Kubectl(ctx, "", "auth", "can-i", call.Verb, target, scope, "--subresource="+call.Subresource, "--as="+call.User)
	GinkgoWriter.Printf("%s %s came while the API server started; allowed now: %t\n", call.Verb, target, err == nil)
	return err == nil
}

// managerCalls returns the calls of the manager's ServiceAccount from the audit logs of all clusters.
func managerCalls() []auditlog.Call {
	GinkgoHelper()
	paths := filepath.SplitList(*auditLogs)
	Expect(paths).NotTo(BeEmpty(), "the flag -audit-logs is missing")
	var all []auditlog.Call
	for _, path := range paths {
		calls, err := auditlog.Read(path)
		Expect(err).NotTo(HaveOccurred())
		calls = slices.DeleteFunc(calls, func(call auditlog.Call) bool { return call.User != managerAccount })
		Expect(calls).NotTo(BeEmpty(), "%s contains no call by %s", path, managerAccount)
		GinkgoWriter.Printf("%s has %d calls by the manager\n", path, len(calls))
		all = append(all, calls...)
	}
	return all
}
