// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// noSuch is part of each name of an image, a Secret, a ConfigMap or a claim that the kubelet cannot find.
const noSuch = "no-such"

// These pauses let the manager's timers end one after the other.
var (
	aMoment = []time.Duration{15 * time.Second, 90 * time.Second}
	// aRollout outlasts the drain timeouts and the startup deadline.
	aRollout = []time.Duration{15 * time.Second, 6 * time.Minute, 90 * time.Second}
	// anHour also outlasts the retention of a failed server.
	anHour = []time.Duration{15 * time.Second, 6 * time.Minute, 65 * time.Minute, 90 * time.Second}
)

// simulation runs all objects of the spec's namespace. It calls every reconciler, and acts as the kubelet, the
// load balancers, the agents and the proxies. The prepare container is real, and a folder stands for each data volume.
type simulation struct {
	// players is the player count of every server and proxy.
	players int32
	// claims and emptyDirs hold the folders of the data volumes.
	claims    map[string]string
	emptyDirs map[types.UID]string
	proxies   map[types.UID]*simulatedProxy
	// failure joins the errors of the last round of reconciles.
	failure error
}

// simulatedProxy keeps the latest orders that a proxy has received.
type simulatedProxy struct {
	session  *sessions.ProxySession
	settings *agentv1alpha1.ProxySettings
	rules    *agentv1alpha1.JoinRules
}

func newSimulation() *simulation {
	f.kubernetesVersion, f.holdsTrials = fmt.Sprintf("v1.%d.0", env.MinorVersion(GinkgoTB())), true
	return &simulation{claims: map[string]string{}, emptyDirs: map[types.UID]string{}, proxies: map[types.UID]*simulatedProxy{}}
}

func listAll(lists ...client.ObjectList) []client.Object {
	GinkgoHelper()
	var all []client.Object
	for _, list := range lists {
		Expect(f.Client.List(f.ctx, list, client.InNamespace(f.namespace))).To(Succeed())
		Expect(apimeta.EachListItem(list, func(item runtime.Object) error {
			all = append(all, item.(client.Object))
			return nil
		})).To(Succeed())
	}
	return all
}

func listReconciled() []client.Object {
	return listAll(&v1alpha1.NetworkList{}, &v1alpha1.ProxyGroupList{}, &v1alpha1.ServerGroupList{}, &v1alpha1.ServerList{},
		&v1alpha1.ExternalServerList{}, &v1alpha1.BackupList{})
}

// listHealing returns the objects that the manager repairs.
func listHealing() []client.Object {
	return listAll(&corev1.ServiceList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{})
}

func listEverything() []client.Object {
	return slices.Concat(listReconciled(), listHealing(), listAll(&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{},
		&corev1.SecretList{}, &corev1.ServiceAccountList{}, &v1alpha1.ScaleBoostList{}, &v1alpha1.JoinRuleList{}, &v1alpha1.WorldAssignmentList{}))
}

func kindOf(object client.Object) string { return reflect.TypeOf(object).Elem().Name() }

// settle runs the namespace until nothing changes, and does so again after each pause.
func (s *simulation) settle(pauses ...time.Duration) {
	GinkgoHelper()
	s.runUntilQuiet()
	for _, pause := range pauses {
		f.clock.Step(pause)
		s.runUntilQuiet()
	}
}

func (s *simulation) runUntilQuiet() {
	GinkgoHelper()
	var writes []string
	reads.takeWrites()
	for range 40 {
		s.runPods()
		assignLoadBalancers()
		s.reconcileEverything()
		saved := s.answerOrders()
		if writes = reads.takeWrites(); !saved && len(writes) == 0 {
			return
		}
	}
	Fail(fmt.Sprintf("after 40 rounds of reconciles, the manager still writes: %v", writes))
}

func (s *simulation) reconcileEverything() {
	s.failure = nil
	for _, object := range listReconciled() {
		if _, err := f.tryReconcile(object, object.GetName()); err != nil {
			s.failure = errors.Join(s.failure, fmt.Errorf("%s %s: %w", kindOf(object), object.GetName(), err))
		}
	}
	f.takeEvents()
}

