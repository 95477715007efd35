// SPDX-License-Identifier: Apache-2.0

//go:build tiers

package tiers_test

// exceptions has the tests that neither tier runs, each with its reason. A key is a file, or the text
// of a container of specs. Go's Benchmark functions are exceptions too.
var exceptions = map[string]string{
	"The time to wake a world":        "It is a benchmark: make bench-wake.",
	"The speed of files":              "It is a benchmark: make bench-files.",
	"The downtime of a move":          "It is a benchmark: make e2e RUN='The downtime of a move'.",
	"The downtime of a restore":       "It is a benchmark: make bench-restore.",
	"The downtime of an update":       "It is a benchmark: make bench-update.",
	"The time to recover":             "It is a benchmark: make bench-crashes.",
	"internal/proxy/load_test.go":     "Its thousand players are a benchmark: make bench RUN=proxy.",
	"internal/proxy/velocity_test.go": "It needs Velocity, which none of our sources of programs has.",
	"test/browser/demo_test.go":       "It takes the manual's pictures: make ui-screenshots.",
}

// conditional has the other files with a test that can skip itself, each with a command in which that
// test runs on a usual machine.
var conditional = map[string]string{
	"cmd/agent/gameimage_test.go":                         "run-tests.sh short",
	"cmd/proxy/dualstack_test.go":                         "run-tests.sh short",
	"internal/agent/layers/layers_test.go":                "run-tests.sh short",
	"internal/agent/layers/updates_test.go":               "run-tests.sh short",
	"internal/backup/runner/calendar_test.go":             "run-tests.sh restic",
	"internal/backup/runner/commands_test.go":             "run-tests.sh restic",
	"internal/backup/runner/drill_test.go":                "run-tests.sh restic",
	"internal/backup/runner/harness_test.go":              "run-tests.sh restic",
	"internal/cli/ui/ui_test.go":                          "run-tests.sh short",
	"internal/minecraft/protocol/cfb8_test.go":            "run-tests.sh short",
	"internal/minecraft/protocol/cfb8batch_amd64_test.go": "run-tests.sh short",
	"internal/proxy/player/relay/fuzz_test.go":            "run-tests.sh short",
	"internal/proxy/player/relay/relay_test.go":           "run-tests.sh short",
	"internal/proxy/soak_test.go":                         "run-tests.sh soak",
	"test/integration/rbac/fixture_test.go":               "run-tests.sh envtest",
	"test/integration/worlds/worlds_test.go":              "run-tests.sh worlds",
	"test/packaging/olm/olm_test.go":                      "run-tests.sh olm",
	"test/packaging/released/released_test.go":            "run-tests.sh released",
}

// withoutPart has the folders whose packages no part of make nightly depends on, except for race. Only
// CI or a benchmark uses them.
var withoutPart = []string{
	"api/agent/v1alpha1/released", "hack/dashboards", "hack/flags", "hack/imports", "hack/lines", "hack/links", "hack/pins",
	"hack/reference-docs", "hack/split-roles", "hack/suites", "hack/tiers", "hack/trim-crds", "hack/upstream", "tools/crdify", "tools/lint",
	"test/agentbench", "test/backupbench", "test/compat", "test/javareaders", "test/proxybench", "test/scale", "test/starts", "test/stored",
	"test/integration/cli", "test/integration/decoding", "test/integration/doctor", "test/integration/operator", "test/integration/rbac",
}
