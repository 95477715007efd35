// SPDX-License-Identifier: Apache-2.0

// Package controllers sets up the manager's reconcilers. Each kind has a subpackage, which contains
// its reconciler and the reconciler's RBAC markers. The markers in this file grant the permissions
// that the manager itself needs.
//
// +kubebuilder:rbac:groups=authentication.k8s.io,resources=tokenreviews,verbs=create
// +kubebuilder:rbac:groups=authorization.k8s.io,resources=subjectaccessreviews,verbs=create
//
// The rules for the manager's namespace list resource names, except for create, which RBAC cannot
// limit by name, and for what the ClusterRole grants anyway. They therefore stay harmless
// if a package manager turns this Role into a ClusterRole.
//
// +kubebuilder:rbac:groups="",namespace=spawnery-system,resources=secrets,verbs=create
// +kubebuilder:rbac:groups="",namespace=spawnery-system,resources=secrets,resourceNames=spawnery-manager-tls,verbs=get;update;patch
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=spawnery-system,resources=leases,verbs=create
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=spawnery-system,resources=leases,resourceNames=spawnery-manager,verbs=get;update;patch
package controllers
