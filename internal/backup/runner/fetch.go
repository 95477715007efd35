// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"path"
	"path/filepath"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// fetchSocket in the scratch directory connects Fetch with the drill.
const fetchSocket = "fetch"

// maxListedEntries limits the names in the message about a missing file.
const maxListedEntries = 20

var errNoClient = fail(job.Interrupted, "No client has fetched the files. Run kubectl spawnery restore --file, and keep it running.")

// Fetch copies the archive of the drill in this container to output. Only the drill's result says whether it
// is complete. Fetch fails before any output if the drill does not listen yet.
func Fetch(scratchDir string, input io.Reader, output io.Writer) error {
	conn, err := net.Dial("unix", filepath.Join(scratchDir, fetchSocket))
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err = io.Copy(output, conn); err == nil {
		// The client ends the input when it has everything. Until then, the pod must not end.
		_, err = io.Copy(io.Discard, input)
	}
	return err
}

// sendFiles streams the files and folders of Spec.Paths to one client, and stores none of them.
func (r *run) sendFiles(ctx context.Context) (job.Result, error) {
	conn, err := r.awaitClient(ctx)
	if err != nil {
		return job.Result{}, err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if err := r.open(ctx); err != nil {
		return job.Result{}, err
	}
	all, err := r.listReadable(ctx)
	if err != nil {
		return job.Result{}, err
	}
	client := &fetcher{run: r, conn: conn}
	if slices.Equal(r.Spec.Paths, []string{job.StatesFile}) {
		return r.sendStates(client, all)
	}
	chosen, err := r.choose(all)
	if err != nil {
		return job.Result{}, err
	}
	if slices.Equal(r.Spec.Paths, []string{job.RulesFile}) {
		return r.sendRules(ctx, client, all, chosen)
	}
	wanted, err := r.findFiles(ctx, chosen)
	if err != nil {
		return job.Result{}, err
	}
	return r.writeArchive(ctx, client, chosen, wanted)
}

func (r *run) awaitClient(ctx context.Context) (*net.UnixConn, error) {
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: filepath.Join(r.ScratchDir, fetchSocket)})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.Limits.Client)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	conn, err := listener.AcceptUnix()
	if err != nil {
		return nil, errNoClient
	}
	return conn, nil
}

// findFiles leaves out the paths that the snapshot lacks, because only the client knows which of them it needs.
func (r *run) findFiles(ctx context.Context, chosen snapshot) ([]node, error) {
	args := []string{chosen.ID, "--no-lock", "/"}
	for _, name := range r.Spec.Paths {
		for at := path.Join("/", name); at != "/"; at = path.Dir(at) {
			args = append(args, at)
		}
	}
	nodes := map[string]node{}
	if err := r.listNodes(ctx, args, func(found node) { nodes[found.Path] = found }); err != nil {
		return nil, err
	}
	var wanted []node
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		isAskedFor := slices.ContainsFunc(r.Spec.Paths, func(whole string) bool { return datadir.IsPartOf(name, path.Join("/", whole)) })
		isInFolder := slices.ContainsFunc(wanted, func(folder node) bool { return datadir.Within(name, folder.Path) })
		if isAskedFor && !isInFolder && (nodes[name].isFile() || nodes[name].isFolder()) {
			wanted = append(wanted, nodes[name])
		}
	}
	if first := r.Spec.Paths[0]; len(wanted) == 0 {
		return nil, fail(job.SnapshotNotFound, "Snapshot %s has no regular file or folder %s. Correct the path, or choose another snapshot. %s",
			chosen, first, describeNearest(nodes, path.Join("/", first)))
	}
	return wanted, nil
}

// describeNearest lists the deepest directory on a path that has entries.
func describeNearest(nodes map[string]node, at string) string {
	for ; ; at = path.Dir(at) {
		inside := slices.DeleteFunc(slices.Sorted(maps.Keys(nodes)), func(name string) bool { return path.Dir(name) != at })
		if len(inside) > 0 || at == "/" {
			return "It has " + shorten.Join(inside, maxListedEntries) + "."
		}
	}
}

func (r *run) writeArchive(ctx context.Context, client *fetcher, chosen snapshot, wanted []node) (job.Result, error) {
	result := job.Result{SnapshotID: chosen.ID, SnapshotTime: chosen.Time.UTC(), Software: chosen.software()}
	archive := tar.NewWriter(client)
	for _, found := range wanted {
		sent, err := r.sendNode(ctx, chosen, found, archive)
		switch {
		case client.lost:
			return job.Result{}, errNoClient
		case err != nil:
			return job.Result{}, explainDamage(fmt.Errorf("reading %s: %w", found.Path[1:], err))
		}
		result.Files, result.SizeBytes = result.Files+sent.Files, result.SizeBytes+sent.SizeBytes
	}
	if err := archive.Close(); err != nil {
		return job.Result{}, err
	}
	return result, client.awaitEnd()
}

// sendNode returns the number and the size of the files that it has sent.
func (r *run) sendNode(ctx context.Context, chosen snapshot, found node, archive *tar.Writer) (job.Result, error) {
	header := &tar.Header{Typeflag: tar.TypeReg, Name: found.Path[1:], Size: found.Size, Mode: int64(found.Mode.Perm()), ModTime: found.ModTime}
	if found.isFolder() {
		header.Typeflag, header.Size = tar.TypeDir, 0
	}
	switch err := archive.WriteHeader(header); {
	case err != nil:
		return job.Result{}, err
	case found.isFolder():
		return r.sendFolder(ctx, chosen, header.Name, archive)
	}
	return job.Result{Files: 1, SizeBytes: found.Size}, r.dump(ctx, chosen, found.Path, archive)
}

// fetcher is the connection to Fetch. It gives up on a client that has stopped reading.
type fetcher struct {
	run  *run
	conn *net.UnixConn
	lost bool
}

func (f *fetcher) Write(data []byte) (int, error) {
	// The write reports a closed connection.
	_ = f.conn.SetDeadline(f.run.Clock.Now().Add(f.run.Limits.Client))
	written, err := f.conn.Write(data)
	f.lost = err != nil
	return written, err
}

// awaitEnd waits until Fetch has passed everything on, because the end of the drill would kill it.
func (f *fetcher) awaitEnd() error {
	closeErr := f.conn.CloseWrite()
	if _, err := io.Copy(io.Discard, f.conn); errors.Join(closeErr, err) != nil {
		return errNoClient
	}
	return nil
}
