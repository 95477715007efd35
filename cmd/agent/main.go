// SPDX-License-Identifier: Apache-2.0

// Command agent runs in each server's pod. Its subcommands configmaps, install, template, folders and
// prepare run in init containers and set up the pod. The subcommand run is the game's sidecar. On a
// plugin author's machine, "agent serve --local" serves the plugin API without a cluster or a game.
package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent"
	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/agent/layers"
	"github.com/spawnery/spawnery-operator/internal/agent/mountpoints"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// version is set at link time.
var version = "dev"

const usage = `usage: agent <configmaps|install|template|folders|prepare|image|variables|idle|run|external|rcon|backup|restore|drill|probe|files|serve> [flags]

configmaps  record the content of the pod's ConfigMaps, so that run notices a change
install     copy this binary to --program-dir, for a container with another image
template    copy the layers of server.template into the data directory
folders     create the parent folders of the mount points that follow the flags
prepare     write the game's configuration files into the data directory
image       record the ID of the game's image, and copy the world if it has changed
variables   print the variables that keep itzg's image at the installed software
idle        exit at once, in the pod that tries an edit
run         count players, grant seats and stop the game cleanly
external    grant the seats of a server outside the cluster, and relay its players
rcon        run one command in the game, and print its answer as JSON
backup      copy a world to a restic repository, in the pod of a Backup
restore     fill an empty claim from a restic repository, in the pod of a Restore
drill       read a snapshot back without writing its files, in the pod of a drill
probe       fail while the backup in this pod waits for a lock on its repository
files       answer one request of kubectl spawnery files on the standard streams
serve       with --local, serve the plugin API for a fake server
`

// options holds the flag values. The defaults are correct in a pod.
type options struct {
	specFile, runDir, forwardingDir, overlayDir, channelDir, tokenFile, terminationLog, listen, listenLocal string
	programDir, layersDataDir, configMapsDir                                                                string
	verbosity                                                                                               int
	// mountPoints are the arguments of the command folders.
	mountPoints []string
}

