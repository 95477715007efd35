// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const checkedWorld = "survival-0"

// dryRuns counts the dry runs of pods, and can answer them with an error.
type dryRuns struct {
	client.Client

	count  int
	answer error
	// only limits answer to the pod with this name, unless it is empty.
	only string
}

func (d *dryRuns) Create(ctx context.Context, object client.Object, options ...client.CreateOption) error {
	if _, isPod := object.(*corev1.Pod); isPod && slices.Contains(options, client.CreateOption(client.DryRunAll)) {
		if d.count++; d.answer != nil && (d.only == "" || d.only == object.GetName()) {
			return d.answer
		}
	}
	return d.Client.Create(ctx, object, options...)
}

func watchDryRuns() *dryRuns {
	watched := &dryRuns{Client: f.cache.Client}
	f.cache.Client = watched
	return watched
}

func checkRestart(c client.Client) error {
	return worlds.CheckStop(f.ctx, c, get[v1alpha1.Server](checkedWorld), ordinals.ForRestartCommand)
}

// withoutPodCreation returns the client of a user who can rely only on the manager's dry runs.
func withoutPodCreation() client.Client {
	return &dryRuns{Client: f.Client, answer: apierrors.NewForbidden(corev1.Resource("pods"), checkedWorld, errors.New(`User "staff" cannot create resource "pods"`))}
}

func requestMemory(size string) func(*v1alpha1.ServerGroupSpec) {
	return func(spec *v1alpha1.ServerGroupSpec) {
		spec.Resources = &corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: *quantity(size)}}
	}
}

// fillQuotaOfTwoWorlds leaves no room beside a world with 1Gi, a world with 2Gi, and their agents.
func fillQuotaOfTwoWorlds() {
	GinkgoHelper()
	full := corev1.ResourceList{corev1.ResourcePods: *quantity("2"), corev1.ResourceRequestsMemory: *quantity("3500Mi")}
	f.admission.createQuota("full", full, full)
	f.admission.waitForRefusal(newProbePod(), "quota")
}

func freezeWorld(name string) {
	GinkgoHelper()
	report := hungGameReport()
	report.SilentSeconds = 300
	f.agents.sendSampledAt(name, report, f.clock.Now().Add(-time.Minute))
	f.markPodNotReady(name)
}

