// SPDX-License-Identifier: Apache-2.0

// Command double runs a fake Minecraft server (a test double), which replaces a real server in test
// images. It reads the same files in its working directory and the same environment variables as a
// real server.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func main() {
	saveDuration := flag.Duration("save-takes", 0, "duration of a save when the world has changed")
	probe := flag.Bool("ping", false, "only check that a server on this host answers a server list ping")
	flag.Parse()
	if *probe {
		if _, err := ping.Ping(context.Background(), "127.0.0.1:25565", -1); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	name, err := os.Hostname()
	if err == nil {
		err = mctest.Program{
			Directory: ".", Getenv: os.Getenv, Name: name, Console: os.Stdin, Log: os.Stdout, FlushDelay: *saveDuration,
		}.Run(ctx)
	}
	switch {
	case errors.Is(err, mctest.ErrEULA):
		fmt.Println(err)
	case err != nil:
		fmt.Fprintln(os.Stderr, "Failed to start the minecraft server:", err)
		stop()
		os.Exit(1)
	}
}
