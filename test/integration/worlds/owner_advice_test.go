// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
)

var (
	// suggestion matches a command up to the end of its line or clause. The commands that are left
	// out only read, or never end.
	suggestion = regexp.MustCompile(`kubectl (?:--\S+ )*((?:patch|label|annotate|delete pvc|spawnery (?:backup|drill|restore|recover|start)) ` +
		`(?:'[^']*'|[.,]\S|[^\n.,;'])+)`)
	shellWord   = regexp.MustCompile(`'[^']*'|\S+`)
	placeholder = regexp.MustCompile(`\b[A-Z]{2,}\b`)
	// caution matches the ways in which the product says that a claim may still be wanted.
	caution = regexp.MustCompile(`may hold|# kubectl`)
	// openEntry matches an entry of existingClaims whose ordinal the owner must fill in, unless the
	// text says that it is for another title.
	openEntry = regexp.MustCompile(`Replace ORDINAL [^{]*\{ordinal: ORDINAL, name: "(\S+)"\}`)
	// lossWarning matches the advice to restore a larger snapshot of a world.
	lossWarning = regexp.MustCompile(`Backup ` + groupName + `-(\d+)-\S+ warns: .* but had .* in snapshot ([0-9a-f]{8})`)
)

// suggestedCommands returns the arguments of the complete kubectl commands in a text. It skips a
// paragraph that urges caution.
func suggestedCommands(text string) [][]string {
	var commands [][]string
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		for _, match := range suggestion.FindAllStringSubmatch(paragraph, -1) {
			words := slices.DeleteFunc(shellWord.FindAllString(match[1], -1), func(word string) bool { return strings.HasPrefix(word, "--kubeconfig=") })
			for i := range words {
				words[i] = strings.Trim(words[i], "'")
			}
			if !caution.MatchString(paragraph) && !slices.ContainsFunc(words, placeholder.MatchString) {
				commands = append(commands, words)
			}
		}
	}
	return commands
}

func TestSuggestedCommands(t *testing.T) {
	for text, want := range map[string]string{
		"Delete it: kubectl --kubeconfig=/a.b delete pvc a -n b. Then wait":                     "[[delete pvc a -n b]]",
		`kubectl patch servergroup a -p '{"b":1, "c":2}' --kubeconfig=/TMP`:                     `[[patch servergroup a -p {"b":1, "c":2}]]`,
		"# a may hold the newest world\nkubectl delete pvc a\n\n# b\nkubectl delete pvc b":      "[[delete pvc b]]",
		"kubectl spawnery restore a --title TITLE, kubectl logs -f a; kubectl spawnery drill a": "[[spawnery drill a]]",
	} {
		if got := fmt.Sprint(suggestedCommands(text)); got != want {
			t.Errorf("suggestedCommands(%q) = %s, want %s", text, got, want)
		}
	}
}

// plugin runs kubectl spawnery in this process. The output includes the error.
func (o *owner) plugin(args ...string) (string, error) {
	o.user.record(nil, "kubectl spawnery %s", strings.Join(args, " "))
	ctx, cancel := context.WithTimeout(o.ctx, 2*(*patience))
	defer cancel()
	if o.careless != nil {
		ctx = podexec.WithRunner(ctx, o.careless.exec)
	}
	var output strings.Builder
	err := cli.Run(ctx, slices.Concat(args, []string{"-n", o.namespace, "--kubeconfig", o.tools.kubeconfig}),
		genericiooptions.IOStreams{In: strings.NewReader(""), Out: &output, ErrOut: &output})
	if err != nil {
		fmt.Fprintln(&output, "error:", err)
	}
	o.monitor.record(time.Now(), "plugin: %s", strings.ReplaceAll(strings.TrimSpace(output.String()), "\n", "\n\t\t"))
	o.Expect(ctx.Err()).NotTo(HaveOccurred(), "the command %v does not end", args)
	return output.String(), err
}

// follow runs the commands that a text suggests, and then those that their output suggests.
func (o *owner) follow(text string) {
	for _, command := range suggestedCommands(text) {
		for _, next := range suggestedCommands(o.runSuggested(command)) {
			o.runSuggested(next)
		}
	}
}

func (o *owner) runSuggested(args []string) string {
	o.counters.increment(suggestionsRun)
	o.user.record(nil, "follow the suggestion: kubectl %s", strings.Join(args, " "))
	switch args[0] {
	case "spawnery":
		output, _ := o.plugin(args[1:]...)
		return output
	case "delete":
		o.checkDeletion(args[2])
		o.deleteClaim(args[2])
		return ""
	}
	flags := []string{"--kubeconfig", o.tools.kubeconfig, "--cache-dir", filepath.Join(o.tools.dir, "cache"), "-n", o.namespace}
	output, err := exec.CommandContext(o.ctx, o.tools.kubectl, append(flags, args...)...).CombinedOutput()
	o.Expect(err).NotTo(HaveOccurred(), "a suggested command fails: %s", output)
	return ""
}

func (o *owner) deleteOrphans() {
	output, err := o.plugin("orphans", "--commands")
	o.Expect(err).NotTo(HaveOccurred())
	o.follow(output)
}

// followStatus does what the status command and the group's conditions suggest.
func (o *owner) followStatus() {
	output, _ := o.plugin("status")
	o.follow(output)
	conditions := describeConditions(o.group())
	o.follow(conditions)
	if match := lossWarning.FindStringSubmatch(conditions); match != nil {
		ordinal, _ := strconv.Atoi(match[1])
		if w := o.worldAt(int32(ordinal)); w != nil {
			_ = o.restoreFor(w, groupName, "--snapshot", match[2])
		}
	}
}

// restoreFor runs a restore that is meant for a world, and does what its output says.
func (o *owner) restoreFor(w *world, args ...string) error {
	output, err := o.plugin(append([]string{"restore"}, args...)...)
	o.follow(output)
	if match := openEntry.FindStringSubmatch(output); match != nil {
		o.giveClaim(w, match[1])
	}
	return err
}

func (o *owner) giveClaim(w *world, claim string) {
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { assignClaim(g, w.ordinal, claim) }, "give %s the claim %s", w, claim)
}
