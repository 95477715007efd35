// SPDX-License-Identifier: Apache-2.0

// Command upstream compares the versions of Minecraft, Paper, itzg's image and restic that this tree
// names with their publishers' lists. See "Compare with the publishers" in docs/development/release.md.
package main

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// timeout limits the whole comparison.
const timeout = 20 * time.Second

func main() {
	contact := flag.String("contact", "", "The project's URL. Paper requires it in the User-Agent header.")
	strict := flag.Bool("strict", false, "Also fail if a publisher is unreachable.")
	flag.Parse()
	if *contact == "" || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	ours, err := versionsInTree()
	if err != nil {
		fmt.Fprintln(os.Stderr, "upstream:", err)
		os.Exit(1)
	}

	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	results := compareAll(ctx, ours, publishers{
		client: http.DefaultClient, contact: *contact, githubToken: os.Getenv("GITHUB_TOKEN"),
		mojang: "https://launchermeta.mojang.com", paper: "https://fill.papermc.io", github: "https://api.github.com",
	})
	cancel()

	outcome := report{results: results, strict: *strict}
	fmt.Print(outcome)
	os.Exit(outcome.exitCode())
}

// versions holds our side of the comparison.
type versions struct {
	minecraft            []string // oldest first
	paper, image, restic string
}

func versionsInTree() (versions, error) {
	table, err := protocol.DefaultTable()
	if err != nil {
		return versions{}, fmt.Errorf("reading the built-in protocol table: %w", err)
	}
	restic, _, _ := strings.Cut(podspec.DefaultResticImage, "@")
	return versions{
		minecraft: table.Releases(),
		paper:     itzg.NewestStablePaper,
		image:     itzg.ImageRelease,
		restic:    restic[strings.LastIndex(restic, ":")+1:],
	}, nil
}

// compareAll asks the publishers concurrently, so that one that hangs does not use up the others' time.
func compareAll(ctx context.Context, ours versions, from publishers) []result {
	results := make([]result, 4)
	var group sync.WaitGroup
	group.Go(func() {
		released, err := from.minecraftReleases(ctx)
		results[0] = minecraft.result(compareReleases(ours.minecraft, released), err)
	})
	group.Go(func() {
		newest, err := from.newestStablePaper(ctx)
		results[1] = paper.result(compareNewest(ours.paper, newest), err)
	})
	group.Go(func() {
		newest, err := from.latestRelease(ctx, "itzg/docker-minecraft-server")
		results[2] = image.result(compareNewest(ours.image, newest), err)
	})
	group.Go(func() {
		newest, err := from.latestRelease(ctx, "restic/restic")
		results[3] = restic.result(compareNewest(ours.restic, newest), err)
	})
	group.Wait()
	return results
}
