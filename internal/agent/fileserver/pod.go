// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/files"
)

// LeaseSocket is an abstract Unix socket. It needs no writable volume, and only its own pod reaches it.
const LeaseSocket = "@spawnery-files"

// Wait is the main process of a files pod. It returns when files.Lease has passed since the last call of
// Renew, and the pod then ends.
func Wait(ctx context.Context, socket string, clock clock.WithDelayedExecution) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "unix", socket)
	if err != nil {
		return fmt.Errorf("listening for renewals: %w", err)
	}
	end := func() { listener.Close() }
	defer end()
	defer context.AfterFunc(ctx, end)()
	expiry := clock.AfterFunc(files.Lease, end)
	defer expiry.Stop()
	for {
		renewal, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		} else if err != nil {
			return fmt.Errorf("waiting for a renewal: %w", err)
		}
		expiry.Reset(files.Lease)
		renewal.Close()
	}
}

// Renew extends the life of a files pod. In any other pod, it does nothing.
func Renew(ctx context.Context, socket string) {
	if renewal, err := (&net.Dialer{}).DialContext(ctx, "unix", socket); err == nil {
		// Wait closes the connection when it has renewed.
		_, _ = renewal.Read(make([]byte, 1))
		renewal.Close()
	}
}

// CheckSELinux fails if the process's label, in /proc/self/attr/current, has categories. A writable
// mount would then give the volume this pod's label, and lock out the game.
func CheckSELinux(labelFile string) error {
	// Without a security module, the file cannot be read.
	label, _ := os.ReadFile(labelFile)
	if strings.Contains(string(label), ":s0:c") {
		return errors.New("SELinux separates the pods on this node, so a second pod that writes would block the first pod's access to the files; " +
			"stop the world first, or set the Network's defaults.seLinuxLevel")
	}
	return nil
}