var _ = Describe("The dry run before a world stops", Label("servergroup", "server"), func() {
	var runs *dryRuns
	accepted := func() string { return f.get.groupCondition("survival", "Accepted") }
	after := func(step time.Duration) {
		GinkgoHelper()
		f.clock.Step(step)
		f.reportAndReconcile(checkedWorld, 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}
	removeLimit := func() {
		GinkgoHelper()
		f.delete(get[corev1.LimitRange]("tiny"))
		Eventually(func() error {
			pod := newProbePod()
			pod.Namespace = f.namespace
			return f.Client.Create(f.ctx, pod, client.DryRunAll)
		}, 40*time.Second, 20*time.Millisecond).Should(Succeed())
	}

	BeforeEach(func() {
		group := newPersistentGroup(1)
		requestMemory("1Gi")(&group.Spec)
		f.createNetworkWith(group)
		f.startServer(checkedWorld, 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
		runs = watchDryRuns()
	})

	It("is not made for a healthy world, or for one that its owner stops", func() {
		f.admission.limitPodMemory()
		after(time.Hour)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.StoppedOrdinals = []int32{0} })
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
		Expect(runs.count).To(BeZero())
	})

	It("keeps the world, quotes the refusal, and finds a repair that changes no spec", func() {
		f.admission.limitPodMemory()
		f.changeSurvivalImage()
		Expect(f.reconcileUntilStable(serverGroupKind, "survival").RequeueAfter).To(And(BeNumerically(">", 0), BeNumerically("<=", stopcheck.RetryInterval)))
		Expect(accepted()).To(MatchRegexp("^False PodRefused: .*next pod of survival-0.*maximum memory usage"))
		Expect(f.get.health(serverGroupKind, "survival")).To(HavePrefix("Failed"))
		Expect(checkRestart(withoutPodCreation())).To(MatchError(ContainSubstring("maximum memory usage")))
		after(stopcheck.RetryInterval / 2)
		Expect(runs.count).To(Equal(1))
		Expect(f.get.terminatingServers()).To(BeEmpty())

		removeLimit()
		after(stopcheck.RetryInterval / 2)
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
		Expect(accepted()).To(HavePrefix("True"))
		Expect(f.get.groupStatus("survival").StartProblem).To(BeEmpty())
	})

	It("reports an edit at once although its rollout is deferred, and tries again when the time comes", func() {
		f.reportAndReconcile(checkedWorld, 1)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.DeferUpdate.Until = v1alpha1.UntilEmpty
			spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("1Mi")}
		})
		Expect(accepted()).To(MatchRegexp("^False PodRefused: .*less than or equal to memory limit"))
		f.editSurvival(requestMemory("2Gi"))
		Expect(accepted()).To(HavePrefix("True"))

		f.admission.limitPodMemory()
		after(time.Second)
		after(time.Hour)
		Expect(accepted()).To(HavePrefix("False PodRefused"))
		Expect(f.get.terminatingServers()).To(BeEmpty())
	})

	It("keeps a world awake that could not wake again, also under a new manager", func() {
		f.admission.limitPodMemory()
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Sleep.AfterSeconds = 60 })
		for range 3 {
			after(2 * time.Minute)
		}
		Expect(accepted()).To(HavePrefix("False PodRefused"))
		f.restartManager()
		f.reconcile(serverGroupKind, "survival")
		Expect(accepted()).To(HavePrefix("False PodRefused"))
		Expect(f.get.retireReason(checkedWorld)).To(BeEmpty())
	})

	DescribeTable("counts the room that the old pod frees in a quota", func(request string, fits bool) {
		full := corev1.ResourceList{corev1.ResourcePods: *quantity("1"), corev1.ResourceRequestsMemory: *quantity("2Gi")}
		f.admission.createQuota("full", full, full)
		f.admission.waitForRefusal(newProbePod(), "quota")
		f.editSurvival(requestMemory(request))
		Expect(f.isDeleted(serverKind, checkedWorld)).To(Equal(fits), accepted())
		Expect(strings.HasPrefix(accepted(), "False QuotaExceeded")).To(Equal(!fits), accepted())
	}, Entry("for a smaller pod", "1000Mi", true), Entry("for a larger pod", "1100Mi", false))

	DescribeTable("frees no room in a quota that does not count the old pod", func(pods string, scoped bool) {
		const class = "system-cluster-critical"
		full := corev1.ResourceList{corev1.ResourcePods: *quantity(pods)}
		quota := &corev1.ResourceQuota{Name: "full", Spec: corev1.ResourceQuotaSpec{Hard: full}}
		if scoped {
			quota.Spec.ScopeSelector = &corev1.ScopeSelector{MatchExpressions: []corev1.ScopedResourceSelectorRequirement{{
				ScopeName: corev1.ResourceQuotaScopePriorityClass, Operator: corev1.ScopeSelectorOpIn, Values: []string{class},
			}}}
		}
		f.create(quota)
		quota.Status.Hard, quota.Status.Used = full, full
		Expect(f.Client.Status().Update(f.ctx, quota)).To(Succeed())
		probe := newProbePod()
		probe.Spec.PriorityClassName = class
		f.admission.waitForRefusal(probe, "exceeded quota")

		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Scheduling = &v1alpha1.Scheduling{PriorityClassName: class} })
		Expect(f.isDeleted(serverKind, checkedWorld)).To(Equal(!scoped), accepted())
		Expect(strings.HasPrefix(accepted(), "False QuotaExceeded")).To(Equal(scoped), accepted())
	},
		Entry("if the new priority class allows no pod", "0", true),
		Entry("if another pod fills the quota of that class", "1", true),
		Entry("but frees it in a quota for every class", "1", false),
	)

	DescribeTable("does not hold the other worlds of the group", func(refuse func()) {
		const other = "survival-1"
		restartOther := func(c client.Client) error {
			return worlds.CheckStop(f.ctx, c, get[v1alpha1.Server](other), ordinals.ForRestartCommand)
		}
		f.reportAndReconcile(checkedWorld, 1)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Replicas, spec.DeferUpdate.Until, spec.Sleep.AfterSeconds = new(int32(2)), v1alpha1.UntilEmpty, 600
			requestMemory("2Gi")(spec)
		})
		f.startServer(other, 0)
		refuse()
		reportAfter := func(step time.Duration) {
			f.clock.Step(step)
			f.reportAndReconcile(checkedWorld, 0)
			f.reportAndReconcile(other, 0)
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
		reportAfter(time.Second)
		reportAfter(5 * time.Minute)
		Expect(accepted()).To(MatchRegexp("^False .*next pod of survival-0"))

		By("letting commands restart or start another world")
		Expect(checkRestart(f.Client)).To(MatchError(ContainSubstring("next pod of survival-0")))
		Expect(restartOther(f.Client)).To(Succeed())
		Expect(restartOther(withoutPodCreation())).To(MatchError(ContainSubstring("next pod of survival-0")))
		Expect(stopcheck.Observer{Client: f.Client}.ObserveGroup(f.ctx, get[v1alpha1.ServerGroup]("survival"))).To(HaveField("Problem", ""))

		By("letting it sleep")
		reportAfter(10 * time.Minute)
		Expect(f.get.retireReason(other)).To(BeEquivalentTo(v1alpha1.RetireSleep))
		Expect(f.get.retireReason(checkedWorld)).To(BeEmpty())
		Expect(f.isDeleted(serverKind, checkedWorld)).To(BeFalse())
		Expect(f.get.groupStatus("survival").RefusedServer).To(Equal(checkedWorld))
	},
		Entry("if a quota has room for one larger pod only", fillQuotaOfTwoWorlds),
		Entry("if a webhook denies one pod", func() {
			runs.only, runs.answer = checkedWorld, apierrors.NewBadRequest(`admission webhook "a.example.com" denied the request: no`)
		}),
	)

	It("does not keep the frozen game of a world that fits a quota", func() {
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas = new(int32(2)) })
		f.startServer("survival-1", 0)
		f.editSurvival(requestMemory("2Gi"))
		Expect(f.get.terminatingServers()).To(ConsistOf("survival-1"))
		f.forceDelete(get[v1alpha1.Server]("survival-1"))
		f.kubelet.removePod("survival-1")
		f.reconcileUntilStable(serverGroupKind, "survival")
		f.startServer("survival-1", 0)
		fillQuotaOfTwoWorlds()
		after(time.Second)
		Expect(accepted()).To(MatchRegexp("^False QuotaExceeded: .*next pod of survival-0"))
		freezeWorld("survival-1")
		Expect(f.isDeleted(&corev1.Pod{}, "survival-1")).To(BeTrue())
	})

	It("does not count a webhook that cannot do dry runs", func() {
		runs.answer = apierrors.NewBadRequest(`admission webhook "old.example.com" does not support dry run`)
		f.changeSurvivalImage()
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	It("stops nothing while the API server gives no answer", func() {
		runs.answer = apierrors.NewServiceUnavailable("try later")
		edit("survival", func(g *v1alpha1.ServerGroup) { requestMemory("2Gi")(&g.Spec) })
		Expect(f.tryReconcile(serverGroupKind, "survival")).Error().To(MatchError(ContainSubstring("try later")))
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(accepted()).To(HavePrefix("True"))
		runs.answer = nil
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(ConsistOf(checkedWorld))
	})

	It("is made for each of two worlds that fall asleep together", func() {
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas = new(int32(2)) })
		f.startServer("survival-1", 0)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Sleep.AfterSeconds = 60 })
		f.clock.Step(2 * time.Minute)
		f.reportAndReconcile(checkedWorld, 0)
		f.reportAndReconcile("survival-1", 0)
		runs.count = 0
		f.reconcile(serverGroupKind, "survival")
		Expect([]any{f.get.retireReason(checkedWorld), f.get.retireReason("survival-1")}).To(HaveEach(Not(BeEmpty())))
		Expect(runs.count).To(Equal(2))
	})

	It("protects the world from a policy that is newer than its pod", func() {
		f.admission.limitPodMemory()
		Expect(checkRestart(f.Client)).To(MatchError(ContainSubstring("maximum memory usage")))
		freezeWorld(checkedWorld)
		Expect(runs.count).To(Equal(1))
		f.clock.Step(10 * time.Minute)
		freezeWorld(checkedWorld)
		Expect(f.get.serverCondition(checkedWorld, "Ready")).To(MatchRegexp("Its pod is not replaced.*maximum memory usage"))
		Expect(f.isDeleted(&corev1.Pod{}, checkedWorld)).To(BeFalse())
	})
})

