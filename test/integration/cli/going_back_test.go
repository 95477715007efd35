// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	plugin "github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

var _ = Describe("going back", func() {
	const software = `,"software":{"image":"game:old","version":"1.19.4","variables":{"VERSION":"1.19.4","TYPE":"PAPER"}}`
	var n actionNetwork
	BeforeEach(func(ctx SpecContext) {
		n = newBackupNetwork(ctx, env.Namespace(GinkgoTB()))
		n.patchSurvival(ctx, `{"spec":{"replicas":1,"env":[{"name":"MODPACK","value":"a"},{"name":"DB","value":"s3cret"},{"name":"VERSION","value":"26.1.2"}]}}`)
	})
	// runCommand lets each Restore of a command succeed, and returns the command's output.
	runCommand := func(ctx context.Context, args ...string) string {
		GinkgoHelper()
		result := n.start(ctx, args...)
		var out string
		Eventually(func(g Gomega) {
			for _, restore := range n.restores(ctx) {
				status := succeeded + software + `,"claimName":"restored"`
				if restore.ListsWorlds() && *restore.Spec.Source.Ordinal == 0 {
					status += `,"worlds":[{"ordinal":0,"snapshotID":"` + snapshotID + `"}]`
				}
				if restore.Status.Phase == "" {
					setRunStatus(ctx, &restore, status)
				}
			}
			g.Expect(result).To(Receive(&out))
		}, actionTimeout).Should(Succeed())
		return out
	}
	runPatch := func(ctx context.Context, out string) *v1alpha1.ServerGroup {
		GinkgoHelper()
		Expect(out).To(And(ContainSubstring("--type json -p '"), Not(ContainSubstring("s3cret"))))
		patch, _, _ := strings.Cut(strings.Split(out, "--type json -p '")[1], "'")
		group := &v1alpha1.ServerGroup{ObjectMeta: n.meta("survival")}
		Expect(env.Client.Patch(ctx, group, client.RawPatch(types.JSONPatchType, []byte(patch)))).To(Succeed())
		Expect(group.Spec.Image).To(Equal("game:old"))
		Expect(json.Marshal(group.Spec.Env)).To(MatchJSON(`[{"name":"DB","value":"s3cret"},{"name":"VERSION","value":"1.19.4"},{"name":"TYPE","value":"PAPER"}]`))
		return group
	}

	It("needs no ordinal for a server, or for a group with one world", func(ctx SpecContext) {
		for _, line := range []string{"survival-0", "survival --before 3m", "servergroup/survival"} {
			Expect(n.as(ctx, "admin", strings.Fields("restore --wait=false "+line)...)).To(HavePrefix("Created Restore survival-0-"))
		}
		Expect(n.restores(ctx)).To(And(HaveLen(3), HaveEach(And(HaveField("Spec.GroupRef.Name", "survival"), HaveField("Spec.Source.Ordinal", HaveValue(BeZero()))))))
	})

	It("takes the claim and the software back in one edit that is not held", func(ctx SpecContext) {
		setRunStatus(ctx, n.patchSurvival(ctx, "{}"), `"allowedVersion":{"value":"26.1.2","specHash":"a"}`)
		group := runPatch(ctx, runCommand(ctx, "restore", "survival"))
		Expect(group.Spec.Storage.ExistingClaims).To(ConsistOf(HaveField("Name", "restored")))
		Expect(joinable.Allow(authentication.InEffect(group), nil).Value).To(Equal("1.19.4"))
	})

	It("recovers no world before the software is back", func(ctx SpecContext) {
		out := runCommand(ctx, "recover", "survival")
		Expect(out).To(ContainSubstring("error: nothing was restored"))
		Expect(n.restores(ctx)).To(BeEmpty())
		Expect(runPatch(ctx, out).Annotations).To(HaveKey(v1alpha1.AnnotationRecovering))
		Expect(runCommand(ctx, "recover", "survival")).To(HaveSuffix("Restored survival-0 from snapshot 4f1c9a2e.\n"))
	})

	It("recovers a copy with other software, and records its manifest for kubectl apply", func(ctx SpecContext) {
		manifest, err := json.Marshal(map[string]any{
			"apiVersion": v1alpha1.GroupVersion.String(), "kind": "ServerGroup", "metadata": n.meta("trial"), "spec": n.patchSurvival(ctx, "{}").Spec,
		})
		Expect(err).NotTo(HaveOccurred())
		file := filepath.Join(GinkgoT().TempDir(), "trial.json")
		Expect(os.WriteFile(file, manifest, 0o600)).To(Succeed())
		Expect(runCommand(ctx, "recover", "trial", "--source-group=survival", "-f", file)).To(MatchRegexp(`(?s)runs different software.*Restored trial-0`))
		trial := &v1alpha1.ServerGroup{ObjectMeta: n.meta("trial")}
		Expect(env.Client.Get(ctx, client.ObjectKeyFromObject(trial), trial)).To(Succeed())
		Expect(trial.Annotations[corev1.LastAppliedConfigAnnotation]).To(MatchJSON(manifest))
	})

	It("names a Secret that the recovered group lacks", func(ctx SpecContext) {
		n.patchSurvival(ctx, `{"spec":{"envFrom":[{"secretRef":{"name":"mc-passwords"}},{"secretRef":{"name":"extra","optional":true}}]}}`)
		// warningsOf ends the command at its first progress, which follows the warnings.
		warningsOf := func(flags ...string) string {
			running, cancel := context.WithCancel(ctx)
			defer cancel()
			stderr, ended := gbytes.NewBuffer(), make(chan error)
			line := append([]string{"recover", "survival", "--kubeconfig", kubeconfig, "--namespace", n.namespace}, flags...)
			go func() {
				ended <- plugin.Run(running, line, genericiooptions.IOStreams{Out: GinkgoWriter, ErrOut: stderr})
			}()
			Eventually(stderr, actionTimeout).Should(gbytes.Say("Listing the repository"))
			cancel()
			Eventually(ended, actionTimeout).Should(Receive())
			return string(stderr.Contents())
		}
		Expect(warningsOf()).To(And(
			ContainSubstring("Warning: spec.envFrom names Secret mc-passwords, which does not exist. New pods cannot start"), Not(ContainSubstring("extra"))))
		Expect(warningsOf("--as", n.namespace+"-admin")).To(ContainSubstring("Secret mc-passwords. Make sure that it exists."))
		Expect(env.Client.Create(ctx, &corev1.Secret{ObjectMeta: n.meta("mc-passwords")})).To(Succeed())
		Expect(warningsOf()).NotTo(ContainSubstring("mc-passwords"))
	})

	It("fails if the group has started an empty world before its recovery", func(ctx SpecContext) {
		Expect(env.Client.Create(ctx, podspec.BuildDataClaim(n.patchSurvival(ctx, "{}"), 0))).To(Succeed())
		Expect(runCommand(ctx, "recover", "survival")).To(MatchRegexp("error: nothing was restored.* restore survival-0 --snapshot " + snapshotID))
		Expect(n.patchSurvival(ctx, "{}").Annotations).NotTo(HaveKey(v1alpha1.AnnotationRecovering))
		runPatch(ctx, runCommand(ctx, "restore", "survival-0", "--snapshot", snapshotID))
	})
})
