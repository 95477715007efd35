// SPDX-License-Identifier: Apache-2.0

// Command kubectl-spawnery is the kubectl plugin for Spawnery. When it is in PATH, it runs as
// "kubectl spawnery".
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

func main() {
	// The client logs the API server's warnings, which klog writes to stderr.
	log.SetLogger(klog.Background())
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	// A closed terminal ends a command cleanly, unless it runs under nohup.
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	// A second signal ends a command that does not watch its context.
	context.AfterFunc(ctx, stop)
	err := cli.Run(ctx, cli.Arguments(os.Args), genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr})
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "error: %s\n", terminal.CleanLines(err.Error()))
		os.Exit(1)
	}
}
