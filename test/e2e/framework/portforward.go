// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
)

// PortForward runs kubectl port-forward to a pod's loopback port until ctx ends. It returns the local
// address.
func (c *Cluster) PortForward(ctx context.Context, pod string, port int) (string, error) {
	forward := c.command(ctx, "port-forward", "-n", c.namespace, "pod/"+pod, fmt.Sprintf(":%d", port))
	output, err := forward.StdoutPipe()
	if err != nil {
		return "", fmt.Errorf("forwarding a port of %s: %w", pod, err)
	}
	if err := forward.Start(); err != nil {
		return "", fmt.Errorf("forwarding a port of %s: %w", pod, err)
	}
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if rest, ok := strings.CutPrefix(lines.Text(), "Forwarding from "); ok {
			address, _, _ := strings.Cut(rest, " ")
			go func() {
				_, _ = io.Copy(io.Discard, output)
				_ = forward.Wait()
			}()
			return address, nil
		}
	}
	return "", fmt.Errorf("forwarding a port of %s: kubectl exited: %w", pod, forward.Wait())
}
