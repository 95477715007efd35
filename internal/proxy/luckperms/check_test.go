// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/testing/luckpermstest"
)

type testNode = luckpermstest.Node

func in(key, value string) []luckpermstest.Context {
	return []luckpermstest.Context{{Key: key, Value: value}}
}

func TestDecisionsAreThoseOfLuckPerms(t *testing.T) {
	const full, read = "spawnery.join.full.arena", "spawnery.cloud.read"
	for name, row := range map[string]struct {
		nodes []testNode
		check string
		want  permissions.Decision
	}{
		"an unseen player has the default group": {nil, "basic", granted},
		"nothing is set":                         {nil, full, unknown},
		"an own grant":                           {[]testNode{{Key: full}}, full, granted},
		"an own denial beats the group":          {[]testNode{{Key: "basic", Denied: true}}, "basic", denied},
		"an own wildcard":                        {[]testNode{{Key: "spawnery.*"}}, full, granted},
		"one of two groups grants":               {[]testNode{{Key: "group.default"}, {Key: "group.vip"}}, full, granted},
		"groups disagree, and the denial wins":   {[]testNode{{Key: "group.vip"}, {Key: "group.troll"}}, "spawnery.join.full.calm", denied},
		"groups disagree, and the grant wins":    {[]testNode{{Key: "group.troll"}, {Key: "group.vip"}}, full, granted},
		"a deleted group":                        {[]testNode{{Key: "group.gone"}, {Key: "group.vip"}}, full, granted},
		"a negated group":                        {[]testNode{{Key: "group.vip", Denied: true}}, full, unknown},
		"membership as the permission":           {[]testNode{{Key: "group.vip"}}, "group.vip", granted},
		"a group in the context":                 {[]testNode{{Key: "group.vip", Context: in("server", "arena")}}, full, granted},
		"a group in another context":             {[]testNode{{Key: "group.vip", Context: in("server", "hub")}}, full, unknown},
		"the context group":                      {[]testNode{{Key: "*", Context: in("group", "arena")}}, full, granted},
		"the context of another group":           {[]testNode{{Key: "*", Context: in("group", "hub")}}, full, unknown},
		"a group's maintenance":                  {[]testNode{{Key: "*", Context: in("group", "hub")}}, "spawnery.maintenance.bypass.hub", granted},
		"a group's queue":                        {[]testNode{{Key: "*", Context: in("server", "hub")}}, "spawnery.queue.priority.hub", granted},
		"a command on the proxy":                 {[]testNode{{Key: read, Context: in("server", "proxy")}}, read, granted},
		"a command has no group":                 {[]testNode{{Key: read, Context: in("server", "arena")}}, read, unknown},
		"more nodes than a response may have":    {append(slices.Repeat([]testNode{{Key: strings.Repeat("x", 1024)}}, 300), testNode{Key: full}), full, granted},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(_ *testing.T, f *fixture) {
				f.api.Set(everyone, testNode{Key: "basic"})
				f.api.Set(luckpermstest.Group("vip"), testNode{Key: full}, testNode{Key: "spawnery.join.full.*"})
				f.api.Set(luckpermstest.Group("troll"), testNode{Key: "spawnery.join.*", Denied: true}, testNode{Key: "spawnery.join.full.calm", Denied: true})
				f.api.Set(adaUser, row.nodes...)
				f.expect(row.check, row.want)
			})
		})
	}
}

func TestPlayerIsCheckedIfOwnNodeCanMatch(t *testing.T) {
	for key, want := range map[string]bool{
		"a.b": false, "a.*": false, "*": false, "'*'": false, "a": false, "R=a.+": false, "a.{b,c}": false, "a.(b|c)": false,
		"a.c": true, "essentials.*": true, "prefix.10.[VIP]": true,
	} {
		var u user
		u.add(node{Key: key})
		if got := u.inherits("a.b"); got != want {
			t.Errorf("with the node %s, inherits(a.b) = %t, want %t", key, got, want)
		}
	}
}

func TestJoinPermissionIsCheckedInContextOfGroup(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.addGroups(agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED, "arena", "hub")
		f.api.SetSilently(everyone, testNode{Key: "join", Context: in("group", "hub")})
		if got := f.joinable(ada, []string{"arena", "hub"}); !slices.Equal(got, []string{"hub"}) {
			t.Errorf("Joinable() = %v, want hub", got)
		}
	})
}

func TestOfflinePlayerGetsOnlyDenials(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.api.SetSilently(adaUser, testNode{Key: "a"}, testNode{Key: "b", Denied: true})
		offline := permissions.Player{Name: ada.Name, UUID: ada.UUID}
		if a, b := f.Check(offline, "a"), f.Check(offline, "b"); a != unknown || b != denied {
			t.Errorf("the grant is %d and the denial is %d", a, b)
		}
	})
}

