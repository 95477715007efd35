// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
	"golang.org/x/sys/unix"
)

// offer is a running "files sftp".
type offer struct {
	address, password, hostKey string
	end                        func()
}

func (h *harness) offer() offer {
	h.Helper()
	home, err := os.Getwd()
	h.must(err)
	h.Setenv("XDG_CONFIG_HOME", home)
	h.Setenv("HOME", home)
	ctx, cancel := context.WithCancel(h.Context())
	printed, stdout := io.Pipe()
	var running sync.WaitGroup
	running.Go(func() { _ = stdout.CloseWithError(h.execute(ctx, "sftp survival --port 0", stdout, io.Discard)) })
	o := offer{end: func() { cancel(); running.Wait() }}
	h.Cleanup(o.end)
	_, err = fmt.Fscanf(printed, "Address: sftp://minecraft@%s\nPassword: %s\nHost key: %s\n", &o.address, &o.password, &o.hostKey)
	h.must(err, printed.Close())
	return o
}

func (o offer) dial() (*ssh.Client, error) {
	return ssh.Dial("tcp", o.address, &ssh.ClientConfig{Auth: []ssh.AuthMethod{ssh.Password(o.password)}, HostKeyCallback: ssh.InsecureIgnoreHostKey()})
}

func (h *harness) connect(o offer) *sftp.Client {
	h.Helper()
	conn, err := o.dial()
	h.must(err)
	client, err := sftp.NewClient(conn)
	h.must(err)
	return client
}

func writeAt(client *sftp.Client, name string, offset int64, content string) error {
	file, err := client.OpenFile(name, os.O_WRONLY|os.O_CREATE)
	if err != nil {
		return err
	}
	_, err = file.WriteAt([]byte(content), offset)
	return errors.Join(err, file.Close())
}

func TestSFTPHasANewPasswordAndTheSameHostKey(t *testing.T) {
	h := newHarness(t, nil, nil)
	first, second := h.offer(), h.offer()
	if first.hostKey != second.hostKey || !strings.HasPrefix(first.address, "127.0.0.1:") {
		t.Errorf("the offers are %+v and %+v", first, second)
	}
	conn, err := second.dial()
	h.must(err)
	session, err := conn.NewSession()
	h.must(err)
	if _, err := conn.Dial("tcp", first.address); err == nil || session.Start("true") == nil {
		t.Error("the server forwards a port or runs a command")
	}
	second.password = first.password
	if _, err := second.dial(); err == nil {
		t.Error("the earlier password works")
	}
}

func TestSFTPReplacesAFileOnlyWhenItIsClosed(t *testing.T) {
	h := newHarness(t, tree{"a": "old", "b": "begin"}, nil)
	o := h.offer()
	client := h.connect(o)
	h.must(writeAt(client, "b", 5, " and end"), client.Mkdir("folder"), client.Rename("b", "/../folder/b"))
	if listed, err := client.ReadDir("folder"); err != nil || len(listed) != 1 || listed[0].Size() != 13 {
		t.Errorf("the folder has %v, %v", listed, err)
	}
	unfinished, err := client.Create("a")
	h.must(err)
	_, err = unfinished.Write([]byte("half"))
	h.must(err)
	o.end()
	tree{"a": "old", markOfA: "", "folder/b": "begin and end"}.Expect(t, h.claim)
}

func TestSFTPChangesAWorldOnlyAfterItsGameHasStopped(t *testing.T) {
	onClaim := tree{"world/level.dat": "old", "a": "a", "alias": "-> world/level.dat", "out": "-> .."}
	h := newHarness(t, onClaim, nil)
	pod, o := h.startWorld(), h.offer()
	client := h.connect(o)
	_, listErr := client.ReadDir("out")
	for name, err := range map[string]error{
		"write": writeAt(client, "world/level.dat", 0, "new"), "remove": client.Remove("world/level.dat"), "mkdir": client.Mkdir("world/new"),
		"move out": client.Rename("world", "other"), "move in": client.PosixRename("a", "world/level.dat"), "truncate": client.Truncate("alias", 0),
		"link": client.Symlink("../a", "world/a"), "hard link": client.Link("world/level.dat", "b"),
		"list outside": listErr, "write outside": writeAt(client, "out/a", 0, "new"),
	} {
		if err == nil {
			t.Errorf("%s has succeeded", name)
		}
	}
	onClaim.Expect(t, h.claim)
	h.must(h.client.Delete(t.Context(), pod), writeAt(h.connect(o), "world/level.dat", 0, "new"))
	tree{"level.dat": "new"}.Expect(t, h.claim+"/world")
}

func TestSecondConnectionFinishesANewWorldUntilTheGameOpensIt(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "main", "creative/level.dat": "other"}, nil)
	h.startWorld()
	o := h.offer()
	first := h.connect(o)
	h.must(first.MkdirAll("arena/region"), writeAt(first, "arena/level.dat", 0, "l"), writeAt(first, "arena/session.lock", 0, "s"))
	second := h.connect(o)
	h.must(writeAt(second, "arena/region/r.0.0.mca", 0, "r"))
	if writeAt(second, "creative/level.dat", 0, "x") == nil {
		t.Error("a world that existed before was changed")
	}

	lock, err := os.OpenFile(h.claim+"/arena/session.lock", os.O_WRONLY, 0)
	h.must(err)
	defer func() { _ = lock.Close() }()
	// This kind of lock also holds against its own process.
	h.must(unix.FcntlFlock(lock.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}))
	for i, client := range []*sftp.Client{first, second, h.connect(o)} {
		if writeAt(client, "arena/region/r.0.0.mca", 0, "x") == nil {
			t.Errorf("connection %d has changed a world that the game has open", i+1)
		}
	}
}