// unaccepted is one way to make a group with a running world report Accepted=False.
type unaccepted struct {
	reason, name string
	// before changes the group before its world starts. It may be nil.
	before func(*v1alpha1.ServerGroupSpec)
	cause  func()
	// returns is true if the group still replaces a Server that is gone.
	returns bool
}

func survivalEdit(change func(*v1alpha1.ServerGroupSpec)) func() {
	return func() { edit("survival", func(g *v1alpha1.ServerGroup) { change(&g.Spec) }) }
}

func exposeGame(spec *v1alpha1.ServerGroupSpec) {
	spec.Server.Authentication, spec.Expose.Type = v1alpha1.AuthenticationGame, v1alpha1.ServiceNodePort
}

func closeExposedService() {
	f.create(&v1alpha1.JoinRule{Name: "members", Spec: v1alpha1.JoinRuleSpec{
		NetworkRef: get[v1alpha1.ServerGroup]("survival").Spec.NetworkRef, Type: v1alpha1.JoinRuleAllowlistOnly,
	}})
}

// takeName makes a child of the group belong to someone else.
func takeName[T any, P pointerTo[T]](name string) func() {
	return func() { edit(name, func(child P) { child.SetOwnerReferences(nil); child.SetLabels(nil) }) }
}

func unacceptedGroups() []unaccepted {
	version := func(value string) func(*v1alpha1.ServerGroupSpec) {
		return func(spec *v1alpha1.ServerGroupSpec) { spec.Env = []v1alpha1.EnvVar{{Name: "VERSION", Value: &value}} }
	}
	grow := survivalEdit(func(spec *v1alpha1.ServerGroupSpec) { spec.Replicas = new(int32(2)) })
	then := func(first, second func()) func() { return func() { first(); second() } }
	return []unaccepted{
		{reason: v1alpha1.ReasonNetworkNotFound, cause: func() { f.forceDelete(get[v1alpha1.Network]("production")) }},
		{reason: v1alpha1.ReasonNetworkNotAccepted, cause: func() {
			network := get[v1alpha1.Network]("production")
			network.Status.Conditions = nil
			Expect(f.Client.Status().Update(f.ctx, network)).To(Succeed())
		}},
		{reason: v1alpha1.ReasonPodRefused, cause: then(func() { f.admission.limitPodMemory() }, survivalEdit(requestMemory("2Gi")))},
		{reason: v1alpha1.ReasonInvalidMount, cause: survivalEdit(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/server.properties", Secret: v1alpha1.LocalReference{Name: "store"}}}
		})},
		{reason: v1alpha1.ReasonTemplateUnsupported, cause: survivalEdit(func(spec *v1alpha1.ServerGroupSpec) {
			f.kubernetesVersion, spec.Server.Template = "v1.34.2", templateLayers(true)
		})},
		{reason: v1alpha1.ReasonVersionHeld, before: version("26.1.2"), cause: then(survivalEdit(version("99.1")), survivalEdit(requestMemory("2Gi")))},
		{reason: v1alpha1.ReasonAuthenticationUnsupported, name: "with two worlds", before: exposeGame, cause: grow},
		{reason: v1alpha1.ReasonNamespaceTerminating, cause: then(func() {
			f.delete(&corev1.Namespace{Name: f.namespace})
			f.admission.waitForRefusal(newProbePod(), "being terminated")
		}, grow)},
		{reason: v1alpha1.ReasonPermissionDenied, name: "for Servers", cause: then(func() { restrictPermissions() }, grow)},
		{reason: v1alpha1.ReasonQuotaExceeded, name: "for every pod", cause: then(func() {
			f.admission.createQuota("pods", zeroPods(), corev1.ResourceList{corev1.ResourcePods: *quantity("1")})
			f.admission.waitForRefusal(newProbePod(), "exceeded quota")
		}, survivalEdit(requestMemory("2Gi")))},

		{reason: v1alpha1.ReasonPermissionDenied, name: "for budgets", returns: true, cause: func() {
			f.delete(get[policyv1.PodDisruptionBudget]("survival-server"))
			restrictPermissions(rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"servers", "pods"}, Verbs: []string{"create"}})
		}},
		{reason: v1alpha1.ReasonQuotaExceeded, name: "for budgets", returns: true, cause: func() {
			none := corev1.ResourceList{"count/poddisruptionbudgets.policy": *quantity("0")}
			f.delete(get[policyv1.PodDisruptionBudget]("survival-server"))
			f.admission.createQuota("budgets", none, none)
			f.admission.waitForRefusal(&policyv1.PodDisruptionBudget{Name: "probe"}, "exceeded quota")
		}},
		{reason: v1alpha1.ReasonAuthenticationUnsupported, name: "for expose alone", returns: true, cause: survivalEdit(func(spec *v1alpha1.ServerGroupSpec) {
			spec.Expose.Type = v1alpha1.ServiceNodePort
		})},
		{reason: v1alpha1.ReasonServerNameTaken, returns: true, cause: then(func() { createForeignServer("survival-1") }, grow)},
		{reason: v1alpha1.ReasonBudgetRefused, returns: true, cause: takeName[policyv1.PodDisruptionBudget]("survival-server")},
		{reason: v1alpha1.ReasonPolicyRefused, returns: true, cause: takeName[networkingv1.NetworkPolicy]("survival-server")},
		{reason: v1alpha1.ReasonServiceRefused, returns: true, before: exposeGame, cause: takeName[corev1.Service](naming.ExposedName("survival"))},
		{reason: v1alpha1.ReasonConfirmationRequired, returns: true, before: exposeGame, cause: closeExposedService},
	}
}

