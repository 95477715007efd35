// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// objectReader collects Kubernetes objects. A Deployment is read as a StatefulSet, which has all the
// fields that matter here.
type objectReader struct {
	Setup
	workloads []*appsv1.StatefulSet
	services  []corev1.Service
	others    []string
}

func readObjects(in Input, documents []document) (*Setup, error) {
	r := objectReader{Setup: Setup{Objects: map[Ref]Object{}}}
	r.Rendered = slices.ContainsFunc(documents, func(d document) bool { return bytes.Contains(d.text, []byte("# Source: ")) })
	objects := flatten(documents)
	if err := r.addWorkloads(in, objects); err != nil {
		return nil, err
	}
	for _, object := range objects {
		if namespace := object.GetNamespace(); namespace != "" && r.Namespace != "" && namespace != r.Namespace {
			continue
		}
		if err := r.add(object); err != nil {
			return nil, err
		}
	}
	var names []string
	var router *corev1.Container
	for _, workload := range r.workloads {
		names = append(names, workload.Name)
		switch containers := workload.Spec.Template.Spec.Containers; {
		case gameOf(in, workload) >= 0:
			r.Servers = append(r.Servers, r.server(workload, gameOf(in, workload)))
		case r.addFront(in, r.workload(workload), containers[0].Image):
			router = &containers[0]
		}
	}
	r.route(router)
	if len(r.others) > 0 {
		r.notef("These objects are not converted. Point those that refer to the old pods or Services at the new ones: %s.", strings.Join(r.others, ", "))
	}
	return &r.Setup, cmp.Or(r.explainHelmRelease(objects), in.checkServers(&r.Setup, names))
}

func (r *objectReader) explainHelmRelease(objects []*unstructured.Unstructured) error {
	var commands []string
	for _, object := range objects {
		if object.GetKind() == "HelmRelease" {
			commands = append(commands, renderHelmRelease(object))
		}
	}
	if len(r.Servers) > 0 || len(commands) == 0 {
		return nil
	}
	return fmt.Errorf("a HelmRelease has only the values of a chart; convert what Flux has installed from it:\n  %s", strings.Join(commands, "\n  "))
}

// flatten returns the objects of the documents, and the items of lists in their place.
func flatten(documents []document) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, d := range documents {
		items, isList := d.fields["items"].([]any)
		if !isList {
			items = []any{d.fields}
		}
		for _, item := range items {
			if fields, ok := item.(map[string]any); ok && fields["kind"] != nil {
				objects = append(objects, &unstructured.Unstructured{Object: fields})
			}
		}
	}
	return objects
}

func decode(object *unstructured.Unstructured, into any) error {
	if len(validation.IsDNS1123Subdomain(object.GetName())) > 0 {
		return fmt.Errorf("%s %q has no valid name; if the input is a template, render it first", object.GetKind(), object.GetName())
	}
	encoded, err := json.Marshal(object.Object)
	if err == nil {
		err = json.Unmarshal(encoded, into)
	}
	if err != nil {
		return fmt.Errorf("reading %s %s: %w", object.GetKind(), object.GetName(), err)
	}
	return nil
}

// addWorkloads also finds the namespace of the servers.
func (r *objectReader) addWorkloads(in Input, objects []*unstructured.Unstructured) error {
	for _, object := range objects {
		if kind := object.GetKind(); kind != "Deployment" && kind != "StatefulSet" {
			continue
		}
		workload := &appsv1.StatefulSet{}
		if err := decode(object, workload); err != nil {
			return err
		}
		if len(workload.Spec.Template.Spec.Containers) == 0 {
			return fmt.Errorf("%s %s has no containers; give the whole object", workload.Kind, workload.Name)
		}
		r.workloads = append(r.workloads, workload)
		if gameOf(in, workload) < 0 || workload.Namespace == "" {
			continue
		}
		if r.Namespace = cmp.Or(r.Namespace, workload.Namespace); r.Namespace != workload.Namespace {
			return fmt.Errorf("the servers are in the namespaces %q and %q, and a Network has one; choose the servers of one with --only", r.Namespace, workload.Namespace)
		}
	}
	return checkCount(len(r.workloads))
}

// gameOf returns the index of the game's container, or -1 if the workload is no server.
func gameOf(in Input, workload *appsv1.StatefulSet) int {
	containers := workload.Spec.Template.Spec.Containers
	game := max(0, slices.IndexFunc(containers, func(c corev1.Container) bool { return itzg.IsImage(c.Image) }))
	if !in.isServer(workload.Name, containers[game].Image) {
		return -1
	}
	return game
}

func (r *objectReader) add(object *unstructured.Unstructured) error {
	known := Object{OfRelease: r.ofRelease(object), Data: map[string]string{}}
	var err error
	switch object.GetKind() {
	case "Deployment", "StatefulSet", "Pod", "ReplicaSet", "Namespace":
	case "Service":
		var service corev1.Service
		err = decode(object, &service)
		r.services = append(r.services, service)
	case "ConfigMap":
		var configMap corev1.ConfigMap
		err = decode(object, &configMap)
		known.Data = configMap.Data
		r.Objects[Ref{ConfigMap, configMap.Name}] = known
	case "Secret":
		var secret corev1.Secret
		// A Secret that SOPS has encrypted cannot be read. It then counts as missing from the input.
		if object.Object["sops"] != nil {
			return nil
		}
		err = decode(object, &secret)
		for key, value := range secret.Data {
			known.Data[key] = string(value)
		}
		maps.Copy(known.Data, secret.StringData)
		r.Objects[Ref{Secret, secret.Name}] = known
	case "PersistentVolumeClaim":
		var claim corev1.PersistentVolumeClaim
		err = decode(object, &claim)
		known.Claim = claim.Spec
		r.Objects[Ref{Claim, claim.Name}] = known
	default:
		r.GeneratesSecrets = r.GeneratesSecrets || strings.Contains(object.GetKind(), "Secret") && known.OfRelease
		r.others = append(r.others, object.GetKind()+" "+object.GetName())
	}
	return err
}

