// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 defines the kinds of the spawnery.cloud API group, their validation rules, and
// the conditions and events that the operator reports.
//
// +kubebuilder:object:generate=true
// +groupName=spawnery.cloud
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupName is the API group of every kind in this package.
const GroupName = "spawnery.cloud"

var (
	// GroupVersion is the group and version of every kind in this package.
	GroupVersion = schema.GroupVersion{Group: GroupName, Version: "v1alpha1"}

	// SchemeGroupVersion is an alias of GroupVersion that generated code uses.
	SchemeGroupVersion = GroupVersion

	schemeBuilder = runtime.NewSchemeBuilder(addKnownTypes)

	// AddToScheme registers the kinds of this package with a scheme.
	AddToScheme = schemeBuilder.AddToScheme
)

func addKnownTypes(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(
		GroupVersion,
		&Network{}, &NetworkList{},
		&ProxyGroup{}, &ProxyGroupList{},
		&ServerGroup{}, &ServerGroupList{},
		&Server{}, &ServerList{},
		&ScaleBoost{}, &ScaleBoostList{},
		&WorldAssignment{}, &WorldAssignmentList{},
		&Backup{}, &BackupList{},
		&Restore{}, &RestoreList{},
		&JoinRule{}, &JoinRuleList{},
		&ExternalServer{}, &ExternalServerList{},
		// +kubebuilder:scaffold:scheme
	)
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}
