// SPDX-License-Identifier: Apache-2.0

// Package luckpermstest is a stand-in for the REST API of LuckPerms. It follows the routes, status
// codes and JSON of LuckPerms/rest-api 235ab7e, and the event format of Javalin 4.6.4. It evaluates
// parents, wildcards, contexts and expiry, but no weights, regular expressions or shorthand.
package luckpermstest

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"

	"github.com/google/uuid"
	"k8s.io/utils/clock"
)

// API is an http.Handler. It is safe for concurrent use.
type API struct {
	routes *http.ServeMux
	clock  clock.WithTicker

	mu       sync.Mutex
	key      string
	holders  map[Holder][]Node
	streams  map[chan string]bool
	override func(w http.ResponseWriter, r *http.Request, next http.Handler)
	requests int
	running  int
	peak     int
}

// New returns an API that accepts the key. With an empty key, authentication is off.
func New(key string) *API {
	a := &API{
		routes: http.NewServeMux(), clock: clock.RealClock{}, key: key,
		holders: map[Holder][]Node{Group("default"): nil}, streams: map[chan string]bool{},
	}
	a.routes.HandleFunc("GET /user/{id}/nodes", a.serveNodes)
	a.routes.HandleFunc("POST /{kind}/{id}/permission-check", a.serveCheck)
	a.routes.HandleFunc("GET /event/post-network-sync", a.serveEvents)
	return a
}

// SetKey replaces the accepted key.
func (a *API) SetKey(key string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.key = key
}

// Override puts a handler in front of the API. nil removes it.
func (a *API) Override(override func(w http.ResponseWriter, r *http.Request, next http.Handler)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.override = override
}

// Requests returns the number of requests so far, and the most that ran at once. Event streams do
// not count.
func (a *API) Requests() (int, int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.requests, a.peak
}

// IsStream reports whether a request is for an event stream.
func IsStream(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/event/") }

// ServeHTTP implements http.Handler.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !IsStream(r) {
		a.count(1)
		defer a.count(-1)
	}
	a.mu.Lock()
	key, override := a.key, a.override
	a.mu.Unlock()
	next := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if key != "" && r.Header.Get("Authorization") != "Bearer "+key {
			http.Error(w, "Unauthorized", http.StatusUnauthorized)
			return
		}
		a.routes.ServeHTTP(w, r)
	})
	if override != nil {
		override(w, r, next)
		return
	}
	next(w, r)
}

func (a *API) count(change int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests += max(change, 0)
	a.running += change
	a.peak = max(a.peak, a.running)
}

func (a *API) serveNodes(w http.ResponseWriter, r *http.Request) {
	id, err := uuid.Parse(r.PathValue("id"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	nodes, _ := a.nodesOf(User(id))
	writeJSON(w, nodes)
}

func (a *API) serveCheck(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Permission   string `json:"permission"`
		QueryOptions struct {
			Contexts []Context `json:"contexts"`
		} `json:"queryOptions"`
	}
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&request); err != nil || request.Permission == "" {
		http.Error(w, "Missing permission", http.StatusBadRequest)
		return
	}
	holder := Holder(r.PathValue("kind") + "/" + r.PathValue("id"))
	if _, exists := a.nodesOf(holder); !exists {
		http.Error(w, "Group doesn't exist", http.StatusNotFound)
		return
	}
	answer := map[string]any{"result": "undefined"}
	if node, found := a.decide(holder, request.Permission, request.QueryOptions.Contexts); found {
		answer["result"], answer["node"] = map[bool]string{true: "true", false: "false"}[!node.Denied], node
	}
	writeJSON(w, answer)
}

func writeJSON(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(value); err != nil {
		panic(http.ErrAbortHandler)
	}
}
