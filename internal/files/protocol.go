// SPDX-License-Identifier: Apache-2.0

// Package files holds what both ends of "kubectl spawnery files" share: their protocol, and a
// directory that no path leaves and in which each file is replaced whole.
//
// The plugin starts "agent files" through pods/exec, and sends one Request on its standard input.
// The answers come on the standard output, and Messages on the standard error. Each is one line of
// JSON. Folders travel as one tar stream, so that many small files cost no round trips.
package files

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// The agent's subcommands.
const (
	// CommandServe answers one Request.
	CommandServe = "files"
	// CommandWait is the main process of a files pod. It ends when no Request has come for a Lease.
	CommandWait = "files-wait"
	// CommandSettle finishes or undoes an interrupted import in the pod of a backup.
	CommandSettle = "files-settle"
	// CommandSELinux fails if SELinux separates its pod from the other pods.
	CommandSELinux = "files-selinux"
)

const (
	// Lease is how long a files pod outlives its last Request.
	Lease = time.Minute
	// ClaimDir is where a files pod mounts its claim.
	ClaimDir = "/claim"
	// ImportedWorld is the name of the main world in the tar stream of an import.
	ImportedWorld = "world"
	// Revision is in the first Reply to a Ping or a Put. It is the first that can swap a whole data directory.
	Revision = 2
	// OptionsRevision is the first Revision. An agent of 0.5.0 sends none, and ignores the options that came later.
	OptionsRevision = 1
	// BufferSize is the size of the buffers on both ends of a stream.
	BufferSize = 256 << 10
)

// Operation is what a Request asks for.
type Operation string

// The operations, and what follows their Request.
const (
	// Ping: a Reply.
	Ping Operation = "ping"
	// List: a Reply for each batch of entries, and an empty one.
	List Operation = "list"
	// Get: a Reply with one entry. Then the file's bytes, or the folder's content as a tar stream.
	Get Operation = "get"
	// Put: a Reply with the path of each source. Then the plugin's tar stream, and a second Reply.
	// If the Request is Listed, the plugin first sends an Entry for each world, one for each path and an
	// empty one, and waits for a Reply.
	Put Operation = "put"
	// Remove: a Reply with the removed paths.
	Remove Operation = "remove"
	// Import: a Reply, the plugin's tar stream, and a Reply with the paths of the world and of the old one, if any.
	// An undo has only the last Reply.
	Import Operation = "import"
	// PutBack: a Selection, an empty Entry from the plugin, its tar stream unless this is an undo, and a Reply. If the
	// Place is InUse, another empty Entry and a Reply follow. It was added without a new Revision, so a pod may refuse it.
	PutBack Operation = "putBack"
	// Export: a Reply with one entry, and a tar stream that ends only if it is consistent.
	Export Operation = "export"
	// Worlds: a Reply with the paths of the worlds. It was added without a new Revision, so a pod may refuse it.
	Worlds Operation = "worlds"
	// States: a preflight.State for each folder in replaced-worlds, and an empty one. A pod of 0.8.0 refuses it.
	States Operation = "states"
	// Sum: a Reply with the Digest of the whole directory, without the Paths. A pod of 0.7.0 refuses it.
	Sum Operation = "sum"
	// SFTP: that protocol, in both directions.
	SFTP Operation = "sftp"
)

// Request asks for one operation. It is no argument of the command, because audit logs record those.
type Request struct {
	Place

	Operation Operation `json:"operation"`
	// Paths are clean, and relative to the Place. An Import without one replaces the main world.
	Paths []string `json:"paths,omitempty"`
	// Sources are what a Put or an Import will send.
	Sources []Entry `json:"sources,omitempty"`
	// Folder means that a Put's path is a folder, and lets List, Get and Remove descend into folders.
	Folder bool `json:"folder,omitempty"`
	// DryRun ends a Put, a Remove or an Import with the Reply that follows its checks.
	DryRun bool `json:"dryRun,omitempty"`
	// IgnoreMissing lets a Remove pass over paths that do not exist.
	IgnoreMissing bool `json:"ignoreMissing,omitempty"`
	// DeleteTerrain lets a Remove delete the folders that it would otherwise keep.
	DeleteTerrain bool `json:"deleteTerrain,omitempty"`
	// Listed means that a Put lists its paths before it sends them.
	Listed bool `json:"listed,omitempty"`
	// ReplaceWorlds lets a Put set aside the worlds that it would otherwise mix with its own.
	ReplaceWorlds bool `json:"replaceWorlds,omitempty"`
	// Replaced turns an Import or a PutBack into an undo, which brings back what this folder holds.
	Replaced string `json:"replaced,omitempty"`
	Part     Part   `json:"part,omitzero"`
	// Exclude is the group's backup.exclude. An undo leaves those files in place, because no snapshot has them.
	Exclude []string `json:"exclude,omitempty"`
	// Version is the server's Minecraft version, if its spec names one.
	Version string `json:"version,omitempty"`
	// Force skips the checks of whether a world suits its destination.
	Force bool `json:"force,omitempty"`
	// KnownWorlds is the answer to Worlds from before the first SFTP connection. Any other world may be an
	// upload of another connection, so it is in use only while the game has locked it.
	KnownWorlds []string `json:"knownWorlds,omitempty"`
	// Converts is true if the server would convert the world of an Import, which needs a copy of it.
	Converts bool `json:"converts,omitempty"`
	// SinglePlayer converts an Export to the vanilla layout.
	SinglePlayer bool `json:"singlePlayer,omitempty"`
}

