// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// spawnery runs the kubectl plugin as an administrator, in the namespace of the network. It returns
// the standard output. A later -n or --as among the arguments selects another namespace or user.
func spawnery(ctx context.Context, args ...string) (string, error) {
	out, err := spawneryQuietly(ctx, args...)
	GinkgoWriter.Printf("$ kubectl spawnery %s\n%s", strings.Join(args, " "), out)
	return out, err
}

// spawneryQuietly is spawnery without a copy of the output in the spec's log.
func spawneryQuietly(ctx context.Context, args ...string) (string, error) {
	var out bytes.Buffer
	line := append([]string{"--kubeconfig", *kubeconfig, "--namespace", framework.Namespace}, args...)
	err := cli.Run(ctx, line, genericiooptions.IOStreams{In: strings.NewReader(""), Out: &out, ErrOut: GinkgoWriter})
	return out.String(), err
}
