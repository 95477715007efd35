// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"errors"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

func hintsFor(t *testing.T, args ...string) Hints {
	t.Helper()
	flags := pflag.NewFlagSet("orphans", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	return HintsOf(flags)
}

func TestPrintedCommandsTargetSameCluster(t *testing.T) {
	hints := hintsFor(t, "-n", "minecraft", "--context", "the old one", "--token", "hidden", "--kubeconfig", "/a/it's")
	if got, want := hints.Command("other", "get pods"), `kubectl get pods -n other --context='the old one' --kubeconfig='/a/it'\''s'`; got != want {
		t.Errorf("Command() = %s, want %s", got, want)
	}
}

func TestHintsRepeatEveryFlagThatSelectsTheCluster(t *testing.T) {
	hints := hintsFor(t, "--user=u", "--server=s", "--token=hidden", "-n", "mc", "--kubeconfig=k", "--context=x", "--cluster=c")
	if got, want := hints.Command("", "get pods"), "kubectl get pods -n mc --cluster=c --context=x --kubeconfig=k --server=s --user=u"; got != want {
		t.Errorf("Command() = %s, want %s", got, want)
	}
}

func TestCommandsInMessagesTargetSameCluster(t *testing.T) {
	hints := hintsFor(t, "-n", "mc", "--context", "prod")
	for message, want := range map[string]string{
		"first (kubectl get subs -n a), then: kubectl delete csv x -n a": "first (kubectl --context=prod get subs -n a), then: kubectl --context=prod delete csv x -n a",
		"helm uninstall spawnery -n a":                                   "helm --kube-context=prod uninstall spawnery -n a",
		"kubectl spawnery uninstall -n a (again)":                        "kubectl spawnery uninstall --context=prod -n a (again)",
		"kubectl spawnery status -A lists them":                          "kubectl spawnery status --context=prod -A lists them",
		"kubectl spawnery status lists them, and -n selects":             "kubectl spawnery status -n mc --context=prod lists them, and -n selects",
		"kubectl spawnery --help":                                        "kubectl spawnery --context=prod --help",
		"kubectl delete pvc a\nkubectl delete pvc b --context=prod":      "kubectl --context=prod delete pvc a\nkubectl delete pvc b --context=prod",
		"kubectl spawnery doctor -n mc --context=prod":                   "kubectl spawnery doctor -n mc --context=prod",
		"the Helm release may overwhelm it":                              "the Helm release may overwhelm it",
	} {
		got := hints.Complete(message)
		if got != want || hints.Complete(got) != got {
			t.Errorf("Complete(%q) = %q and then %q, want %q", message, got, hints.Complete(got), want)
		}
		if got := hintsFor(t).Complete(message); got != message {
			t.Errorf("without flags, Complete(%q) = %q", message, got)
		}
	}
}

func TestHelmIsNotSentToTheDefaultCluster(t *testing.T) {
	got := hintsFor(t, "--cluster", "prod").Complete("helm uninstall spawnery")
	if want := "helm --kube-context=CONTEXT_OF_THAT_CLUSTER uninstall spawnery"; got != want {
		t.Errorf("Complete() = %q, want %q", got, want)
	}
}

func TestErrorOfSubcommandTargetsSameCluster(t *testing.T) {
	cause := errors.New("no game runs; kubectl spawnery why hub gives the reason")
	root := &cobra.Command{SilenceErrors: true, SilenceUsage: true}
	root.AddCommand(&cobra.Command{Use: "exec", RunE: func(*cobra.Command, []string) error { return cause }})
	NewConnection(genericclioptions.NewConfigFlags(true)).AddFlags(root)
	CompleteErrors(root)
	root.SetArgs([]string{"exec", "--context=prod", "-n", "mc"})
	const want = "no game runs; kubectl spawnery why -n mc --context=prod hub gives the reason"
	if err := root.Execute(); !errors.Is(err, cause) || err.Error() != want {
		t.Errorf("Execute() = %v, want %s", err, want)
	}
}

// The web console shows this line after "Ban an address".
func TestCompleteKeepsAHyphenatedCommandWhole(t *testing.T) {
	got := Hints{}.In("minecraft").Complete("To undo: kubectl spawnery unban-ip 203.0.113.7")
	if want := "To undo: kubectl spawnery unban-ip -n minecraft 203.0.113.7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
