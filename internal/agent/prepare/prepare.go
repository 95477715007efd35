// SPDX-License-Identifier: Apache-2.0

// Package prepare writes the game's configuration files into the data directory. It runs in an init
// container, as the game's user. Its errors state what the user has to change.
package prepare

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"syscall"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// maxFileSize limits the size of a merged file. The game's files are far smaller.
const maxFileSize = 16 << 20

// maxHeldBytes limits the merged files that wait in memory until all are merged.
const maxHeldBytes = 1 << 20

// Config specifies the server and the inputs of its files.
type Config struct {
	Spec serverspec.Spec
	// RunDir is a directory that is shared only with the agent container.
	RunDir string
	// ForwardingDir contains the forwarding secret. It is read only if forwarding is enabled.
	ForwardingDir string
	// OverlayDir contains the ConfigMaps of spec.configOverlay, if there are any.
	OverlayDir string
	// LookupEnv looks up an environment variable, like os.LookupEnv. It is called only for the names
	// in Spec.OverlayEnv.
	LookupEnv func(name string) (string, bool)
	// Environment holds the container's variables, like os.Environ.
	Environment []string
	// TerminationLog receives a note if a setting that has left the spec cannot be restored, or if a
	// folder belongs to root.
	TerminationLog string
	// ProgramDir receives what the containers with the game's image need. It is empty outside of a pod.
	ProgramDir string
	// Clock replaces the real clock, unless it is nil.
	Clock clock.PassiveClock
	// Measure replaces volume.Measure, unless it is nil.
	Measure func(directory string) volume.Space
}

// Run writes the server's configuration files. It is idempotent.
func Run(ctx context.Context, cfg Config) error {
	if err := gameconfig.CheckEnvFrom(cfg.Spec, cfg.Environment); err != nil {
		return err
	}
	envFrom := gameconfig.EnvFrom(cfg.Spec, cfg.Environment)
	cfg.Spec.Itzg, cfg.Spec.Level = cfg.Spec.Itzg.With(envFrom), cmp.Or(cfg.Spec.Level, envFrom[itzg.LevelVariable].Text)
	cfg.Spec.PaperFileFromImage = cfg.Spec.PaperFileFromImage || gameconfig.PaperFileFromImage(envFrom)
	asked := withSources(preflight.Asked(cfg.Spec), envFrom, cfg.Environment)
	if cfg.Spec.Ordinal != nil {
		cfg.Spec.WorldDir = cmp.Or(cfg.Spec.WorldDir, itzg.WorldDir(asked.Sources.Arguments()))
	}
	secrets, err := collectSecrets(cfg)
	if err != nil {
		return err
	}
	overlays, err := collectOverlays(cfg)
	if err != nil {
		return err
	}
	overlays.Warn = func(message string) { warn(logr.FromContextOrDiscard(ctx), message) }
	files, err := gameconfig.Files(cfg.Spec, secrets, overlays)
	if err != nil {
		return err
	}
	dir, err := cfg.open()
	if err != nil {
		return err
	}
	defer dir.close()
	room := dir.makeRoom(logr.FromContextOrDiscard(ctx))
	// A full disk is reported before the write that it has refused.
	unrecorded := dir.recordWorldDir()
	s := dir.observeStart(dir.nextWorld(overlays), asked, room)
	if s.verdict.Hold.Found() {
		return s.verdict.Hold
	}
	if err := cmp.Or(unrecorded, dir.tryWrite(".")); err != nil {
		return dir.volumeError(err)
	}
	return dir.prepare(ctx, cfg, s, filesOfSpec{files, overlays})
}

// filesOfSpec are the files to write, with the overlays that they are made from.
type filesOfSpec struct {
	files    []gameconfig.File
	overlays gameconfig.Overlays
}

func (d dataDir) prepare(ctx context.Context, cfg Config, s start, wanted filesOfSpec) error {
	log, overlays := logr.FromContextOrDiscard(ctx), wanted.overlays
	ofRoot := d.prepareFolders(log)
	d.markWorld(log)
	if err := d.protect(ctx, &s); err != nil {
		return err
	}
	worldcopy.DropKeptJars(d.root)
	creation := d.creationOf(s)
	if err := d.writeFiles(log, d.withEnvFile(wanted, cfg.ProgramDir), overlays, cfg.TerminationLog); err != nil {
		return err
	}
	reportFolders(log, cfg.TerminationLog, ofRoot)
	if err := s.markUpgrade(cfg.RunDir); err != nil {
		return err
	}
	d.storeNotes(log, d.recordChoices(log, cfg, overlays, creation))
	return cmp.Or(d.installProgram(cfg.ProgramDir, d.recordStart(log, s)), d.checkWorld())
}

