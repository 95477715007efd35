// SPDX-License-Identifier: Apache-2.0

// Package doctor is the command that checks an installation. Gather reads the cluster once, and the
// checks are pure functions of what it read.
package doctor

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// checks lists the checks in the order of the output, with what each says if it finds nothing.
var checks = []struct {
	name   string
	run    func(*Facts, *findings)
	passed string
}{
	{"crds", checkCRDs, "The CRDs are established and have every field that this kubectl-spawnery plugin knows."},
	{"roles", checkRoles, "The manager has the permissions that it needs, and cannot delete claims."},
	{"manager", checkManagers, "The manager runs."},
	{"certificates", perNamespace(checkCertificates), "The pods have a valid CA certificate for the manager."},
	{"images", perNamespace(checkImages), "No server or proxy has a failed image pull."},
	{"references", perNamespace(checkReferences), "The Secrets, ConfigMaps and claims that the specs name exist."},
	{"storage", perNamespace(checkStorage), "Every world has the storage class and the volume that it needs."},
	{"backups", perNamespace(checkBackups), "No group reports a failed or missed backup."},
	{"quotas", perNamespace(checkQuotas), "The quotas allow one more pod for each group."},
	{"pod-security", perNamespace(checkPodSecurity), "The API server admits the pods of every group."},
	{"addresses", perNamespace(checkAddresses), "Every ProxyGroup and every exposed world has a Service and an address."},
	{"games", perNamespace(checkGames), "Game versions are fixed. Java heaps fit the memory limits. No game is reported as unsupported or unreachable."},
	{"platform", perNamespace(checkPlatform), "The check found no missing settings for this Kubernetes platform."},
	{"velocity", checkVelocity, "velocity.toml routes to the proxies and to each of spec.upstream.entries."},
	{"versions", checkVersions, "Kubernetes, the manager, the kubectl-spawnery plugin, agents and proxies are compatible."},
	{healthCheck, perNamespace(checkHealth), "No other Network, group or server has an Error."},
}

// Diagnose runs all checks. A check passes only if it found nothing and skipped nothing.
func Diagnose(facts *Facts) Diagnosis {
	var diagnosis Diagnosis
	for _, check := range checks {
		if check.name == "velocity" && !facts.usesVelocity() {
			continue
		}
		var found findings
		check.run(facts, &found)
		if check.name == healthCheck {
			found = slices.DeleteFunc(found, diagnosis.hasFailed)
		}
		if len(found) == 0 {
			found = findings{{Result: Passed, Message: check.passed}}
		}
		for _, finding := range found {
			finding.Check = check.name
			diagnosis.Findings = append(diagnosis.Findings, finding)
		}
	}
	return diagnosis
}

func perNamespace(check func(*Facts, *Namespace, *findings)) func(*Facts, *findings) {
	return func(facts *Facts, found *findings) {
		found.skip(facts.NamespacesGap)
		for _, namespace := range facts.Namespaces {
			check(facts, namespace, found)
		}
	}
}

// NewCommand returns the doctor command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var allNamespaces bool
	var velocityConfig string
	var format terminal.Format
	cmd := &cobra.Command{
		Use:   "doctor [-n NAMESPACE | -A] [--velocity-config FILE]",
		Short: "Check the installation and suggest a fix for each problem",
		Long: "Checks the CRDs, the manager and its roles, certificates, images, references, storage classes, backups,\n" +
			"quotas, Pod Security, Service addresses, games, the platform, versions and the errors that status reports.\n" +
			"It does not change anything. Of the Secrets that a spec names, it requests only the metadata.\n" +
			"A check that you lack permission to run is shown as skipped. The exit code is 1 if a check fails.",
		Example:           "  kubectl spawnery doctor -n minecraft\n  kubectl spawnery doctor -A -o json",
		Args:              cluster.Arguments(),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: connection.Run(func(cmd *cobra.Command, client *cluster.Client, _ []string) error {
			config, err := readVelocityConfig(velocityConfig, cmd.InOrStdin())
			if err != nil {
				return err
			}
			facts, err := Gather(cmd.Context(), client, allNamespaces)
			if err != nil {
				return err
			}
			facts.Velocity = config
			diagnosis, out := Diagnose(facts), cmd.OutOrStdout()
			hints := cluster.HintsOf(cmd.Flags())
			for i := range diagnosis.Findings {
				finding := &diagnosis.Findings[i]
				finding.Message, finding.Remedy = hints.Complete(finding.Message), hints.Complete(finding.Remedy)
			}
			err = format.Print(out, diagnosis, func() string { return diagnosis.Text(terminal.ColoursFor(out)) })
			if err == nil && diagnosis.count(Failed) > 0 {
				return errors.New("a check failed")
			}
			return err
		}),
	}
	cmd.Flags().BoolVarP(&allNamespaces, "all-namespaces", "A", false, "check the networks of all namespaces")
	cmd.Flags().StringVar(&velocityConfig, "velocity-config", "", "compare this velocity.toml with the ProxyGroups; - reads from stdin")
	format.AddFlag(cmd)
	return cmd
}
