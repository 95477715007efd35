// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/dustin/go-humanize/english"
	"github.com/google/uuid"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

// serve runs the plugin API for a fake server until it receives a signal, and prints the changes
// that plugins make. It returns the exit code.
func serve(args []string) int {
	flags := flag.NewFlagSet("agent serve", flag.ExitOnError)
	local := flags.Bool("local", false, "serve a fake server (required)")
	listen := flags.String("listen-local", pluginapi.Address(), "loopback address of the plugin API")
	server := flags.String("server", "lobby-ab2c", "name of the fake Server")
	group := flags.String("group", "lobby", "name of its ServerGroup")
	slots := flags.Int("slots", 50, "maximum number of players")
	playable := flags.Int("playable-slots", 0, "the group's playable slots; 0 means all slots")
	_ = flags.Parse(args) // exits on error
	if !*local || flags.NArg() > 0 || *slots < 1 || *playable < 0 {
		fmt.Fprintln(os.Stderr, "agent serve: --local is required, arguments are not allowed, --slots must be at least 1, and --playable-slots must not be negative")
		return 2
	}
	if !isLoopback(*listen) {
		fmt.Fprintf(os.Stderr, "agent serve: --listen-local is %q and has to be a loopback address with a port, such as %s\n", *listen, pluginapi.Address())
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	host := pluginapi.NewFakeAgent(*server, *group, *slots, *playable, clock.RealClock{}, printChange)
	if err := listenAndServe(ctx, printingAgent{host}, *listen); err != nil {
		fmt.Fprintln(os.Stderr, "agent serve:", err)
		return 1
	}
	return 0
}

// isLoopback reports whether address is a loopback host with a port.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	return err == nil && (host == "localhost" || ip.IsLoopback())
}

// printingAgent prints each request to the fake manager, and its result.
type printingAgent struct{ *pluginapi.FakeAgent }

// Ask passes the request to the FakeAgent. It prints every request that is not read-only.
func (a printingAgent) Ask(ctx context.Context, request *agentv1alpha1.PluginRequest) (*agentv1alpha1.PluginResponse, error) {
	response, err := a.FakeAgent.Ask(ctx, request)
	if description := describeRequest(request); description != "" && err == nil {
		result := "granted"
		if response.GetResult() != agentv1alpha1.Result_RESULT_DONE {
			result = "refused: " + response.GetDetail()
		}
		fmt.Printf("a plugin requested %s: %s\n", description, result)
	}
	return response, err
}

// describeRequest describes the change that a request makes. It returns "" for a read-only request.
func describeRequest(request *agentv1alpha1.PluginRequest) string {
	switch request := request.GetRequest().(type) {
	case *agentv1alpha1.PluginRequest_AddBoost:
		return "a boost of " + english.Plural(int(request.AddBoost.GetReplicas()), "server", "")
	case *agentv1alpha1.PluginRequest_EndBoost:
		return fmt.Sprintf("the end of boost %q", request.EndBoost.GetName())
	case *agentv1alpha1.PluginRequest_Retire:
		return "the retirement of its server"
	case *agentv1alpha1.PluginRequest_Connect:
		player := request.Connect.GetPlayer().GetName()
		if id, err := uuid.FromBytes(request.Connect.GetPlayer().GetUuid()); err == nil {
			player = id.String()
		}
		return fmt.Sprintf("the move of player %q to %q", player, request.Connect.GetTo())
	}
	return ""
}

func printChange(self pluginapi.Self) {
	// The error is ignored, because a pluginapi.Self value can always be encoded as JSON.
	line, _ := json.Marshal(self)
	fmt.Printf("a plugin changed the server: %s\n", line)
}

func listenAndServe(ctx context.Context, host pluginapi.Agent, address string) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("listening for plugins (is another agent running?): %w", err)
	}
	server := pluginapi.NewServer(ctx, host, clock.RealClock{})
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	fmt.Printf("serving the plugin API on http://%s; try: curl http://%s%s\n", listener.Addr(), listener.Addr(), pluginapi.SelfPath)
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serving the plugin API: %w", err)
	}
	return nil
}
