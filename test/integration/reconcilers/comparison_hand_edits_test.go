// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"maps"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// handEdit is made to every Service, budget or NetworkPolicy that it fits.
type handEdit struct {
	name string
	// change edits an object. If it is nil, the object is deleted.
	change func(client.Object)
	stays  []exception
	always bool
}

// ofKind returns a change that leaves the objects of other kinds alone.
func ofKind[P client.Object](change func(P)) func(client.Object) {
	return func(object client.Object) {
		if typed, ok := object.(P); ok {
			change(typed)
		}
	}
}

var chosenNodePorts = exception{`^Service (balanced-proxy|survival-game) spec\.(healthCheckNodePort|ports\.\d\.nodePort)$`, "The API server chooses new node ports."}

var handEdits = []handEdit{
	{name: "a deletion", always: true, stays: []exception{
		{`^Service \S+ spec\.clusterIP`, "The API server chooses a new address."}, chosenNodePorts,
	}},
	{name: "no labels of the manager", change: func(o client.Object) { o.SetLabels(nil) }},
	{name: "a wrong label", change: func(o client.Object) { o.GetLabels()[naming.LabelNetwork] = "other" }},
	{name: "no annotations of the spec", change: func(o client.Object) { o.SetAnnotations(nil) }},
	{
		name: "no owner", change: func(o client.Object) { o.SetOwnerReferences(nil) },
		stays: []exception{{`^NetworkPolicy modded-external metadata\.\w+\.example\.org/tool$`, "An ExternalServer replaces a policy that it does not own."}},
	},

	{name: "another port of a Service", always: true, change: ofKind(func(s *corev1.Service) { s.Spec.Ports[0].Port = 25566 })},
	{name: "another target port", change: ofKind(func(s *corev1.Service) { s.Spec.Ports[0].TargetPort = intstr.FromInt32(1) })},
	{name: "another protocol", change: ofKind(func(s *corev1.Service) { s.Spec.Ports[0].Protocol = corev1.ProtocolUDP })},
	{name: "an additional port", change: ofKind(func(s *corev1.Service) {
		s.Spec.Ports = append(s.Spec.Ports, corev1.ServicePort{Name: "debug", Port: 5005})
	})},
	{name: "another node port", change: ofKind(func(s *corev1.Service) {
		if s.Spec.Type == corev1.ServiceTypeNodePort {
			s.Spec.Ports[0].NodePort++
		}
	})},
	{name: "an additional selector of a Service", change: ofKind(func(s *corev1.Service) { s.Spec.Selector["selects"] = "no-pod" })},
	{name: "another traffic policy", change: ofKind(func(s *corev1.Service) {
		if s.Spec.Type == corev1.ServiceTypeNodePort {
			s.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyCluster
		}
	})},
	{name: "unready addresses", change: ofKind(func(s *corev1.Service) { s.Spec.PublishNotReadyAddresses = true })},
	{
		name: "a field that no spec has", change: ofKind(func(s *corev1.Service) { s.Spec.SessionAffinity = corev1.ServiceAffinityClientIP }),
		stays: []exception{{`^Service \S+ spec\.sessionAffinity`, "The manager does not own this field, so the owner may set it."}},
	},
	{name: "the type LoadBalancer", change: ofKind(func(s *corev1.Service) { s.Spec.Type = corev1.ServiceTypeLoadBalancer })},
	{name: "the type ClusterIP", stays: []exception{chosenNodePorts}, change: ofKind(func(s *corev1.Service) { s.Spec.Type = corev1.ServiceTypeClusterIP })},

	{name: "maxUnavailable in a budget", always: true, change: ofKind(func(b *policyv1.PodDisruptionBudget) {
		b.Spec.MinAvailable, b.Spec.MaxUnavailable = nil, new(intstr.FromInt32(1))
	})},
	{name: "a higher minAvailable", change: ofKind(func(b *policyv1.PodDisruptionBudget) { b.Spec.MinAvailable = new(intstr.FromString("100%")) })},
	{name: "a budget that protects nothing", always: true, change: ofKind(func(b *policyv1.PodDisruptionBudget) {
		b.Spec.MinAvailable, b.Spec.Selector.MatchLabels = new(intstr.FromInt32(0)), map[string]string{"selects": "no-pod"}
	})},
	{name: "the eviction of unready pods", change: ofKind(func(b *policyv1.PodDisruptionBudget) { b.Spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow) })},

	{name: "a rule that admits everyone", always: true, change: ofKind(func(p *networkingv1.NetworkPolicy) {
		p.Spec.Ingress = append(p.Spec.Ingress, networkingv1.NetworkPolicyIngressRule{})
	})},
	{name: "no ingress rule", change: ofKind(func(p *networkingv1.NetworkPolicy) { p.Spec.Ingress = nil })},
	{name: "no egress", change: ofKind(func(p *networkingv1.NetworkPolicy) {
		p.Spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress}
	})},
	{name: "an additional selector of a NetworkPolicy", always: true, change: ofKind(func(p *networkingv1.NetworkPolicy) {
		p.Spec.PodSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: "no-pod", Operator: metav1.LabelSelectorOpExists}}
		p.Spec.PodSelector.MatchLabels["selects"] = "no-pod"
	})},
}