func warn(log logr.Logger, message string) {
	log.Info("configuration file warning", "warning", message)
}

func collectSecrets(cfg Config) (gameconfig.Secrets, error) {
	management, err := secret.EnsureManagement(cfg.RunDir)
	if err != nil {
		return gameconfig.Secrets{}, err
	}
	secrets := gameconfig.Secrets{Management: management}
	if cfg.Spec.Forwarding == serverspec.ForwardingVelocity {
		forwarding, err := secret.EnsureForwarding(cfg.RunDir, cfg.ForwardingDir)
		if err != nil {
			return gameconfig.Secrets{}, err
		}
		secrets.Forwarding = string(forwarding)
	}
	return secrets, nil
}

// dataDir is the data directory of a server. os.Root prevents access outside of it, even through
// links in the user's files.
type dataDir struct {
	root    *os.Root
	runDir  string
	spec    serverspec.Spec
	measure func(directory string) volume.Space
	clock   clock.PassiveClock
}

func (cfg Config) open() (dataDir, error) {
	root, err := os.OpenRoot(cfg.Spec.DataDir)
	if err != nil {
		return dataDir{}, fmt.Errorf("opening the data directory: %w", err)
	}
	dir := dataDir{root: root, runDir: cfg.RunDir, spec: cfg.Spec, measure: cfg.Measure, clock: cmp.Or[clock.PassiveClock](cfg.Clock, clock.RealClock{})}
	if dir.measure == nil {
		dir.measure = volume.Measure
	}
	return dir, nil
}

// close ignores the error, because an os.Root buffers no writes.
func (d dataDir) close() { _ = d.root.Close() }

// tryWrite checks that a directory is writable by creating and removing a file. Checking
// permissions is not enough, because a volume may be full, read-only, or on a file server that
// remaps users.
func (d dataDir) tryWrite(directory string) error {
	name := path.Join(directory, serverspec.InternalFileMarker+"write-test")
	if err := d.write(name, []byte("x"), 0o664); err != nil {
		return err
	}
	return d.root.Remove(name)
}

// volumeError adds the volume's name and a suggested fix to a write error.
func (d dataDir) volumeError(err error) error {
	volume := cmp.Or(d.spec.DataVolume, "its volume")
	if !errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("the data directory %s cannot be written; check %s: %w", d.spec.DataDir, volume, err)
	}
	return fmt.Errorf("the data directory %s cannot be written by user %d, group %d, because %s ignores fsGroup, "+
		"as NFS and hostPath do; change the volume's owner or set spec.server.user (%s): %w",
		d.spec.DataDir, os.Getuid(), os.Getgid(), volume, d.describeOwner("."), err)
}

// permissionError adds the owner of the inaccessible file or directory to a permission error. The
// kubelet checks only a volume's root when it applies fsGroup, so restored or copied files may
// still belong to another user.
func (d dataDir) permissionError(name string, err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	culprit := name
	for _, statErr := d.root.Stat(culprit); statErr != nil && culprit != "."; _, statErr = d.root.Stat(culprit) {
		culprit = path.Dir(culprit)
	}
	return fmt.Errorf("user %d, group %d has no access to %s (%s): change its owner, or set spec.server.user: %w",
		os.Getuid(), os.Getgid(), path.Join(d.spec.DataDir, culprit), d.describeOwner(culprit), err)
}

// change is the desired state of one file. Its content is nil if the file is already up to date.
type change struct {
	gameconfig.File

	content []byte
	mode    fs.FileMode
	// remove is true if the file must no longer exist.
	remove bool
	// dropped is true if the content did not fit into maxHeldBytes, so that the file has to be merged again.
	dropped bool
}

