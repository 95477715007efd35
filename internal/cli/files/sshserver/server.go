// SPDX-License-Identifier: Apache-2.0

// Package sshserver is an SSH server that offers only the subsystem sftp: no shell, command or forwarding.
package sshserver

import (
	"context"
	"crypto/subtle"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
)

// loginTimeout leaves time to accept the host key and to paste the password.
const loginTimeout = 2 * time.Minute

// Server accepts any user name with its password.
type Server struct {
	HostKey  ssh.Signer
	Password string
	// SFTP speaks that protocol with one client.
	SFTP func(ctx context.Context, client io.ReadWriter)
}

// Serve returns when ctx has ended, and all clients are disconnected.
func (s Server) Serve(ctx context.Context, listener net.Listener) error {
	config := &ssh.ServerConfig{PasswordCallback: func(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
		if subtle.ConstantTimeCompare(password, []byte(s.Password)) != 1 {
			return nil, errors.New("wrong password")
		}
		return &ssh.Permissions{}, nil
	}}
	config.AddHostKey(s.HostKey)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	for {
		conn, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		} else if err != nil {
			return err
		}
		clients.Go(func() { s.serveConn(ctx, conn, config) })
	}
}

func (s Server) serveConn(ctx context.Context, conn net.Conn, config *ssh.ServerConfig) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_ = conn.SetDeadline(time.Now().Add(loginTimeout))
	_, channels, requests, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	_ = conn.SetDeadline(time.Time{})
	go ssh.DiscardRequests(requests)
	var sessions sync.WaitGroup
	defer sessions.Wait()
	for wanted := range channels {
		if wanted.ChannelType() != "session" {
			_ = wanted.Reject(ssh.Prohibited, "this server offers only SFTP")
		} else if channel, requests, err := wanted.Accept(); err == nil {
			sessions.Go(func() { s.serveSession(ctx, channel, requests) })
		}
	}
}

// serveSession follows RFC 4254, sections 6.5 and 6.10.
func (s Server) serveSession(ctx context.Context, channel ssh.Channel, requests <-chan *ssh.Request) {
	defer func() { _ = channel.Close() }()
	for request := range requests {
		var subsystem struct{ Name string }
		isSFTP := request.Type == "subsystem" && ssh.Unmarshal(request.Payload, &subsystem) == nil && subsystem.Name == "sftp"
		_ = request.Reply(isSFTP, nil)
		if isSFTP {
			go ssh.DiscardRequests(requests)
			s.SFTP(ctx, channel)
			_, _ = channel.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{}))
			return
		}
	}
}
