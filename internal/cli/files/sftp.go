// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/ssh"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/files/sshserver"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// Each connection is a process in the pod. An agent must keep most of its memory for its own work.
const (
	maxConnections      = 16
	maxAgentConnections = 4
)

func sftpCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "sftp TARGET",
		Short: "Serve the files over SFTP to FileZilla, WinSCP or an editor",
		Long: "Runs an SFTP server on 127.0.0.1 until Ctrl-C. The password is new each time, and the host key stays\n" +
			"the same. A sleeping or stopped world does not start while a client is connected.",
		Example: "  kubectl spawnery files sftp survival",
		Args:    arguments(0, "TARGET"),
	}
	port := cmd.Flags().Uint16("port", 2022, "the port on 127.0.0.1; 0 selects a free port")
	return cmd, func(ctx context.Context, _ []string) error {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(int(*port)))
		if err != nil {
			return fmt.Errorf("%w; choose another port with --port", err)
		}
		defer listener.Close()
		return in.serveSFTP(ctx, listener)
	}
}

func (in *invocation) serveSFTP(ctx context.Context, listener net.Listener) error {
	key, err := sshserver.HostKey()
	if err != nil {
		return err
	}
	r := &relay{in: in, access: remote.Write, slots: make(chan struct{}, maxConnections)}
	if in.target.IsEphemeral() {
		r.access, r.slots = remote.Read, make(chan struct{}, maxAgentConnections)
	}
	if _, _, err := r.session(ctx); err != nil {
		return err
	}
	defer func() { r.current.Close(ctx) }()
	server := sshserver.Server{HostKey: key, Password: rand.Text(), SFTP: r.serve}
	in.say("Address:  sftp://minecraft@%s", listener.Addr())
	in.say("Password: %s", server.Password)
	in.say("Host key: %s", ssh.FingerprintSHA256(key.PublicKey()))
	in.say("Press Ctrl-C to end.")
	return server.Serve(ctx, listener)
}

// relay connects SFTP clients to a pod. Without clients, the pod ends by itself, and the next client gets a new one.
type relay struct {
	in     *invocation
	access remote.Access
	slots  chan struct{}

	mu      sync.Mutex
	current *remote.Session
	// worlds are those that the claim had when the current session began.
	worlds []string
}

// session returns the current session, and its worlds.
func (r *relay) session(ctx context.Context) (*remote.Session, []string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.current != nil && r.current.IsCurrent(ctx) {
		return r.current, r.worlds, nil
	}
	opened, err := r.in.connector.Open(ctx, r.in.target.Name, r.access)
	if err != nil {
		return nil, nil, err
	}
	r.current, r.worlds = opened, nil
	switch t := opened.Target; {
	case t.IsEphemeral():
		r.in.note(t.Name + " is ephemeral, so its files are read-only.")
	case t.Server() != "":
		r.in.note("The game is running, so the world folders are read-only.")
		r.worlds = worldsIn(ctx, opened)
	case t.World != nil:
		r.in.note("The game is not running. The world cannot start until you press Ctrl-C, or until a minute after the last SFTP client has disconnected.")
	}
	return opened, r.worlds, nil
}

// worldsIn returns nil if the pod cannot tell. Each connection then protects all worlds that it finds.
func worldsIn(ctx context.Context, session *remote.Session) []string {
	var reply files.Reply
	if session.Call(ctx, files.Request{Operation: files.Worlds}, func(stream files.Stream) error { return stream.Receive(&reply) }) != nil {
		return nil
	}
	return reply.Paths
}

func (r *relay) serve(ctx context.Context, client io.ReadWriter) {
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	default:
		r.in.note(fmt.Sprintf("A connection was refused. Limit your client to %d connections.", cap(r.slots)))
		return
	}
	session, worlds, err := r.session(ctx)
	if err == nil {
		err = session.Call(ctx, files.Request{Operation: files.SFTP, KnownWorlds: worlds}, func(stream files.Stream) error { return join(client, stream) })
	}
	if err != nil && ctx.Err() == nil {
		r.in.note("A connection has failed: " + err.Error())
	}
}

// join copies in both directions until one has ended.
func join(client, pod io.ReadWriter) error {
	ended := make(chan error, 2)
	pump := func(to io.Writer, from io.Reader) {
		_, err := io.Copy(to, from)
		ended <- err
	}
	go pump(pod, client)
	go pump(client, pod)
	return <-ended
}