func (s *simulation) runPods() {
	GinkgoHelper()
	for _, object := range listAll(&corev1.PodList{}) {
		switch pod := object.(*corev1.Pod); {
		case pod.DeletionTimestamp != nil:
			f.kubelet.removePod(pod.Name)
			f.store.Forget(pod.UID)
		case pod.Spec.NodeName == "":
			s.start(pod)
		case pod.Status.Phase == corev1.PodRunning:
			s.report(pod)
		}
	}
}

func assignLoadBalancers() {
	GinkgoHelper()
	for _, object := range listAll(&corev1.ServiceList{}) {
		if service := object.(*corev1.Service); service.Spec.Type == corev1.ServiceTypeLoadBalancer && len(service.Status.LoadBalancer.Ingress) == 0 {
			service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "203.0.113.20"}}
			Expect(f.Client.Status().Update(f.ctx, service)).To(Succeed())
		}
	}
}

func roleOf(pod *corev1.Pod) naming.Role { return naming.Role(pod.Labels[naming.LabelRole]) }

func (s *simulation) start(pod *corev1.Pod) {
	GinkgoHelper()
	if strings.Contains(pod.Spec.String(), noSuch) {
		f.kubelet.setWaiting(pod.Name, pod.Spec.Containers[0].Name, "CreateContainerConfigError", noSuch+" not found")
		return
	}
	if kubelet.IsTrial(pod) {
		f.kubelet.setPodStatus(pod.Name, func(pod *corev1.Pod) { kubelet.SetEnded(pod, corev1.ContainerStateTerminated{}) })
		return
	}
	if roleOf(pod) == naming.RoleServer {
		if err := s.prepare(pod); err != nil {
			f.kubelet.setExited(pod.Name, naming.ContainerPrepare, corev1.ContainerStateTerminated{ExitCode: 1, Message: err.Error()})
			return
		}
	}
	f.kubelet.setPodStatus(pod.Name, func(pod *corev1.Pod) {
		kubelet.SetReady(pod, "10.0.0.9")
		pod.Status.StartTime = new(metav1.NewTime(f.clock.Now()))
		pod.Status.ContainerStatuses[0].Started = new(true)
	})
	s.report(pod)
}

// prepare runs the pod's prepare container. It then creates the world if there is none, as the game would.
func (s *simulation) prepare(pod *corev1.Pod) error {
	GinkgoHelper()
	container := pod.Spec.InitContainers[slices.IndexFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == naming.ContainerPrepare })]
	variables := map[string]string{}
	for _, variable := range container.Env {
		variables[variable.Name] = strings.ReplaceAll(variable.Value, "$$", "$")
	}
	spec, err := serverspec.Decode([]byte(variables[serverspec.Variable]))
	Expect(err).NotTo(HaveOccurred())
	root, dataDir := GinkgoT().TempDir(), spec.DataDir
	for _, mount := range container.VolumeMounts {
		volume := pod.Spec.Volumes[slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })]
		if mount.MountPath == dataDir {
			spec.DataDir = filepath.Join(s.dataFolder(pod, volume), mount.SubPath)
			Expect(os.MkdirAll(spec.DataDir, 0o755)).To(Succeed())
		}
		Expect(kubelet.WriteFiles(filepath.Join(root, mount.MountPath), filesOf(volume))).To(Succeed())
	}
	// Each pod would otherwise get a random secret.
	runDir := filetree.Tree{"management-secret": strings.Repeat("a", gameconfig.ManagementSecretLength)}.Write(GinkgoT(), filepath.Join(root, serverspec.RunDir))
	err = prepare.Run(f.ctx, prepare.Config{
		Spec: spec, RunDir: runDir, ForwardingDir: filepath.Join(root, serverspec.ForwardingDir), OverlayDir: filepath.Join(root, serverspec.OverlayDir),
		TerminationLog: filepath.Join(root, "note"),
		LookupEnv: func(name string) (string, bool) {
			value, found := variables[name]
			return value, found
		},
	})
	if err == nil {
		filetree.Tree{datadir.MainWorld(os.DirFS(spec.DataDir)) + "/level.dat": ""}.Write(GinkgoT(), spec.DataDir)
	}
	return err
}

