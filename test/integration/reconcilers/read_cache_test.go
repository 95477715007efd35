// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// readCache repeats the API server's answer to a read until a write can change it. Most requests of
// the specs are such reads. Its answers are never stale, because no controller runs and every client
// uses it.
type readCache struct {
	mu sync.Mutex
	// answers holds the answers by resource, such as pods, and by request.
	answers map[string]map[string]answer
	// writes lists the successful writes since the last call of takeWrites, without dry runs.
	writes []string
}

type answer struct {
	// name is the object's name. It is empty for a list.
	name     string
	response http.Response
	body     []byte
}

// cacheReads adds a readCache to an API server's client and configuration.
func cacheReads(env *testenv.Env) *readCache {
	GinkgoHelper()
	cache := &readCache{answers: map[string]map[string]answer{}}
	env.Config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripFunc(func(request *http.Request) (*http.Response, error) { return cache.send(next, request) })
	})
	var err error
	env.Client, err = client.New(env.Config, client.Options{Scheme: env.Scheme})
	Expect(err).NotTo(HaveOccurred())
	return cache
}

// clear drops the answers of earlier specs.
func (c *readCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.answers)
	c.writes = nil
}

func (c *readCache) takeWrites() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	writes := c.writes
	c.writes = nil
	return writes
}

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }

func (c *readCache) send(next http.RoundTripper, request *http.Request) (*http.Response, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if request.Method != http.MethodGet {
		return c.write(next, request)
	}
	resource, name := parsePath(request.URL.Path)
	if !isCacheable(request, resource) {
		return next.RoundTrip(request)
	}
	key := request.URL.String() + " " + request.Header.Get("Accept")
	if known, ok := c.answers[resource][key]; ok && request.Context().Err() == nil {
		return known.replay(), nil
	}
	response, err := next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK && response.StatusCode != http.StatusNotFound {
		return response, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if c.answers[resource] == nil {
		c.answers[resource] = map[string]answer{}
	}
	c.answers[resource][key] = answer{name, *response, body}
	return c.answers[resource][key].replay(), nil
}

func (c *readCache) write(next http.RoundTripper, request *http.Request) (*http.Response, error) {
	resource, name := parsePath(request.URL.Path)
	c.dropOutdated(request.Method, resource, name)
	response, err := next.RoundTrip(request)
	if err == nil && response.StatusCode < http.StatusMultipleChoices && !request.URL.Query().Has("dryRun") {
		c.writes = append(c.writes, request.Method+" "+request.URL.Path)
	}
	return response, err
}

// dropOutdated drops the answers that a write can change. A write without a name creates an object or
// deletes several.
func (c *readCache) dropOutdated(method, resource, name string) {
	maps.DeleteFunc(c.answers[resource], func(_ string, known answer) bool {
		switch {
		case known.name == "" || name == "" && method != http.MethodPost:
			return true
		case name == "":
			return known.response.StatusCode == http.StatusNotFound
		}
		return known.name == name
	})
}

// isCacheable excludes quotas, whose status admission writes, and the reads of other users, whose
// permissions may change.
func isCacheable(read *http.Request, resource string) bool {
	return resource != "" && resource != "resourcequotas" && read.Header.Get("Impersonate-User") == "" && !read.URL.Query().Has("watch")
}

func (a answer) replay() *http.Response {
	a.response.Body = io.NopCloser(bytes.NewReader(a.body))
	return &a.response
}

// parsePath returns the resource and the name in a path such as /api/v1/namespaces/games/pods/hub/status
// or /apis/storage.k8s.io/v1/storageclasses. Each is "" if the path has none.
func parsePath(path string) (string, string) {
	parts := strings.Split(path, "/")
	index := 4
	if parts[1] == "api" {
		index = 3
	}
	if len(parts) > index+2 && parts[index] == "namespaces" {
		index += 2
	}
	parts = append(parts, "", "", "", "")
	return parts[index], parts[index+1]
}