// plan computes the new content of all files before any file is written. One error can then list
// all problems, and a failed merge changes nothing.
func (d dataDir) plan(log logr.Logger, files []gameconfig.File) ([]change, error) {
	var changes []change
	var problems []error
	room := maxHeldBytes
	for _, file := range files {
		// If the container runs out of memory, this is the last line of its log.
		log.Info("merging a configuration file", "path", path.Join(d.spec.DataDir, file.Path))
		planned, err := d.merge(file)
		switch {
		case err == nil && len(planned.content) > room:
			changes = append(changes, change{File: file, dropped: true})
		case err == nil:
			changes, room = append(changes, planned), room-len(planned.content)
		case file.Optional:
			warn(log, "skipped an optional file: "+err.Error())
		default:
			problems = append(problems, err)
		}
	}
	return changes, gameconfig.JoinProblems(problems)
}

func (d dataDir) merge(file gameconfig.File) (change, error) {
	if file.Overlaid {
		if err := d.rejectLinks(file.Path); err != nil {
			return change{}, err
		}
	}
	existing, mode, err := d.read(file.Path)
	if err != nil {
		return change{}, fmt.Errorf("reading %s: %w", file.Path, d.permissionError(file.Path, err))
	}
	merged, err := file.Merge(existing)
	switch {
	case err != nil:
		return change{}, err
	case len(merged) > maxFileSize:
		return change{}, fmt.Errorf("%s: the merged file would be larger than %d MiB", file.Path, maxFileSize>>20)
	case existing != nil && bytes.Equal(existing, merged):
		merged = nil
	case existing != nil && merged == nil && !file.Overlaid:
		return change{File: file, remove: true}, nil
	}
	return change{File: file, content: merged, mode: mode}, nil
}

func (d dataDir) apply(log logr.Logger, changes []change) error {
	for _, c := range changes {
		var err error
		if c.dropped {
			if c, err = d.merge(c.File); err != nil {
				return err
			}
		}
		if c.remove {
			err = d.root.Remove(c.Path)
		} else if c.content != nil {
			err = d.replace(c.Path, c.content, c.mode)
		}
		if err != nil {
			return fmt.Errorf("writing %s: %w", c.Path, d.writeError(c.Path, err))
		}
		log.Info("prepared a configuration file", "path", path.Join(d.spec.DataDir, c.Path), "changed", c.remove || c.content != nil)
	}
	return nil
}

func (d dataDir) writeError(name string, err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return d.volumeError(err)
	}
	// Replacing a file needs write permission on its directory.
	return d.permissionError(path.Dir(name), err)
}

// read returns a file's content and the mode for its replacement. The content is nil if the file
// does not exist.
func (d dataDir) read(name string) ([]byte, fs.FileMode, error) {
	const defaultMode = 0o664
	// O_NONBLOCK avoids blocking forever on a named pipe.
	file, err := d.root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, defaultMode, nil
	}
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() {
		return nil, 0, limited.ErrNotRegular
	}
	content, err := limited.Limit{Bytes: maxFileSize}.ReadAll(file)
	return content, info.Mode().Perm() | defaultMode, err
}

// replace writes a file atomically, so that a killed pod leaves either the old or the new content.
func (d dataDir) replace(name string, content []byte, mode fs.FileMode) error {
	if parent := path.Dir(name); parent != "." {
		if err := d.root.MkdirAll(parent, 0o775); err != nil {
			return err
		}
	}
	temporary := name + serverspec.InternalFileMarker + "new"
	if err := d.write(temporary, content, mode); err != nil {
		return errors.Join(err, d.root.Remove(temporary))
	}
	return d.root.Rename(temporary, name)
}

// write creates a new file. It first removes any existing file, which may be a link or a named
// pipe.
func (d dataDir) write(name string, content []byte, mode fs.FileMode) error {
	if err := d.root.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	file, err := d.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, ignoreFixedMode(file.Chmod(mode)), file.Sync(), file.Close())
}

// ignoreFixedMode accepts that a volume refuses chmod for a file that this process has just created.
// Its mount options then decide the owner and mode of all files, as on an SMB share.
func ignoreFixedMode(err error) error {
	if errors.Is(err, syscall.EPERM) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

// describeOwner returns the owner and mode of a file, for error messages.
func (d dataDir) describeOwner(name string) string {
	info, err := d.root.Stat(name)
	if err != nil {
		return "owner unknown"
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return "owner unknown"
	}
	return fmt.Sprintf("owned by user %d, group %d, mode %s", stat.Uid, stat.Gid, info.Mode().Perm())
}
