// SPDX-License-Identifier: Apache-2.0

// Command manager is the Spawnery operator. It watches Networks and their groups, and runs the
// proxies and game servers that they describe.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2/textlogger"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers"
	"github.com/spawnery/spawnery-operator/internal/cli/notify"
	"github.com/spawnery/spawnery-operator/internal/decoding"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderfence"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderrestart"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/memorylimit"
	"github.com/spawnery/spawnery-operator/internal/manager/metrics/metricsserver"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
)

// A standby reads the Lease every 1 to 2.2 retry periods, and counts the lease duration from the
// last change that it saw (k8s.io/client-go v0.37.2, tools/leaderelection). By default, it therefore
// takes over at most 17.3 seconds after the leader's last renewal.
const (
	// The renew deadline is how long the leader may go without renewing its Lease.
	defaultRenewDeadline = 10 * time.Second
	maxRenewDeadline     = 10 * time.Minute
	// retryPeriod is also the time between renewals, which gives 50 writes a minute.
	retryPeriod = 1200 * time.Millisecond
)

// version is set when the image is built.
var version = "dev"

// options holds the values of the command-line flags.
type options struct {
	controllers.Options

	notify        bool
	leaderElect   bool
	renewDeadline string
	healthAddress string
	pprofAddress  string
	metrics       metricsserver.Flags
}

func main() {
	var opts options
	logging := textlogger.NewConfig()
	logging.AddFlags(flag.CommandLine)
	flag.BoolVar(&opts.leaderElect, "leader-elect", false, "use leader election, so that only one replica is active at a time")
	flag.StringVar(&opts.renewDeadline, "leader-elect-renew-deadline", cmp.Or(os.Getenv("LEADER_ELECT_RENEW_DEADLINE"), defaultRenewDeadline.String()),
		"how long the leader keeps running without the API server (or $LEADER_ELECT_RENEW_DEADLINE)")
	flag.StringVar(&opts.healthAddress, "health-probe-bind-address", ":8081", "address that serves /healthz and /readyz")
	flag.StringVar(&opts.pprofAddress, "pprof-bind-address", "", "address that serves Go's profiles at /debug/pprof/, without authentication (default off)")
	opts.metrics = metricsserver.AddFlags(flag.CommandLine, os.Getenv)
	flag.StringVar(&opts.Namespace, "namespace", cmp.Or(os.Getenv("POD_NAMESPACE"), "spawnery-system"), "namespace that the manager runs in")
	flag.Func("watch-namespaces", "comma-separated namespaces to watch; can be repeated (default all namespaces)", opts.WatchNamespaces.Add)
	flag.StringVar(&opts.Image, "operator-image", os.Getenv("OPERATOR_IMAGE"), "image of agents and proxies")
	flag.StringVar(&opts.ResticImage, "restic-image", os.Getenv("RELATED_IMAGE_RESTIC"),
		"image of restic for repositories that name none (default "+podspec.DefaultResticImage+")")
	flag.DurationVar(&opts.StartupDeadline, "startup-deadline", health.DefaultStartupDeadline, "how long a server may take to accept players, if its group does not set startupDeadlineSeconds")
	flag.Func("drain-taint", "key of a taint that marks a node for draining, in addition to the autoscalers' taints; can be repeated", func(key string) error {
		opts.DrainTaints = append(opts.DrainTaints, key)
		return nil
	})
	flag.StringVar(&opts.SessionServer, "session-server", "", "base URL of the server that authenticates players (default Mojang's)")
	flag.StringVar(&opts.ChannelAddress, "agent-bind-address", "", "address on which the manager listens for agents and proxies (default :9443)")
	flag.StringVar(&opts.ChannelEndpoint, "agent-endpoint", "", "host:port that agents and proxies connect to (default the Service spawnery-agent)")
	flag.BoolVar(&opts.notify, podspec.NotifierFlag, false, "run the notifier for --namespace instead of the manager")
	flag.Parse()
	ctrl.SetLogger(textlogger.NewLogger(logging))
	opts.PodName = os.Getenv("POD_NAME")

	ctx := ctrl.SetupSignalHandler()
	program := run
	if opts.notify {
		program = runNotifier
	}
	err := program(ctx, opts)
	if opts.leaderElect && leaderrestart.IsDue(ctx, err, clock.RealClock{}) {
		fmt.Fprintf(os.Stderr, "manager: %v; restarting in place\n", err)
		err = leaderrestart.Exec()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "manager:", err)
		os.Exit(1)
	}
}

