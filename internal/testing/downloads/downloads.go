// SPDX-License-Identifier: Apache-2.0

// Package downloads stands in for the services from which itzg's image installs a server: PaperMC, Purpur,
// Mojang, Fabric, Modrinth, plain URLs and the default configuration files. Their paths do not overlap, so one
// address serves them all. Routes and fields are those that itzg/mc-image-helper 1.84.0 reads.
//
// A test publishes releases, sets a fault and lists the requests, with methods or with these routes:
//
//	POST /control/releases    a Release as JSON; answers with the completed Release
//	POST /control/fault       a Fault as JSON; {} ends the fault
//	GET  /control/requests    the requests as JSON
package downloads

import (
	"bytes"
	"cmp"
	"encoding/json"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// Service names one of the download services.
type Service string

// The services.
const (
	PaperMC  Service = "papermc"
	Purpur   Service = "purpur"
	Mojang   Service = "mojang"
	Fabric   Service = "fabric"
	Modrinth Service = "modrinth"
	// Files serves the newest release of each project at /files/PROJECT.jar.
	Files Service = "files"
	// Defaults serves default configuration files. It has no releases.
	Defaults Service = "defaults"
)

// Fault is how the services fail. The zero value is no fault.
type Fault struct {
	// Service limits the fault to one service.
	Service Service `json:"service,omitempty"`
	// Status is the HTTP status of every answer.
	Status int `json:"status,omitempty"`
	// Hang answers nothing until the client gives up or the fault ends.
	Hang bool `json:"hang,omitempty"`
	// Cut breaks the connection in the middle of each file. The APIs still answer.
	Cut bool `json:"cut,omitempty"`
}

// Request is a request to a service. Those to the control routes are not recorded.
type Request struct {
	Service Service `json:"service"`
	Method  string  `json:"method"`
	URI     string  `json:"uri"`
}

// Services is the http.Handler of all services. It is safe for concurrent use.
type Services struct {
	mux *http.ServeMux

	mu         sync.Mutex
	releases   []Release // the newest first
	requests   []Request
	fault      Fault
	faultEnded chan struct{}
}

// New returns services with build 1 of each project, for OldVersion and for NewVersion.
func New() *Services {
	s := &Services{mux: http.NewServeMux(), faultEnded: make(chan struct{})}
	s.routeServers()
	s.routeModrinth()
	s.routeFiles()
	s.routeControl()
	past := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	for _, version := range []string{OldVersion, NewVersion} {
		for _, project := range projects {
			s.Publish(Release{Project: project.name, Minecraft: version, Time: past})
		}
	}
	return s
}

func (s *Services) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// Publish makes a release the newest of its project, and returns it with its defaults.
func (s *Services) Publish(release Release) Release {
	s.mu.Lock()
	defer s.mu.Unlock()
	release.Service = cmp.Or(release.Service, serviceOf(release.Project))
	release.Minecraft = cmp.Or(release.Minecraft, NewVersion)
	release.Channel = cmp.Or(release.Channel, Stable)
	if release.Build == 0 {
		release.Build = 1
		if i := slices.IndexFunc(s.releases, release.sameSeries); i >= 0 {
			release.Build = s.releases[i].Build + 1
		}
	}
	if release.Time.IsZero() {
		// Last-Modified has whole seconds, and must be later than a file that was downloaded just before.
		release.Time = clock.RealClock{}.Now().UTC().Truncate(time.Second).Add(time.Second)
	}
	s.releases = slices.Insert(s.releases, 0, release)
	return release
}

// Fail replaces the fault.
func (s *Services) Fail(fault Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.faultEnded)
	s.fault, s.faultEnded = fault, make(chan struct{})
}

// Recover ends the fault.
func (s *Services) Recover() { s.Fail(Fault{}) }

// Requests returns all requests so far, including those that failed.
func (s *Services) Requests() []Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}

// find returns the releases of a service that match the nonzero project, version and build, the newest first.
func (s *Services) find(want Release) []Release {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.releases), func(r Release) bool {
		return r.Service != want.Service || r.Project != cmp.Or(want.Project, r.Project) ||
			r.Minecraft != cmp.Or(want.Minecraft, r.Minecraft) || r.Build != cmp.Or(want.Build, r.Build)
	})
}

// answer returns a file, a value for JSON, or nil for status 404.
type answer func(*http.Request) any

type file struct {
	name, contentType string
	modified          time.Time
	content           []byte
}

func (s *Services) route(service Service, path string, answer answer) {
	s.handle(service, "GET "+path, answer)
}

func (s *Services) handle(service Service, pattern string, answer answer) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		fault, ended := s.record(service, r)
		if fault.Hang {
			select {
			case <-ended:
			case <-r.Context().Done():
				return
			}
		}
		if fault.Status != 0 {
			http.Error(w, http.StatusText(fault.Status), fault.Status)
			return
		}
		switch body := answer(r).(type) {
		case nil:
			http.NotFound(w, r)
		case file:
			body.serve(w, r, fault)
		default:
			writeJSON(w, body)
		}
	})
}

// record returns the fault that applies to a request, and a channel that is closed when it ends.
func (s *Services) record(service Service, r *http.Request) (Fault, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = append(s.requests, Request{service, r.Method, r.URL.RequestURI()})
	if cmp.Or(s.fault.Service, service) != service {
		return Fault{}, nil
	}
	return s.fault, s.faultEnded
}

func (f file) serve(w http.ResponseWriter, r *http.Request, fault Fault) {
	w.Header().Set("Content-Type", f.contentType)
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": f.name}))
	if !fault.Cut || r.Method == http.MethodHead {
		http.ServeContent(w, r, "", f.modified, bytes.NewReader(f.content))
		return
	}
	w.Header().Set("Content-Length", strconv.Itoa(len(f.content)))
	_, _ = w.Write(f.content[:len(f.content)/2])
	_ = http.NewResponseController(w).Flush()
	panic(http.ErrAbortHandler)
}

func writeJSON(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	// The client may be gone.
	_ = json.NewEncoder(w).Encode(value)
}

type object = map[string]any

// link returns the URL of a path at the address that the client has used.
func link(r *http.Request, path string) string {
	if r.TLS != nil {
		return "https://" + r.Host + path
	}
	return "http://" + r.Host + path
}

// newest describes the first release, or returns nil if there is none.
func newest[T any](releases []Release, describe func(Release) T) any {
	if len(releases) == 0 {
		return nil
	}
	return describe(releases[0])
}

func each[E, T any](list []E, describe func(E) T) []T {
	described := make([]T, len(list))
	for i, element := range list {
		described[i] = describe(element)
	}
	return described
}