func (r *objectReader) ofRelease(object metav1.Object) bool {
	return r.releaseOf(object).Name != "" && object.GetAnnotations()["helm.sh/resource-policy"] != "keep"
}

var chartLabel = regexp.MustCompile(`^(.+?)-(v?\d+\.\d+\.\d+.*)$`)

// releaseOf reads the annotation that Helm sets, and the labels of itzg's chart 5.1.2 and of
// app-template 4.1.1. Only the annotation counts for an object in a cluster, because a
// StatefulSet's claims and the objects of Argo CD have the labels too.
func (r *objectReader) releaseOf(object metav1.Object) Release {
	set := object.GetLabels()
	release := Release{Name: object.GetAnnotations()["meta.helm.sh/release-name"]}
	if object.GetUID() == "" && (r.Rendered || set["heritage"] == "Helm" || set["app.kubernetes.io/managed-by"] == "Helm") {
		release.Name = cmp.Or(release.Name, set["release"], set["app.kubernetes.io/instance"], "RELEASE")
	}
	if match := chartLabel.FindStringSubmatch(cmp.Or(set["helm.sh/chart"], set["chart"])); match != nil && release.Name != "" {
		release.Chart, release.Version = match[1], match[2]
	}
	return release
}

func (r *objectReader) workload(object *appsv1.StatefulSet) Workload {
	workload := Workload{
		Kind: strings.ToLower(object.Kind), Name: object.Name, Replicas: ptr.Deref(object.Spec.Replicas, 1),
		Selector: metav1.FormatLabelSelector(object.Spec.Selector),
	}
	pod := object.Spec.Template
	for _, service := range r.services {
		if len(service.Spec.Selector) == 0 || !labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			continue
		}
		service = *service.DeepCopy()
		for i, port := range service.Spec.Ports {
			service.Spec.Ports[i].TargetPort = intstr.FromInt32(targetOf(port, pod.Spec))
		}
		workload.Services = append(workload.Services, service)
	}
	return workload
}

func targetOf(port corev1.ServicePort, pod corev1.PodSpec) int32 {
	for _, container := range slices.Concat(pod.Containers, pod.InitContainers) {
		for _, open := range container.Ports {
			if open.Name != "" && open.Name == port.TargetPort.StrVal {
				return open.ContainerPort
			}
		}
	}
	return cmp.Or(port.TargetPort.IntVal, port.Port)
}

// toolKey matches the labels and annotations that tie a pod to its old workload.
var toolKey = regexp.MustCompile(`^(app|chart|release|heritage)$|^(app\.kubernetes\.io|(meta\.)?helm\.sh|kubectl\.kubernetes\.io|checksum|argocd\.argoproj\.io|[a-z.]*fluxcd\.io)/`)

// OwnKeys returns the labels or annotations that the owner has chosen, and no tool has added.
func OwnKeys(all map[string]string) map[string]string {
	own := maps.Clone(all)
	maps.DeleteFunc(own, func(key, _ string) bool { return toolKey.MatchString(key) })
	return own
}

func (r *objectReader) server(object *appsv1.StatefulSet, game int) *Server {
	pod := object.Spec.Template
	server := &Server{
		Workload: r.workload(object), Release: r.releaseOf(object),
		Pod: pod.Spec, Labels: OwnKeys(pod.Labels), Annotations: OwnKeys(pod.Annotations),
	}
	for key := range ptr.Deref(object.Spec.Selector, metav1.LabelSelector{}).MatchLabels {
		delete(server.Labels, key)
	}
	containers := pod.Spec.Containers
	server.Pod.Containers = slices.Concat(containers[game:game+1], containers[:game], containers[game+1:])
	if policy := object.Spec.PersistentVolumeClaimRetentionPolicy; policy != nil {
		const deletes = appsv1.DeletePersistentVolumeClaimRetentionPolicyType
		server.DeletesClaims = policy.WhenDeleted == deletes || policy.WhenScaled == deletes
	}
	for _, template := range object.Spec.VolumeClaimTemplates {
		name := fmt.Sprintf("%s-%s-%d", template.Name, object.Name, ptr.Deref(object.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
		if _, known := r.Objects[Ref{Claim, name}]; !known {
			r.Objects[Ref{Claim, name}] = Object{Claim: template.Spec}
		}
		// A template takes precedence over a volume of its name.
		server.Pod.Volumes = slices.DeleteFunc(server.Pod.Volumes, func(v corev1.Volume) bool { return v.Name == template.Name })
		server.Pod.Volumes = append(server.Pod.Volumes, claimVolume(template.Name, name))
	}
	return server
}

func claimVolume(name, claim string) corev1.Volume {
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}}
}

// route reads the annotations of mc-router 442cdae (server/k8s.go), and the router's own settings.
func (r *objectReader) route(container *corev1.Container) {
	router := routerOf(container)
	for _, server := range r.Servers {
		var addresses []string
		for _, service := range server.Services {
			addresses = append(addresses, service.Name)
			if hosts, isDefault := service.Annotations[RouterPrefix+"externalServerName"], service.Annotations[RouterPrefix+"defaultServer"]; hosts+isDefault != "" {
				server.Hosts = append(server.Hosts, splitList(hosts)...)
				server.Default = server.Default || isDefault != ""
				server.SleepSeconds = router.sleepSeconds(service.Annotations[RouterPrefix+"autoScaleDown"])
			}
		}
		router.assign(server, addresses)
	}
	router.report(&r.Setup)
}
