// SPDX-License-Identifier: Apache-2.0

package dryrun

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestWhichErrorsAreRefusalsAfterTheStop(t *testing.T) {
	memory := func(size string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}
	}
	old := &corev1.Pod{Spec: corev1.PodSpec{
		InitContainers: []corev1.Container{{RestartPolicy: new(corev1.ContainerRestartPolicyAlways), Resources: corev1.ResourceRequirements{Requests: memory("64Mi")}}},
		Containers:     []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: memory("1Gi"), Limits: memory("2Gi")}}},
	}}
	forbidden := func(text string) error {
		return apierrors.NewForbidden(corev1.Resource("pods"), "survival-0", errors.New(text))
	}
	quota := func(requested, used, limited string) error {
		return forbidden("exceeded quota: small, requested: " + requested + ", used: " + used + ", limited: " + limited)
	}
	for name, test := range map[string]struct {
		err  error
		want bool
	}{
		"no error":                          {nil, false},
		"the old pod is the last that fits": {quota("count/pods=1,pods=1", "count/pods=3,pods=3", "count/pods=3,pods=3"), false},
		"the quota is below its use":        {quota("pods=1", "pods=3", "pods=2"), true},
		"a sidecar's memory is freed too":   {quota("memory=1088Mi", "memory=4Gi", "memory=4Gi"), false},
		"the new pod is too large":          {quota("pods=1,requests.memory=1089Mi", "pods=1,requests.memory=4Gi", "pods=1,requests.memory=4Gi"), true},
		"the same limit":                    {quota("limits.memory=2Gi", "limits.memory=2Gi", "limits.memory=3Gi"), false},
		"a resource that the old pod lacks": {quota("requests.nvidia.com/gpu=1", "requests.nvidia.com/gpu=1", "requests.nvidia.com/gpu=1"), true},
		"a quota that counts no pod":        {quota("pods=1", "pods=0", "pods=0"), true},
		"a quota that counts a smaller pod": {quota("memory=1Gi", "memory=512Mi", "memory=1Gi"), true},
		"a quota requires limits":           {forbidden("failed quota: small: must specify limits.cpu"), true},
		"a webhook without dry runs":        {apierrors.NewBadRequest(`admission webhook "a.example.com" does not support dry run`), false},
		"a webhook denies":                  {apierrors.NewBadRequest(`admission webhook "a.example.com" denied the request: no`), true},
		"a webhook is down":                 {apierrors.NewInternalError(errors.New(`failed calling webhook "a.example.com": EOF`)), true},
		"the API server is down":            {errors.New("connection refused"), false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := IsRefusal(AfterStop(test.err, old)); got != test.want {
				t.Errorf("refusal = %t, want %t", got, test.want)
			}
		})
	}
}
