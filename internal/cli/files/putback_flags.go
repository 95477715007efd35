// SPDX-License-Identifier: Apache-2.0

package files

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// A Restore takes 32 paths, and a region has three.
const maxPaths, maxRegions = 32, 10

// PutBack is the part of the restore command that replaces files on a world's own claim.
type PutBack struct {
	invocation

	part                   files.Part
	paths, regions, blocks []string
	undo                   string
}

// AddFlags adds the flags that name a part of a world, and those of a restart.
func (p *PutBack) AddFlags(cmd *cobra.Command) {
	p.cmd = cmd
	flags := cmd.Flags()
	flags.StringVar(&p.part.Player, "player", "", "put back the inventory, position, advancements and statistics of the player with this name or UUID")
	flags.StringArrayVar(&p.paths, "path", nil, "put back this folder or file of the data directory; may be repeated")
	flags.StringArrayVar(&p.regions, "region", nil, "put back the region X,Z, whose files are named r.X.Z.mca; may be repeated")
	flags.StringArrayVar(&p.blocks, "region-at", nil, "put back the region that contains the block X,Z; may be repeated")
	flags.StringVar(&p.part.Dimension, "dimension", "overworld", "the dimension of the regions: an ID such as the_nether, or the folder that contains region/")
	flags.StringVar(&p.undo, "undo", "", "bring back what an earlier restore, import or update has replaced, from this folder of replaced-worlds/")
	p.restart.AddFlags(cmd)
}

// Wanted reports whether the flags name a part of a world. An empty value counts, so that it restores no whole world.
func (p *PutBack) Wanted() bool { return p.changed("player", "path", "region", "region-at", "undo") }

// IsWhole reports whether the flags ask to replace the whole world on its own claim.
func (p *PutBack) IsWhole() bool { return p.restart.Wanted && !p.Wanted() && !p.changed("file") }

// UndoesWhole reports whether --undo names a folder with whole worlds.
func (p *PutBack) UndoesWhole() bool {
	return p.IsUndo() && strings.Contains(p.undo, datadir.ReplacedDir+"/") && !strings.Contains(p.undo+"/", files.KeptDir+"/")
}

// IsUndo reports whether the files come from the claim itself.
func (p *PutBack) IsUndo() bool { return p.changed("undo") }

func (p *PutBack) changed(flags ...string) bool {
	return slices.ContainsFunc(flags, p.cmd.Flags().Changed)
}

// Parse checks the flags. It must be called before Run.
func (p *PutBack) Parse() error {
	kinds := []bool{p.changed("player"), p.changed("path"), p.changed("region", "region-at"), p.changed("undo"), p.changed("file")}
	switch {
	case len(slices.DeleteFunc(kinds, func(given bool) bool { return !given })) > 1:
		return errors.New("--player, --path, --region, --undo and --file cannot be combined; run one command for each")
	case !p.Wanted() && !p.IsWhole() && p.changed("restart", "yes", "force-stop"):
		return errors.New("--yes and --force-stop need --restart, which cannot be combined with --file")
	case p.changed("dimension") && !p.changed("region", "region-at"):
		return errors.New("--dimension needs --region or --region-at")
	case p.changed("player", "undo") && p.part.Player+p.undo == "":
		return errors.New("the value of --player or --undo is empty")
	case len(p.paths) > maxPaths, len(p.regions)+len(p.blocks) > maxRegions:
		return fmt.Errorf("one command restores at most %d paths or %d regions; for more, specify their folder with --path", maxPaths, maxRegions)
	}
	return p.parseRegions()
}

func (p *PutBack) parseRegions() error {
	for i, text := range slices.Concat(p.regions, p.blocks) {
		first, second, _ := strings.Cut(text, ",")
		x, xErr := strconv.Atoi(strings.TrimSpace(first))
		z, zErr := strconv.Atoi(strings.TrimSpace(second))
		if xErr != nil || zErr != nil {
			return fmt.Errorf("%q is not a pair of coordinates; use X,Z without the height, such as -3,12", text)
		}
		region := datadir.Region{X: x, Z: z}
		if i >= len(p.regions) {
			region = datadir.RegionAt(x, z)
		}
		if !slices.Contains(p.part.Regions, region) {
			p.part.Regions = append(p.part.Regions, region)
		}
	}
	return nil
}

func (p *PutBack) buildRequest() (files.Request, error) {
	request, err := p.request(files.PutBack, p.paths...)
	if request.Part = p.part; err == nil && p.IsUndo() {
		request.Replaced, err = p.target.Path(p.undo)
	}
	return request, err
}

// describe names a selection as the owner has asked for it.
func (p *PutBack) describe(selection files.Selection) string {
	switch {
	case selection.IsPlayer():
		return "the files of " + selection.Player.String()
	case len(p.part.Regions) == 0:
		return english.WordSeries(selection.Paths, "and")
	}
	var regions []string
	for _, region := range p.part.Regions {
		regions = append(regions, region.String())
	}
	return english.WordSeries(regions, "and") + " of " + p.part.Dimension
}
