// SPDX-License-Identifier: Apache-2.0

// Command demo shows Spawnery's features on a real Kubernetes cluster. For each step it prints the
// commands, the result and the duration. It stops at the first step that fails, and prints commands
// that help to find the cause.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// options holds the command-line flags.
type options struct {
	// kubeconfig is the path of the cluster's kubeconfig.
	kubeconfig string
	// kubectl is the path of the kubectl binary.
	kubectl string
	// plugin is the path of the kubectl plugin.
	plugin string
	// buildPluginCommand builds the plugin after the first player has joined. It is optional.
	buildPluginCommand string
	// loadCommand is the command that loads an image archive into the cluster. The archive's
	// path is appended. If it is empty, the nodes must already have the images.
	loadCommand string
	// imageDir is the directory of the image archives.
	imageDir string
	// existingCluster means that the demo uses the user's cluster, and not the project's local cluster.
	existingCluster bool
	// down makes the demo delete its network from an existing cluster.
	down bool
	// short ends the demo after the first player has joined.
	short bool
	// patience multiplies every timeout, for a slow machine.
	patience int
}

func main() {
	var o options
	flag.StringVar(&o.kubeconfig, "kubeconfig", "bin/cluster/kubeconfig", "path of the cluster's kubeconfig")
	flag.StringVar(&o.kubectl, "kubectl", "bin/kube/kubectl", "path of the kubectl binary")
	flag.StringVar(&o.plugin, "plugin", "bin/kubectl-spawnery", "path of the kubectl plugin")
	flag.StringVar(&o.buildPluginCommand, "build-plugin", "", "the command that builds the kubectl plugin while the demo runs")
	flag.StringVar(&o.imageDir, "images", "bin/demo-images", "directory of the image archives")
	flag.StringVar(&o.loadCommand, "load", "", "the command that loads an image archive; the archive's path is appended")
	flag.BoolVar(&o.existingCluster, "given", false, "the kubeconfig is not that of the local cluster")
	flag.BoolVar(&o.down, "down", false, "with -given: delete the demo's network")
	flag.BoolVar(&o.short, "short", false, "stop after the first player has joined")
	flag.IntVar(&o.patience, "patience", 1, "multiply every timeout by this factor, for a slow machine")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	var err error
	for _, path := range []*string{&o.kubeconfig, &o.kubectl, &o.plugin} {
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	d := &demo{options: o, printer: newPrinter(os.Stdout, clock.RealClock{}), timeout: time.Duration(o.patience) * 90 * time.Second}
	if o.down {
		if d.cluster, err = framework.Open(d.kubeconfig, d.kubectl); err != nil {
			return err
		}
		return d.cleanUp(ctx)
	}
	d.players = &framework.Players{Version: framework.MinestomVersion}
	defer d.players.Leave()
	d.printBanner()
	if o.short {
		return d.runSteps(ctx, firstSteps)
	}
	if err := d.runSteps(ctx, slices.Concat(firstSteps, laterSteps)); err != nil {
		return err
	}
	return d.printNextSteps(ctx)
}

// demo holds the state of one run of the demo.
type demo struct {
	options
	*printer

	cluster *framework.Cluster
	players *framework.Players
	// timeout is how long the demo waits for an effect before the step fails.
	timeout time.Duration
	// pluginBuilt waits for the plugin's build and returns its error. It is nil if no build was started.
	pluginBuilt func() error
}

var errStepFailed = errors.New("stopped because a step failed")

// runSteps runs the steps in order and stops at the first failure.
func (d *demo) runSteps(ctx context.Context, steps []step) error {
	defer d.printSummary()
	var build sync.WaitGroup
	defer build.Wait()
	buildCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	for i, s := range steps {
		if i == len(firstSteps) && d.buildPluginCommand != "" {
			d.pluginBuilt = sync.OnceValue(func() error { return d.buildPlugin(buildCtx) })
			// The step that needs the plugin reports the error.
			build.Go(func() { _ = d.pluginBuilt() })
		}
		d.beginStep(i+1, len(steps), s.title)
		summary, err := d.runStep(ctx, s)
		if err == nil {
			// A step also fails if any player was disconnected during it.
			err = d.players.Disconnected()
		}
		if err != nil {
			d.stepFailed(err)
			d.printDebugHints(s.debugCommands)
			return errStepFailed
		}
		d.stepPassed(summary)
	}
	return nil
}

// runStep runs a step, and reports that it is still running whenever it is silent.
func (d *demo) runStep(ctx context.Context, s step) (string, error) {
	var reporter sync.WaitGroup
	defer reporter.Wait()
	done := make(chan struct{})
	defer close(done)
	reporter.Go(func() { wait.Until(d.reportSilence, time.Second, done) })
	return s.run(ctx, d)
}

// printDebugHints prints commands that help to find the cause of a failure.
func (d *demo) printDebugHints(commands []string) {
	d.line("To find the cause, run:")
	d.line("  export KUBECONFIG=" + d.kubeconfig)
	for _, command := range append(commands, commonDebugCommands...) {
		d.line("  " + d.kubectl + " " + command)
	}
	if !d.existingCluster {
		d.line("  less " + filepath.Join(filepath.Dir(d.kubeconfig), "node1/logs/*"))
	}
}

var commonDebugCommands = []string{
	"get minecraft,pods -n minecraft -o wide",
	"logs -n spawnery-system deployment/spawnery-manager",
	"get events -n minecraft --sort-by=.lastTimestamp",
}