// startEveryChild starts a network with players that has each sort of Service, budget and NetworkPolicy.
func startEveryChild() *simulation {
	GinkgoHelper()
	balanced := &target{kind: "ProxyGroup", name: "balanced", spec: proxyFields + `expose: {type: LoadBalancer, loadBalancer: {annotations: {pool: a}}}`}
	createTargets(theWorld, theHub, theProxies, balanced, theExternal)
	Expect(theProxies.patch(`expose: {type: NodePort, clusterIP: null, nodePort: {port: 30020}}`)).To(Succeed())
	Expect(theWorld.patch(gameLogin + `, expose: {type: LoadBalancer, confirmBypass: true, annotations: {pool: a}}, service: {ports: [{name: map}]}`)).To(Succeed())
	s := newSimulation()
	s.players = 1
	s.settle(aMoment...)
	s.expectHealthy()
	Expect(minAvailable()).To(Equal(1))
	var children []string
	for _, child := range listHealing() {
		children = append(children, kindOf(child)+" "+child.GetName())
	}
	Expect(children).To(ConsistOf(
		"Service front-proxy", "Service balanced-proxy", "Service survival-server", "Service survival-game",
		"PodDisruptionBudget front-proxy", "PodDisruptionBudget balanced-proxy", "PodDisruptionBudget survival-server",
		"PodDisruptionBudget hub-server", "PodDisruptionBudget modded-external",
		"NetworkPolicy survival-server", "NetworkPolicy survival-game", "NetworkPolicy hub-server", "NetworkPolicy modded-external",
	))
	return s
}

// markAsOtherTool adds a label and an annotation that the manager must keep.
func markAsOtherTool(object client.Object) {
	mark := func(entries map[string]string) map[string]string {
		marked := map[string]string{"example.org/tool": "kept"}
		maps.Copy(marked, entries)
		return marked
	}
	object.SetLabels(mark(object.GetLabels()))
	object.SetAnnotations(mark(object.GetAnnotations()))
}

func editEveryChild(changes ...func(client.Object)) {
	GinkgoHelper()
	for _, child := range listHealing() {
		for _, change := range changes {
			change(child)
		}
		Expect(f.Client.Update(f.ctx, child, client.FieldOwner("kubectl-edit"))).To(Succeed())
	}
}

var _ = Describe("Every Service, budget and NetworkPolicy:", Label("comparison"), func() {
	Describe(comparisonTitle("hand edits"), func() {
		for _, e := range sample(handEdits, 2, func(e handEdit) bool { return e.always }) {
			It("comes back after "+e.name, func() {
				s := startEveryChild()
				if e.change != nil {
					editEveryChild(markAsOtherTool)
				}
				before, running := s.snapshot(), runningPods()
				if e.change != nil {
					editEveryChild(e.change, markAsOtherTool)
				} else {
					for _, child := range listHealing() {
						f.delete(child)
					}
				}
				Expect(s.snapshot().changesSince(before)).NotTo(BeEmpty(), "the hand edit changes nothing")
				s.settle(aMoment...)
				expectSame(before, s.snapshot(), e.stays...)
				Expect(s.failure).NotTo(HaveOccurred())
				Expect(runningPods()).To(Equal(running))
			})
		}
	})
})
