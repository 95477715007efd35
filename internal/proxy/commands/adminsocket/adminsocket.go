// SPDX-License-Identifier: Apache-2.0

// Package adminsocket serves the kubectl plugin on a Unix socket, and is the client of that socket.
// The plugin starts that client with pods/exec, as "/proxy --admin=REQUEST". It prints JSON and exits.
package adminsocket

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/passthrough"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// socketFile is the Unix socket in the state directory on which the proxy serves the kubectl
	// plugin. Only a process in the proxy's container can reach it.
	socketFile = "admin.sock"
	// maxRequest limits the bytes of a request.
	maxRequest = 4096
	// timeout limits a request and its response.
	timeout = 10 * time.Second
)

var errLeft = errors.New("the player has left this proxy")

// Server lists, moves and kicks this proxy's players, and shows them announcements.
type Server struct {
	Roster *fleet.Roster
	Passed *passthrough.Relay
	Store  *directory.Store
	// Manager moves parties.
	Manager *fleet.Manager
	Log     logr.Logger
}

// Ask sends an admin.Request in JSON to the proxy that runs with the state directory, and
// copies its admin.Response to out.
func Ask(ctx context.Context, stateDir, request string, out io.Writer) error {
	client := &http.Client{Timeout: timeout, Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(stateDir, socketFile))
		},
	}}
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://proxy", strings.NewReader(request))
	if err != nil {
		return fmt.Errorf("building the request: %w", err)
	}
	response, err := client.Do(post)
	if err != nil {
		return fmt.Errorf("the proxy does not answer on its socket; check its log: %w", errors.Unwrap(err))
	}
	defer response.Body.Close()
	if _, err := io.Copy(out, response.Body); err != nil {
		return fmt.Errorf("copying the proxy's response: %w", err)
	}
	return nil
}

// Serve serves socketFile until ctx ends. Players do not need it, so a failure is only logged.
func (s *Server) Serve(ctx context.Context, stateDir string) {
	path := filepath.Join(stateDir, socketFile)
	// A killed process leaves its socket behind. If the removal fails, Listen reports it.
	_ = os.Remove(path)
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err == nil {
		defer listener.Close()
		err = os.Chmod(path, 0o600)
	}
	if err == nil {
		server := &http.Server{Handler: s, ReadTimeout: timeout, WriteTimeout: timeout}
		defer context.AfterFunc(ctx, func() { _ = server.Close() })()
		err = server.Serve(listener)
	}
	if ctx.Err() == nil {
		s.Log.Error(err, "cannot serve the socket for kubectl spawnery players and send")
	}
}

// ServeHTTP answers one admin.Request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request admin.Request
	var response admin.Response
	err := json.NewDecoder(io.LimitReader(r.Body, maxRequest)).Decode(&request)
	command := slices.IndexFunc(staff.Commands, func(c *staff.Command) bool { return c.Verb == request.Verb })
	switch {
	case err != nil:
		err = fmt.Errorf("reading the request: %w", err)
	case request.Verb == admin.ListPlayers:
		response.Players = s.listPlayers(request)
	case request.Verb == admin.SendPlayer:
		if err = s.sendPlayer(r.Context(), request); err == nil {
			response.Players = s.listPlayers(request)
		}
	case request.Verb == admin.SendParty:
		response.Players, err = s.sendParty(r.Context(), request)
	case command >= 0:
		response.Players, err = s.runStaffCommand(r.Context(), staff.Commands[command], request)
	default:
		err = fmt.Errorf("this proxy does not support the command %q; restart the ProxyGroup to update the proxy", request.Verb)
	}
	if err != nil {
		response.Error = err.Error()
	}
	// A write error only means that the client has disconnected.
	_ = json.NewEncoder(w).Encode(response)
}

