// SPDX-License-Identifier: Apache-2.0

// Command double runs a fake Minecraft server (a test double), which replaces a real server in test
// images. It reads the same files in its working directory and the same environment variables as a
// real server.
//
// Under the name mc-image-helper it imitates the installer of itzg's image, and with -downloads it
// stands in for the services that the installer asks.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/testing/installer"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func main() {
	if filepath.Base(os.Args[0]) == installer.Name {
		os.Exit(install(os.Args[1:]))
	}
	saveDuration := flag.Duration("save-takes", 0, "duration of a save when the world has changed")
	probe := flag.Bool("ping", false, "only check that a server on this host answers a server list ping")
	services := flag.String("downloads", "", "only serve the download services at this address, such as :8080")
	jar := flag.String("jar", "", "the server's jar from the download services; a broken jar, plugin or mod makes the start fail")
	var paper mctest.Durations
	flag.BoolFunc("paper", "behave like Paper in itzg's image; -paper=loading=5s,saving=1m also sets the durations of phases",
		func(list string) error {
			if paper = shortPhases(); list == "true" {
				return nil
			}
			return paper.Parse(list)
		})
	flag.Parse()
	if *probe {
		if _, err := ping.Ping(context.Background(), "127.0.0.1:25565", -1); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	if *services != "" {
		fmt.Fprintln(os.Stderr, serveDownloads(*services))
		os.Exit(1)
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, os.Interrupt)
	name, err := os.Hostname()
	if err == nil && *jar != "" {
		err = loadJars(*jar)
	}
	if err == nil {
		err = mctest.Program{
			Directory: ".", Getenv: os.Getenv, Name: name, Console: os.Stdin, Log: os.Stdout, FlushDelay: *saveDuration,
			Paper: paper, Signals: signals,
		}.Run(context.Background())
	}
	exit(err)
}

func exit(err error) {
	switch {
	case errors.Is(err, mctest.ErrEULA):
		fmt.Println(err)
	case errors.Is(err, mctest.ErrKilled):
		// itzg/mc-server-runner 1.15.2 exits with the code -1 that Go reports for a killed process.
		os.Exit(255)
	case err != nil:
		fmt.Fprintln(os.Stderr, "Failed to start the minecraft server:", err)
		os.Exit(1)
	}
}

// shortPhases makes an ordinary start about as long as one without the profile.
func shortPhases() mctest.Durations {
	return mctest.Durations{
		mctest.PhaseInstalling: 400 * time.Millisecond,
		mctest.PhaseBooting:    200 * time.Millisecond,
		mctest.PhaseWarning:    3 * time.Second,
		mctest.PhaseUpgrading:  3 * time.Second,
		mctest.PhaseSilent:     time.Second,
		mctest.PhaseLoading:    400 * time.Millisecond,
		mctest.PhaseFinishing:  100 * time.Millisecond,
		mctest.PhaseSaving:     200 * time.Millisecond,
	}
}
