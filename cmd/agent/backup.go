// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/backup/runner"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// runJob runs a backup, a restore or a drill, and writes its job.Result. It returns the exit code.
func runJob(command string, args []string) int {
	cfg := runner.Config{Environment: os.Environ(), Output: os.Stdout, Clock: clock.RealClock{}, Limits: runner.DefaultLimits()}
	flags := flag.NewFlagSet("agent "+command, flag.ExitOnError)
	flags.StringVar(&cfg.WorldDir, "world-dir", job.WorldDir, "directory of the world")
	flags.StringVar(&cfg.RepositoryDir, "repository-dir", job.RepositoryDir, "directory of a repository on a claim")
	flags.StringVar(&cfg.RulesDir, "rules-dir", job.RulesDir, "directory with the copy of the JoinRules")
	flags.StringVar(&cfg.ScratchDir, "scratch-dir", job.ScratchDir, "directory for restic's cache and temporary files")
	terminationLog := flags.String("termination-log", serverspec.TerminationLog, "file that receives the result")
	fetch := flags.Bool(job.FetchFlag, false, "print the files that the drill in this container reads")
	_ = flags.Parse(args) // exits on error
	if *fetch {
		return fetchFiles(cfg.ScratchDir)
	}
	if json.Unmarshal([]byte(os.Getenv(job.Variable)), &cfg.Spec) != nil {
		fmt.Fprintf(os.Stderr, "agent %s: the environment variable %s must hold the job as JSON\n", command, job.Variable)
		return 2
	}
	// restic sends SIGHUP to test whether the process of a lock exists.
	signal.Ignore(syscall.SIGHUP)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	run := runner.Backup
	switch command {
	case job.CommandRestore:
		run = runner.Restore
	case job.CommandDrill:
		run = runner.Drill
	}
	result := run(ctx, cfg)
	document, err := json.Marshal(result)
	if err == nil {
		err = os.WriteFile(*terminationLog, document, 0o644)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "agent %s: writing the result: %v\n", command, err)
	}
	if err != nil || result.Failure != "" {
		return 1
	}
	return 0
}

// fetchFiles returns the exit code.
func fetchFiles(scratchDir string) int {
	if err := runner.Fetch(scratchDir, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "fetching the files:", err)
		return 1
	}
	return 0
}

// probeJob is the readiness probe of a backup's pod. It returns the exit code.
func probeJob(args []string) int {
	flags := flag.NewFlagSet("agent "+job.CommandProbe, flag.ExitOnError)
	scratchDir := flags.String("scratch-dir", job.ScratchDir, "the backup's directory for temporary files")
	_ = flags.Parse(args) // exits on error
	if _, err := os.Stat(filepath.Join(*scratchDir, job.LockMarker)); err == nil {
		fmt.Fprintln(os.Stderr, "the backup waits for a lock on the repository")
		return 1
	}
	return 0
}