// runNotifier runs "kubectl spawnery notify" in a pod of its own. It is part of this program, because
// another one would add a second Kubernetes client to the image.
func runNotifier(ctx context.Context, opts options) error {
	notifier, err := notify.New(os.Environ(), opts.Namespace, os.Stdout)
	if err != nil {
		return err
	}
	memorylimit.Follow(ctx)
	config, err := loadConfig(ctx, options{})
	if err != nil {
		return err
	}
	return notifier.Run(ctx, config)
}

// leaseTimes returns the renew deadline and the duration of the Lease. A Lease stores whole seconds.
func leaseTimes(value string) (time.Duration, time.Duration, error) {
	deadline, err := time.ParseDuration(value)
	if err != nil || deadline < defaultRenewDeadline || deadline > maxRenewDeadline {
		return 0, 0, fmt.Errorf("--leader-elect-renew-deadline or LEADER_ELECT_RENEW_DEADLINE is %q; use a duration from %s to %s, such as 107s",
			value, defaultRenewDeadline, maxRenewDeadline)
	}
	return deadline, (deadline + deadline/5).Round(time.Second), nil
}

func run(ctx context.Context, opts options) error {
	renewDeadline, leaseDuration, err := leaseTimes(opts.renewDeadline)
	if err != nil {
		return err
	}
	memorylimit.CollectOften()
	memorylimit.Follow(ctx)
	config, err := loadConfig(ctx, opts)
	if err != nil {
		return err
	}
	metricsOptions, err := opts.metrics.Options(config)
	if err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return fmt.Errorf("building the scheme: %w", err)
	}
	// Leader election fails with its own error if there is no host name.
	hostname, _ := os.Hostname()
	workConfig, electionConfig := config, config
	fence := leaderfence.New(clock.RealClock{}, renewDeadline)
	if opts.leaderElect {
		workConfig, electionConfig = fence.GuardWrites(config), fence.ObserveRenewals(config)
	}
	manager, err := ctrl.NewManager(workConfig, ctrl.Options{
		Scheme:                        scheme,
		Cache:                         opts.WatchNamespaces.Restrict(controllers.CacheOptions()),
		Metrics:                       metricsOptions,
		HealthProbeBindAddress:        opts.healthAddress,
		PprofBindAddress:              opts.pprofAddress,
		LeaderElection:                opts.leaderElect,
		LeaderElectionID:              leaderversion.LeaseName,
		LeaderElectionLabels:          leaderversion.Labels(version, hostname),
		LeaderElectionNamespace:       opts.Namespace,
		LeaderElectionConfig:          electionConfig,
		LeaseDuration:                 new(leaseDuration),
		RenewDeadline:                 new(renewDeadline),
		RetryPeriod:                   new(retryPeriod),
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return fmt.Errorf("creating the manager: %w", err)
	}
	if err := addControllers(ctx, manager, config, opts.Options); err != nil {
		return err
	}
	if err := errors.Join(manager.AddHealthzCheck("alive", healthz.Ping), manager.AddReadyzCheck("ready", healthz.Ping)); err != nil {
		return fmt.Errorf("adding the health checks: %w", err)
	}
	return fence.Supervise(func() error { return manager.Start(ctx) })
}

// loadConfig returns when the API server answers, if the manager takes part in an election.
func loadConfig(ctx context.Context, opts options) (*rest.Config, error) {
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("loading the kubeconfig: %w", err)
	}
	config.Wrap(decoding.Transport)
	leases, err := coordinationv1.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("creating the client for the Lease: %w", err)
	}
	if opts.leaderElect {
		leaderrestart.Candidate{Leases: leases.Leases(opts.Namespace), Pod: opts.PodName, HealthAddress: opts.healthAddress, Clock: clock.RealClock{}}.AwaitAPIServer(ctx)
	}
	return config, ctx.Err()
}

// addControllers creates the uncached clients and sets up the controllers. The client for
// TokenReviews has no rate limit, because all agents may reconnect at the same time.
func addControllers(ctx context.Context, manager ctrl.Manager, config *rest.Config, opts controllers.Options) error {
	var err error
	if opts.Kube, err = kubernetes.NewForConfig(manager.GetConfig()); err != nil {
		return fmt.Errorf("creating the uncached client: %w", err)
	}
	unlimited := rest.CopyConfig(config)
	unlimited.QPS = -1
	if opts.Reviews, err = kubernetes.NewForConfig(unlimited); err != nil {
		return fmt.Errorf("creating the client for token reviews: %w", err)
	}
	opts.Version, opts.Clock, opts.Metrics = version, clock.RealClock{}, metrics.Registry
	return controllers.Setup(ctx, manager, opts)
}
