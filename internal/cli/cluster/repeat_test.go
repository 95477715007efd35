// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"testing"

	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

func TestPrintedCommandsTargetSameCluster(t *testing.T) {
	flags := pflag.NewFlagSet("orphans", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(flags)
	if err := flags.Parse([]string{"-n", "minecraft", "--context", "the old one", "--token", "hidden", "--kubeconfig", "/a/it's"}); err != nil {
		t.Fatal(err)
	}
	if got, want := RepeatFlags(flags), ` --context='the old one' --kubeconfig='/a/it'\''s'`; got != want {
		t.Errorf("RepeatFlags() = %s, want %s", got, want)
	}
}