// runStaffCommand returns the command's players. A command for all gives a Problem to those whom it has missed.
func (s *Server) runStaffCommand(ctx context.Context, command *staff.Command, request admin.Request) ([]admin.Player, error) {
	relayed, err := command.ToProxy(staff.PlayerRef(request.Player), request.Text)
	if err != nil {
		return nil, err
	}
	log := s.Log.WithValues("by", staff.Clean(request.By), "text", staff.Clean(request.Text))
	switch p := s.findPlayer(request.Player); {
	case !command.OnePlayer:
		request = admin.Request{}
	case p == nil:
		return nil, errLeft
	default:
		log = log.WithValues("player", p.Profile().Name)
	}
	log.Info(command.Logged)
	players := s.listPlayers(request)
	response := s.Roster.Execute(ctx, relayed)
	if response.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		return players, errors.New(response.GetDetail())
	}
	for i, p := range players {
		switch {
		case p.Passed:
			players[i].Problem = staff.GameAuthenticates(p.Server)
		case slices.Contains(response.GetMissed(), p.Name):
			players[i] = admin.Player{Name: p.Name, UUID: p.UUID, Problem: staff.NotReading}
		case !command.OnePlayer:
			players[i] = admin.Player{Name: p.Name, UUID: p.UUID}
		}
	}
	return players, nil
}

// findPlayer returns the confirmed player with a name or a UUID, or nil.
func (s *Server) findPlayer(nameOrID string) *player.Player {
	return s.Roster.FindConfirmed(staff.PlayerRef(nameOrID))
}

func (s *Server) listPlayers(request admin.Request) []admin.Player {
	var players []*player.Player
	if request.Player == "" {
		players = s.Roster.All()
	} else if p := s.findPlayer(request.Player); p != nil {
		players = append(players, p)
	}
	view := s.Store.View()
	list := make([]admin.Player, len(players))
	for i, p := range players {
		at := p.Location()
		list[i] = admin.Player{
			Name: p.Profile().Name, UUID: p.Profile().ID.String(),
			Server: at.Server, Group: view.Server(at.Server).GetGroup(),
			ConnectingTo: at.Destination, WaitingFor: cmp.Or(at.AwaitedGroup(), at.PartyGroup), Stuck: at.Stuck,
		}
		// A player who may join a full round just plays as long as a playable seat is left for them.
		list[i].Spectator = at.Spectator && view.Server(at.Server).GetPlayers() > view.Server(at.Server).GetPlayableSlots()
		if at.Queue != nil {
			list[i].QueuePosition = at.Queue.Status().Position
		}
		if request.Addresses {
			list[i].Address = p.Address().String()
		}
	}
	return append(list, s.listPassed(request)...)
}

// listPassed lists the players whom their games have logged in. Their UUIDs are unknown.
func (s *Server) listPassed(request admin.Request) []admin.Player {
	var list []admin.Player
	for _, p := range s.Passed.Players() {
		if request.Player != "" && !strings.EqualFold(request.Player, p.Name) {
			continue
		}
		entry := admin.Player{Name: p.Name, Server: p.Server, Group: p.Group, Passed: true}
		if request.Addresses {
			entry.Address = p.Address.String()
		}
		list = append(list, entry)
	}
	return list
}

// sendPlayer moves a player as /cloud send does. It succeeds also if the player now waits for a
// sleeping group, or is already on the server or in the group.
func (s *Server) sendPlayer(ctx context.Context, request admin.Request) error {
	p := s.findPlayer(request.Player)
	if p == nil && len(s.listPassed(request)) > 0 {
		return errors.New("the player's world has server.authentication: Game, so no proxy can move its players")
	}
	if p == nil {
		return errLeft
	}
	current := p.Server()
	if current == "" {
		return errors.New("the player is not on a server yet; try again after the player has joined a server")
	}
	if view := s.Store.View(); view.Resolve(request.To) == current || request.To == view.Server(current).GetGroup() {
		return nil
	}
	s.Log.Info("an administrator sends a player", "player", p.Profile().Name, "to", request.To)
	ctx, cancel := context.WithTimeout(ctx, fleet.ConnectTimeout)
	defer cancel()
	err := p.SwitchPastQueue(ctx, request.To)
	if _, waiting := errors.AsType[*player.WaitingError](err); err == nil || waiting {
		return nil
	}
	if _, refused := errors.AsType[*player.SwitchError](err); refused {
		return fmt.Errorf("the move was refused: %w", err)
	}
	return fmt.Errorf("the server switch did not finish, and the player may still be moved: %w", err)
}