func (s *simulation) dataFolder(pod *corev1.Pod, volume corev1.Volume) string {
	claim := volume.PersistentVolumeClaim
	if claim == nil {
		s.emptyDirs[pod.UID] = GinkgoT().TempDir()
		return s.emptyDirs[pod.UID]
	}
	if s.claims[claim.ClaimName] == "" {
		s.claims[claim.ClaimName] = GinkgoT().TempDir()
	}
	return s.claims[claim.ClaimName]
}

// filesOf returns the files of a Secret or a ConfigMap. Other volumes, and a missing ConfigMap, have none.
func filesOf(volume corev1.Volume) map[string]string {
	GinkgoHelper()
	files := map[string]string{}
	switch {
	case volume.Secret != nil:
		for key, value := range get[corev1.Secret](volume.Secret.SecretName).Data {
			files[key] = string(value)
		}
	case volume.ConfigMap != nil && !f.isGone(&corev1.ConfigMap{}, volume.ConfigMap.Name):
		files = get[corev1.ConfigMap](volume.ConfigMap.Name).Data
	}
	return files
}

// report sends the report of a running pod's agent or proxy.
func (s *simulation) report(pod *corev1.Pod) {
	GinkgoHelper()
	group := pod.Labels[naming.LabelGroup]
	if roleOf(pod) == naming.RoleProxy {
		if s.proxies[pod.UID] == nil {
			s.proxies[pod.UID] = &simulatedProxy{session: f.store.OpenProxy(
				sessions.ProxyPod{UID: pod.UID, Pod: f.key(pod.Name), Group: group, Network: "production"},
				&agentv1alpha1.Hello{Version: podRelease, Capabilities: proxyCapabilities})}
		}
		s.proxies[pod.UID].takeOrders()
		report := &agentv1alpha1.ProxyReport{SampledAt: timestamppb.New(f.clock.Now()), Roster: newRoster(int(s.players)), DirectoryRevision: 1 << 60}
		Expect(s.proxies[pod.UID].session.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())
		return
	}
	if f.agents.sessions[pod.UID] == nil {
		f.agents.sessions[pod.UID] = f.store.OpenServer(
			sessions.ServerPod{UID: pod.UID, Server: f.key(pod.Name), Group: group, Network: "production", External: roleOf(pod) == naming.RoleExternal},
			&agentv1alpha1.Hello{Version: podRelease})
	}
	report := readyExternal(s.players)
	report.Slots, report.JoinsOpen = 50, true
	Expect(f.agents.sessions[pod.UID].Receive(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: report}})).To(Succeed())
}

var proxyCapabilities = append(agentv1alpha1.RequiredProxyCapabilities(), agentv1alpha1.CapabilityTicketKey)

// pendingOrders returns the orders that a session has now, without waiting for more.
func pendingOrders[Order any](next func(context.Context) (*Order, error)) []*Order {
	ended, cancel := context.WithCancel(f.ctx)
	cancel()
	var orders []*Order
	for order, err := next(ended); err == nil; order, err = next(ended) {
		orders = append(orders, order)
	}
	return orders
}

func (p *simulatedProxy) takeOrders() {
	for _, order := range pendingOrders(p.session.Next) {
		if settings := order.GetSettings(); settings != nil {
			p.settings = settings
		}
		if rules := order.GetJoinRules(); rules != nil {
			p.rules = rules
		}
	}
}

// answerOrders confirms each order to save a world, and reports whether there was one.
func (s *simulation) answerOrders() bool {
	GinkgoHelper()
	saved := false
	for _, session := range f.agents.sessions {
		for _, order := range pendingOrders(session.Next) {
			if save := order.GetSave(); save != nil {
				result := &agentv1alpha1.ServerMessage_SaveResult{SaveResult: &agentv1alpha1.SaveResult{Id: save.GetId()}}
				Expect(session.Receive(&agentv1alpha1.ServerMessage{Message: result})).To(Succeed())
				saved = true
			}
		}
	}
	return saved
}

// snapshot maps the path of each value, such as "Service front-proxy spec.ports.0.port", to that value.
type snapshot map[string]string

