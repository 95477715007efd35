// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// These images are missing if the machine could not get their programs.
const (
	minestomImage = "minestom"
	resticImage   = "restic"
)

// images lists the name and description of each image that the demo uses.
var images = [][2]string{
	{"operator", "Spawnery: manager, agent and proxy"},
	{minestomImage, "the lobby of examples/minestom: Minestom for Minecraft 26.1, on Java 25"},
	{"double", "a test double of Paper: it checks the protocol and reads Paper's files, but has no terrain"},
	{resticImage, "restic, for backups"},
}

func (d *demo) archive(image string) string { return filepath.Join(d.imageDir, image+".tar") }

func (d *demo) hasImage(image string) bool {
	_, err := os.Stat(d.archive(image))
	return err == nil
}

func (d *demo) lobbySoftware() string {
	if d.hasImage(minestomImage) {
		return "Minestom, a real server"
	}
	return "a test double of Paper, because Minestom was not built"
}

func loadImages(ctx context.Context, d *demo) (string, error) {
	var archives []string
	for _, image := range images {
		if d.hasImage(image[0]) {
			d.line(fmt.Sprintf("%-30s %s", "spawnery.test/"+image[0]+":dev", image[1]))
			archives = append(archives, d.archive(image[0]))
		}
	}
	if len(archives) == 0 {
		return "", fmt.Errorf("%s has no images; run make demo", d.imageDir)
	}
	if d.loadCommand == "" {
		d.line("The nodes must already have these images. To load them, set for example LOAD='kind load image-archive'.")
		return "skipped, because LOAD is not set", nil
	}
	for _, archive := range archives {
		if err := d.runCommand(ctx, append(strings.Fields(d.loadCommand), archive)...); err != nil {
			return "", err
		}
	}
	return "the images were loaded into every node from files, without a registry", nil
}