func main() {
	if name := filepath.Base(os.Args[0]); name == installer.Program || name == installer.Runner {
		os.Exit(runInGameImage(name, os.Args[1:]))
	}
	if len(os.Args) < 2 {
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	switch os.Args[1] {
	case "serve":
		os.Exit(serve(os.Args[2:]))
	case admin.AgentCommand:
		os.Exit(runGameCommand(os.Args[2:]))
	case job.CommandBackup, job.CommandRestore, job.CommandDrill:
		os.Exit(runJob(os.Args[1], os.Args[2:]))
	case files.CommandServe, files.CommandWait, files.CommandSettle, files.CommandSELinux:
		os.Exit(runFiles(os.Args[1]))
	case prepare.VariablesCommand, serverspec.ImageCommand:
		os.Exit(runInGameImage(os.Args[1], nil))
	case serverspec.IdleCommand:
		return
	case job.CommandProbe:
		os.Exit(probeJob(os.Args[2:]))
	}
	runInServerPod(os.Args[1], parseFlags(os.Args[1], os.Args[2:]))
}

// runInServerPod runs one of the commands that share their flags and their log.
func runInServerPod(command string, opts options) {
	log := funcr.NewJSON(func(line string) { fmt.Fprintln(os.Stderr, line) },
		funcr.Options{LogTimestamp: true, Verbosity: opts.verbosity}).WithName(command)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	ctx = logr.NewContext(ctx, log)
	var err error
	switch command {
	case "configmaps":
		err = recordFailure(opts, recordConfigMaps(opts))
	case "install":
		err = recordFailure(opts, layers.Install(opts.programDir))
	case "template", "prepare":
		err = recordFailure(opts, writeData(ctx, command, opts))
	case "folders":
		err = recordFailure(opts, createFolders(ctx, opts))
	case "run":
		err = run(ctx, opts)
	case serverspec.ExternalCommand:
		err = runExternal(ctx, opts)
	default:
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	if err != nil {
		log.Error(err, "command failed")
		code, _ := prepare.TerminationOf(err)
		os.Exit(code)
	}
}

func parseFlags(command string, args []string) options {
	var opts options
	flags := flag.NewFlagSet("agent "+command, flag.ExitOnError)
	flags.StringVar(&opts.specFile, "spec-file", "", "file with the server's spec; defaults to the content of the environment variable "+serverspec.Variable)
	flags.StringVar(&opts.runDir, "run-dir", serverspec.RunDir, "directory that prepare and run share")
	flags.StringVar(&opts.forwardingDir, "forwarding-dir", serverspec.ForwardingDir, "directory with the forwarding secret")
	flags.StringVar(&opts.overlayDir, "overlay-dir", serverspec.OverlayDir, "directory with the ConfigMaps of configOverlay")
	flags.StringVar(&opts.configMapsDir, "configmaps-dir", serverspec.ConfigMapsDir, "directory with the ConfigMaps whose changes are reported")
	flags.StringVar(&opts.channelDir, "channel-dir", serverspec.ChannelDir, "directory with the manager's address and CA")
	flags.StringVar(&opts.tokenFile, "token-file", serverspec.TokenFile, "file with the pod's token")
	flags.StringVar(&opts.terminationLog, "termination-log", serverspec.TerminationLog, "file that receives the reason for a failure")
	flags.StringVar(&opts.programDir, "program-dir", serverspec.ProgramDir, "directory that install and prepare copy the binary to")
	flags.StringVar(&opts.layersDataDir, "layers-data-dir", serverspec.LayersDataDir, "data directory of template and folders")
	flags.StringVar(&opts.listen, "listen", ":"+strconv.Itoa(serverspec.Port), "address for proxies and the kubelet")
	flags.StringVar(&opts.listenLocal, "listen-local", pluginapi.Address(), "loopback address of the plugin API")
	flags.IntVar(&opts.verbosity, "v", 0, "log verbosity")
	_ = flags.Parse(args) // exits on error
	opts.mountPoints = flags.Args()
	return opts
}

func recordConfigMaps(opts options) error {
	spec, err := readSpec(opts.specFile)
	if err != nil {
		return err
	}
	return configmaps.Record(configmaps.Config{ConfigMaps: spec.ConfigMaps, Dir: opts.configMapsDir, RunDir: opts.runDir})
}

// groupWritable is the umask for a server's files. The game and the agent may run as different users in
// the same group.
const groupWritable = 0o002

// writeData runs the command template or prepare.
func writeData(ctx context.Context, command string, opts options) error {
	syscall.Umask(groupWritable)
	spec, err := readSpec(opts.specFile)
	if err != nil {
		return err
	}
	dataDir := spec.DataDir
	if command == "template" {
		dataDir = opts.layersDataDir
	}
	if err := fileserver.Settle(ctx, dataDir); err != nil {
		return err
	}
	if command == "template" {
		return layers.Run(ctx, layers.Config{Spec: spec, DataDir: opts.layersDataDir, TerminationLog: opts.terminationLog, Now: time.Now()})
	}
	// Merging a large file makes much garbage. The rest of the limit is for the pages of the binary.
	debug.SetMemoryLimit(spec.MemoryLimit() - 32<<20)
	return prepare.RunOrWait(ctx, prepare.Config{
		Spec: spec, RunDir: opts.runDir, ForwardingDir: opts.forwardingDir,
		OverlayDir: opts.overlayDir, LookupEnv: os.LookupEnv, Environment: os.Environ(), TerminationLog: opts.terminationLog,
		ProgramDir: opts.programDir,
	}, clock.RealClock{})
}

// createFolders leaves it to prepare to report the folders that still belong to root.
func createFolders(ctx context.Context, opts options) error {
	syscall.Umask(groupWritable)
	// A new folder must not take the place of a world that is half swapped.
	if err := fileserver.Settle(ctx, opts.layersDataDir); err != nil {
		return err
	}
	data, err := os.OpenRoot(opts.layersDataDir)
	if err != nil {
		return fmt.Errorf("opening the data directory: %w", err)
	}
	mountpoints.CreateParents(logr.FromContextOrDiscard(ctx), data, opts.mountPoints)
	return data.Close()
}

// recordFailure writes err, if any, to the termination log and returns it. The manager shows the
// termination message in the Server's condition.
func recordFailure(opts options, err error) error {
	if err != nil {
		_, message := prepare.TerminationOf(err)
		// A failed write is ignored, because the error is also logged.
		_ = os.WriteFile(opts.terminationLog, []byte(message), 0o644)
	}
	return err
}

// saveMemory trades CPU time, of which the sidecar needs little, for memory. Without a CPU limit, Go
// keeps caches and a collector thread for each core of the node. By default it also lets 4 MiB of
// garbage pile up, which is more than the sidecar's live data.
func saveMemory() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(25)
}

func run(ctx context.Context, opts options) error {
	saveMemory()
	spec, err := readSpec(opts.specFile)
	if err != nil {
		return err
	}
	management, err := secret.ReadManagement(opts.runDir)
	if err != nil {
		return err
	}
	forwarding, err := secret.EnsureForwarding(opts.runDir, opts.forwardingDir)
	if err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", opts.listen)
	if err != nil {
		return fmt.Errorf("listening for proxies and the kubelet: %w", err)
	}
	plugins, err := (&net.ListenConfig{}).Listen(ctx, "tcp", opts.listenLocal)
	if err != nil {
		return fmt.Errorf("listening for plugins: %w", err)
	}
	sidecar, err := agent.New(agent.Config{
		Spec: spec, GameHost: "127.0.0.1", Listener: listener, LocalListener: plugins, RunDir: opts.runDir,
		ManagementSecret: management, ForwardingSecrets: [][]byte{forwarding}, ForwardingDir: opts.forwardingDir,
		ConfigMapsDir: opts.configMapsDir, TerminationLog: opts.terminationLog,
		Channel: channel.Config{
			Directory: opts.channelDir, TokenFile: opts.tokenFile,
			Version: version, Clock: clock.RealClock{},
		},
	})
	if err != nil {
		return err
	}
	logr.FromContextOrDiscard(ctx).Info("watching the game", "server", spec.Server, "version", version)
	return sidecar.Run(ctx)
}

func readSpec(file string) (serverspec.Spec, error) {
	if file == "" {
		return serverspec.Decode([]byte(os.Getenv(serverspec.Variable)))
	}
	document, err := os.ReadFile(file)
	if err != nil {
		return serverspec.Spec{}, fmt.Errorf("reading the server's spec: %w", err)
	}
	return serverspec.Decode(document)
}