// Place is a directory in a pod, and what may be done there.
type Place struct {
	Mount   string `json:"mount"`
	SubPath string `json:"subPath,omitempty"`
	// ReadOnly says why nothing may be changed, and InUse why no world may be changed. Both may be empty.
	ReadOnly string `json:"readOnly,omitempty"`
	InUse    string `json:"inUse,omitempty"`
	// OtherVolumes are the paths at which the game sees another volume.
	OtherVolumes []string `json:"otherVolumes,omitempty"`
	// Level is the main world's folder according to the spec. It may be empty.
	Level string `json:"level,omitempty"`
	// LevelUnset is true if the claim has a group, and its spec chooses no main world.
	LevelUnset bool `json:"levelUnset,omitempty"`
	// LacksBukkit is true if the spec names a game that is not based on Bukkit.
	LacksBukkit bool `json:"lacksBukkit,omitempty"`
	// ClaimBytes is the group's storage.size, or 0.
	ClaimBytes int64 `json:"claimBytes,omitempty"`
	// Agent pauses the autosave of a running game.
	Agent *job.Agent `json:"agent,omitempty"`
	// Prepared is nil unless the game has a pod.
	Prepared *Prepared `json:"prepared,omitempty"`
}

// Entry describes a file, a link or a folder.
type Entry struct {
	Name string      `json:"name"`
	Mode fs.FileMode `json:"mode,omitempty"`
	// Size and Files include everything below a folder.
	Size     int64     `json:"size,omitempty"`
	Files    int64     `json:"files,omitempty"`
	Modified time.Time `json:"modified,omitzero"`
	Link     string    `json:"link,omitempty"`
	IsWorld  bool      `json:"isWorld,omitempty"`
	// Worlds names some of the worlds below the folder of a Get, relative to it.
	Worlds []string `json:"worlds,omitempty"`
	// Digest is set for a world in the list of a Put, and for a Sum.
	Digest Digest `json:"digest,omitzero"`
	// IsDimension and Terrain describe the source of an Import, as datadir.World does.
	IsDimension bool     `json:"isDimension,omitempty"`
	Terrain     []string `json:"terrain,omitempty"`
}

// Reply is an answer to a Request.
type Reply struct {
	Entries  []Entry  `json:"entries,omitempty"`
	Paths    []string `json:"paths,omitempty"`
	Revision int      `json:"revision,omitempty"`
	// Kept are the paths that a Remove has moved into the folder Aside, because they hold terrain.
	Kept  []string `json:"kept,omitempty"`
	Aside string   `json:"aside,omitempty"`
}

// Message is a sentence for the owner. An Error ends the operation.
type Message struct {
	Note  string `json:"note,omitempty"`
	Error string `json:"error,omitempty"`
	// Cause and Remedy are the parts of an Error whose remedy may not suit the world's state. Earlier
	// releases neither send nor read them.
	Cause  string `json:"cause,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// Shortage comes from a dry run, without a sentence.
	Shortage *Shortage `json:"shortage,omitempty"`
}

// Shortage says that a change takes mods from a world, and that the claim has no room for the copy before the next start.
type Shortage struct {
	// LostMods is preflight.Facts.LostMods.
	LostMods string               `json:"lostMods"`
	Copies   []preflight.KeptCopy `json:"copies,omitempty"`
}

// Stream is one end of the connection.
type Stream struct {
	*bufio.Reader
	io.Writer
}

// NewStream returns a Stream whose lines have at most BufferSize bytes.
func NewStream(in io.Reader, out io.Writer) Stream {
	return Stream{bufio.NewReaderSize(in, BufferSize), out}
}

// Send writes one line.
func (s Stream) Send(value any) error { return json.NewEncoder(s.Writer).Encode(value) }

// Receive reads one line.
func (s Stream) Receive(value any) error {
	line, err := s.ReadSlice('\n')
	if err != nil {
		return fmt.Errorf("reading from the connection: %w", err)
	}
	return json.Unmarshal(line, value)
}

// ErrBadReply is the error for a Reply that lacks what its Request has asked for.
var ErrBadReply = errors.New("the pod's response does not match the request; use the kubectl-spawnery plugin version that matches the operator")

// ReceiveEntry reads a Reply with one entry.
func (s Stream) ReceiveEntry() (Entry, error) {
	var reply Reply
	if err := s.Receive(&reply); err != nil {
		return Entry{}, err
	}
	if len(reply.Entries) != 1 {
		return Entry{}, ErrBadReply
	}
	return reply.Entries[0], nil
}
