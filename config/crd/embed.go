// SPDX-License-Identifier: Apache-2.0

// Package crd embeds generated CRDs for programs that validate manifests without an API server.
package crd

import "embed"

// Bases holds the CustomResourceDefinitions as YAML files, in the folder "bases".
//
//go:embed bases/*.yaml
var Bases embed.FS