var _ = Describe("A command in a group that is not Accepted", Label("servergroup", "server"), func() {
	start := func(change func(*v1alpha1.ServerGroupSpec)) {
		GinkgoHelper()
		group := newPersistentGroup(1)
		if change != nil {
			change(&group.Spec)
		}
		f.createNetworkWith(group)
		f.startServer(checkedWorld, 1)
		f.reconcileUntilStable(serverGroupKind, "survival")
	}

	It("is tested for every reason", func() {
		for _, row := range catalogue.Conditions() {
			// A world that is down gets a pod whatever its trial has shown, so trial_test.go has that reason.
			if row.Kind == "ServerGroup" && row.Reason != v1alpha1.ReasonTrialFailed && row.Type == v1alpha1.ConditionAccepted && row.Status == metav1.ConditionFalse {
				Expect(slices.ContainsFunc(unacceptedGroups(), func(u unaccepted) bool { return u.reason == row.Reason })).To(BeTrue(), row.Reason)
			}
		}
	})

	for _, u := range unacceptedGroups() {
		It("refuses exactly if the world would not return: "+u.reason+" "+u.name, func() {
			start(u.before)
			u.cause()
			f.reconcileUntilStable(serverGroupKind, "survival")
			f.reconcile(serverGroupKind, "survival")
			Expect(f.get.groupCondition("survival", "Accepted")).To(HavePrefix("False " + u.reason))
			Expect(f.get.terminatingServers()).To(BeEmpty())
			for _, c := range []client.Client{f.Client, withoutPodCreation()} {
				err := checkRestart(c)
				Expect(err == nil).To(Equal(u.returns), "the command's answer is: %v", err)
			}

			f.forceDelete(get[v1alpha1.Server](checkedWorld))
			f.kubelet.removePod(checkedWorld)
			f.restartManager()
			f.reconcileUntilStable(serverGroupKind, "survival")
			if !f.isGone(serverKind, checkedWorld) {
				f.reconcileUntilStable(serverKind, checkedWorld)
			}
			Expect(f.isGone(&corev1.Pod{}, checkedWorld)).To(Equal(!u.returns), "whether the world has no new pod")
		})
	}

	It("does not keep a frozen game if only the expose Service is closed", func() {
		start(exposeGame)
		closeExposedService()
		f.reconcileAndExpect(serverGroupKind, "survival", "Accepted", "False ConfirmationRequired")
		freezeWorld(checkedWorld)
		Expect(f.isDeleted(&corev1.Pod{}, checkedWorld)).To(BeTrue())
	})
})
