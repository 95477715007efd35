// SPDX-License-Identifier: Apache-2.0

// Package restserver serves a restic repository in a directory for reading. It follows restic/restic
// v0.18.1, doc/REST_backend.rst.
package restserver

import (
	"encoding/json"
	"io/fs"
	"net/http"
	"os"
	"path"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

// Server counts and delays requests. It accepts writes, such as those of locks, and discards them.
type Server struct {
	Dir      string
	Latency  time.Duration
	Requests atomic.Int64
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.Requests.Add(1)
	clock.RealClock{}.Sleep(s.Latency)
	switch kind, name := path.Split(r.URL.Path); {
	case r.Method == http.MethodPost, r.Method == http.MethodDelete:
	case name == "":
		s.list(w, strings.Trim(kind, "/"))
	case kind == "/data/" && len(name) > 2:
		http.ServeFileFS(w, r, os.DirFS(s.Dir), path.Join(kind, name[:2], name))
	default:
		http.ServeFileFS(w, r, os.DirFS(s.Dir), r.URL.Path)
	}
}

func (s *Server) list(w http.ResponseWriter, kind string) {
	files := []map[string]any{}
	_ = fs.WalkDir(os.DirFS(s.Dir), kind, func(name string, _ fs.DirEntry, err error) error {
		if info, statErr := fs.Stat(os.DirFS(s.Dir), name); statErr == nil && !info.IsDir() {
			files = append(files, map[string]any{"name": info.Name(), "size": info.Size()})
		}
		return err
	})
	w.Header().Set("Content-Type", "application/vnd.x.restic.rest.v2")
	_ = json.NewEncoder(w).Encode(files)
}