func TestUserNotFoundHasDefaultGroup(t *testing.T) {
	run(t, func(_ *testing.T, f *fixture) {
		f.api.Set(everyone, testNode{Key: "a"})
		f.overrideChecks(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if strings.HasPrefix(r.URL.Path, "/user/") {
				next = http.NotFoundHandler()
			}
			next.ServeHTTP(w, r)
		})
		f.expect("a", granted)
		f.expectState("connected", "")
	})
}

// No time passes in this test, so only the events can change the answers.
func TestEventsDropAnswers(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.expect("a", unknown)
		f.api.Set(adaUser, testNode{Key: "a"})
		f.expect("a", granted)
		f.api.Set(adaUser, testNode{Key: "a", Denied: true})
		f.expect("a", denied)
		f.expect("b", unknown)
		f.api.Set(everyone, testNode{Key: "b"})
		f.expect("b", granted)

		before := f.requests()
		f.api.Set(luckpermstest.User(uuid.New()), testNode{Key: "b"})
		f.expect("b", granted)
		time.Sleep(liveLifetime - time.Second)
		f.expect("b", granted)
		if got := f.requests() - before; got != 0 {
			t.Errorf("%d requests after pings and another player's event, want 0", got)
		}
	})
}

func TestAnswerFromBeforeEventIsNotStored(t *testing.T) {
	for _, holder := range []luckpermstest.Holder{adaUser, everyone} {
		run(t, func(_ *testing.T, f *fixture) {
			const delay = 50 * time.Millisecond
			f.api.SetSilently(holder, testNode{Key: "a"})
			f.overrideChecks(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				early := httptest.NewRecorder()
				next.ServeHTTP(early, r)
				if r.Method == http.MethodPost {
					f.pause(delay)
				}
				_, _ = early.Body.WriteTo(w)
			})
			go func() { _, _ = f.client.Check(f.t.Context(), permissions.Query{Player: ada, Node: "a"}) }()
			go f.Check(ada, "a")
			time.Sleep(delay / 2)
			f.api.Set(holder, testNode{Key: "a", Denied: true})
			time.Sleep(4 * delay)
			f.expect("a", denied)
		})
	}
}

func TestAnswersExpireWithoutEvent(t *testing.T) {
	const short = 3 * time.Second
	for name, row := range map[string]struct {
		set   func(api *luckpermstest.API, expiry time.Time)
		lasts time.Duration
	}{
		"a player's temporary grant": {func(api *luckpermstest.API, at time.Time) { api.Set(adaUser, testNode{Key: "a", Expiry: at}) }, short},
		"a group's temporary grant":  {func(api *luckpermstest.API, at time.Time) { api.Set(everyone, testNode{Key: "a", Expiry: at}) }, short},
		"a player's temporary group": {func(api *luckpermstest.API, at time.Time) { api.Set(adaUser, testNode{Key: "group.vip", Expiry: at}) }, short},
		"a group's temporary parent": {func(api *luckpermstest.API, at time.Time) { api.Set(everyone, testNode{Key: "group.vip", Expiry: at}) }, liveLifetime},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(_ *testing.T, f *fixture) {
				f.api.Set(luckpermstest.Group("vip"), testNode{Key: "a"})
				row.set(f.api, time.Now().Add(short))
				f.expect("a", granted)
				time.Sleep(row.lasts - time.Millisecond)
				f.expect("a", granted)
				time.Sleep(time.Millisecond)
				f.expect("a", unknown)
			})
		})
	}
}

func TestRushOfLoginsSharesAnswers(t *testing.T) {
	const players, groups = 400, 12
	run(t, func(t *testing.T, f *fixture) {
		var names []string
		for i := range groups {
			names = append(names, fmt.Sprint("group", i))
		}
		f.addGroups(agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED, names...)
		f.api.SetSilently(everyone, testNode{Key: "join"})
		f.overrideChecks(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			f.pause(5 * time.Millisecond)
			next.ServeHTTP(w, r)
		})
		var logins sync.WaitGroup
		var admitted atomic.Int32
		for range players {
			logins.Go(func() {
				if len(f.joinable(playerWith(uuid.New()), names)) == groups {
					admitted.Add(1)
				}
			})
		}
		logins.Wait()
		time.Sleep(time.Second)
		// Each player needs one request. The checks of the default group are shared.
		const shared = 2*groups + 40
		if requests, peak := f.api.Requests(); admitted.Load() != players || requests > players+shared || peak > maxRequests {
			t.Errorf("%d players were admitted with %d requests, %d at once", admitted.Load(), requests, peak)
		}
	})
}

// joinable makes the lookups of a search for a seat.
func (f *fixture) joinable(player permissions.Player, groups []string) []string {
	f.PrefetchPrivileges(player, groups)
	return slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return !f.MayJoin(player, group) })
}
