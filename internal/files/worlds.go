// SPDX-License-Identifier: Apache-2.0

package files

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// ErrLoneDimension refuses a dimension in place of the main world.
var ErrLoneDimension = errors.New("the import contains only a single dimension, so the main world would lose its overworld; " +
	"specify the dimension's folder on the server with --into, or add --force")

// Digest identifies the files of a world, in whichever order they are added.
type Digest [sha256.Size]byte

// Add adds a file by its path in the world.
func (d *Digest) Add(name string, content io.Reader) error {
	hash := sha256.New()
	_, err := io.Copy(hash, io.MultiReader(strings.NewReader(name+"\x00"), content))
	d.Merge(Digest(hash.Sum(nil)))
	return err
}

// Merge adds the files of another Digest.
func (d *Digest) Merge(other Digest) { subtle.XORBytes(d[:], d[:], other[:]) }

// IsSummed reports whether a Sum includes a file. A Put skips or changes Spawnery's own files.
func IsSummed(name string) bool {
	return !strings.HasPrefix(name, serverspec.InternalFileMarker) && !datadir.Within(name, datadir.LostAndFound)
}

// CheckVersion refuses a world that is newer than its server, unless the request is forced. It only warns
// if a version is unknown.
func (r Request) CheckVersion(saved string, warn func(string)) error {
	const risk = "A server cannot load a world that a newer version has saved."
	// This is false for a missing version and for a weekly snapshot.
	isKnown := func(version string) bool { return protocol.IsNewer(version, "1.0") }
	switch {
	case saved == "":
		warn("Warning: the world does not record its Minecraft version. " + risk)
	case !isKnown(saved), !isKnown(r.Version):
		warn(fmt.Sprintf("Warning: the world is from Minecraft %s, which cannot be compared with the server's version. %s", saved, risk))
	case protocol.IsNewer(saved, r.Version) && !r.Force:
		return fmt.Errorf("the world is from Minecraft %s, which a server with version %s cannot load; "+
			"raise the group's VERSION first, or add --force and then confirm the downgrade", saved, r.Version)
	}
	return nil
}