// snapshot records all objects, the prepared files, and what the proxies were told. Of a status, it keeps
// the address and the conditions without their messages, because the rest is history.
func (s *simulation) snapshot() snapshot {
	GinkgoHelper()
	taken, names := snapshot{}, generatedNames()
	for _, object := range listEverything() {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		Expect(err).NotTo(HaveOccurred())
		name := kindOf(object) + " " + object.GetName() + " "
		status, _ := content["status"].(map[string]any)
		content["status"] = map[string]any{"address": status["address"], "phase": status["phase"]}
		for _, condition := range conditionsOf(object) {
			taken[name+"status."+condition.Type] = string(condition.Status) + " " + condition.Reason
		}
		delete(content["metadata"].(map[string]any), "managedFields")
		taken.add(name, content)
		if summary, found := object.GetAnnotations()[joinrules.AnnotationSummary]; found {
			path := name + "metadata.annotations." + joinrules.AnnotationSummary
			delete(taken, path)
			taken.addJSON(path+".", json.RawMessage(summary))
		}
		if folder := s.emptyDirs[object.GetUID()]; folder != "" {
			taken.addFiles(object.GetName(), folder)
		}
		if proxy := s.proxies[object.GetUID()]; proxy != nil {
			proxy.takeOrders()
			taken.addJSON("Orders "+object.GetName()+" ", map[string]any{"settings": proxy.settings, "rules": proxy.rules})
		}
	}
	for claim, folder := range s.claims {
		taken.addFiles(claim, folder)
	}
	renamed := snapshot{}
	for path, value := range taken {
		renamed[names.Replace(path)] = startTimes.ReplaceAllString(names.Replace(value), "")
	}
	return renamed
}

// startTimes matches the times in a pod's spec that order the starts of a world.
var startTimes = regexp.MustCompile(`"(serial|lastReady|watchedSince|backedUpAt)":[^,}]+,?`)

// generatedNames replaces the random names of ephemeral servers and proxies with names such as hub-#1.
func generatedNames() *strings.Replacer {
	var pairs []string
	counts := map[string]int{}
	add := func(name, group string) {
		counts[group]++
		pairs = append(pairs, name, fmt.Sprintf("%s-#%d", group, counts[group]))
	}
	for _, server := range f.get.servers() {
		if server.Spec.Ordinal == nil {
			add(server.Name, server.Spec.GroupRef.Name)
		}
	}
	for _, pod := range f.get.pods(naming.RoleProxy) {
		add(pod.Name, pod.Labels[naming.LabelGroup])
	}
	return strings.NewReplacer(pairs...)
}

func (s snapshot) add(path string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, item := range value {
			s.add(path+key+".", item)
		}
	case []any:
		for i, item := range value {
			s.add(fmt.Sprint(path, i, "."), item)
		}
	default:
		s[strings.TrimSuffix(path, ".")] = fmt.Sprint(value)
		return
	}
	// An empty entry of a list can have a meaning. In a NetworkPolicy, it allows everything.
	if fields, isMap := value.(map[string]any); isMap && len(fields) == 0 {
		s[strings.TrimSuffix(path, ".")] = "{}"
	}
}

func (s snapshot) addJSON(path string, value any) {
	GinkgoHelper()
	document, err := json.Marshal(value)
	Expect(err).NotTo(HaveOccurred())
	var decoded any
	Expect(json.Unmarshal(document, &decoded)).To(Succeed())
	s.add(path, decoded)
}

// creationNotes matches the settings of a world's creation, which its second start records, with or without an edit.
var creationNotes = regexp.MustCompile(`,"creation":\{("[^"]*":"[^"]*",?)*\}`)

// addFiles records properties files by key, because the order of their lines has no meaning.
func (s snapshot) addFiles(volume, folder string) {
	for name, content := range filetree.Read(GinkgoT(), os.DirFS(folder)) {
		path := "File " + volume + " " + name
		if filepath.Base(name) == serverspec.SoftwareFile {
			// The rest of the record is the history of the starts.
			run := lastrun.Load(os.DirFS(filepath.Join(folder, filepath.Dir(name)))).Started
			s[path] = fmt.Sprint(run.Software, run.Mods, run.Game, run.Jars, run.Folder, run.WorldID)
			continue
		}
		if filepath.Ext(name) != ".properties" {
			s[path] = creationNotes.ReplaceAllString(content, "")
			continue
		}
		for key, value := range gameconfig.ReadProperties([]byte(content)) {
			s[path+" "+key] = value
		}
	}
}
