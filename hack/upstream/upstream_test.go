// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

const (
	manifestPath = "/mc/game/version_manifest_v2.json"
	paperPath    = "/v3/projects/paper"
	imagePath    = "/repos/itzg/docker-minecraft-server/releases/latest"
	resticPath   = "/repos/restic/restic/releases/latest"
)

var tree = versions{minecraft: []string{"1.21.9", "1.21.10", "26.1", "26.2"}, paper: "26.1", image: "2026.9.2", restic: "0.9.6"}

// routes holds the publishers' responses by path.
type routes map[string]http.HandlerFunc

// currentRoutes returns lists with which tree is up to date.
func currentRoutes() routes {
	return routes{
		manifestPath:       manifest(),
		paperPath:          paperProject(),
		buildsPath("26.2"): builds("BETA", "ALPHA"),
		buildsPath("26.1"): builds("STABLE", "BETA"),
		imagePath:          githubRelease("2026.9.2"),
		resticPath:         githubRelease("v0.9.6"),
	}
}

func buildsPath(version string) string { return paperPath + "/versions/" + version + "/builds" }

func body(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) }
}

// manifest lists the releases of tree, older versions, and further entries in the form "TYPE ID".
func manifest(further ...string) http.HandlerFunc {
	var entries []string
	for _, entry := range append(further, "release 26.2", "snapshot 26.2-rc-1", "release 26.1", "release 1.21.10", "release 1.21.9",
		"snapshot 25w31a", "release 1.21.8", "release 1.8", "old_beta b1.6", "old_alpha a1.1.0") {
		kind, id, _ := strings.Cut(entry, " ")
		entries = append(entries, fmt.Sprintf(`{"id": %q, "type": %q, "url": "https://mojang.test/%[1]s.json"}`, id, kind))
	}
	return body(`{"latest": {"release": "26.2", "snapshot": "26.2"}, "versions": [` + strings.Join(entries, ",") + `]}`)
}

// paperProject lists further versions last, because the order of creation need not be that of the numbers.
func paperProject(further ...string) http.HandlerFunc {
	return body(`{"project": {"id": "paper", "name": "Paper"}, "versions": {"26.1": ["26.1"], "1.21": ["1.21.10", "1.21.9-pre2"], "26.2": ["` +
		strings.Join(append([]string{"26.2", "26.2-rc-1"}, further...), `", "`) + `"]}}`)
}

func builds(channels ...string) http.HandlerFunc {
	var entries []string
	for i, channel := range channels {
		entries = append(entries, fmt.Sprintf(`{"id": %d, "time": "2026-05-01T08:00:00Z", "channel": %q, "commits": [], "downloads": {}}`, len(channels)-i, channel))
	}
	return body("[" + strings.Join(entries, ",") + "]")
}

func githubRelease(tag string) http.HandlerFunc {
	return body(fmt.Sprintf(`{"id": 7, "tag_name": %q, "name": "A release", "draft": false, "prerelease": false, "assets": []}`, tag))
}

// withStatus sends a valid document under an error status.
func withStatus(status int, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(status)
		next(w, r)
	}
}

func newServer(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	t.Helper()
	listener, err := loopback.Listen()
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ErrorLog: log.New(t.Output(), "", 0)}}
	t.Cleanup(server.Close)
	return server
}

func serve(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()
	server := newServer(t, handler)
	server.Start()
	return server.URL
}

// servePublishers starts a server for each publisher. changed replaces routes of currentRoutes.
func servePublishers(t *testing.T, changed routes) publishers {
	t.Helper()
	all := currentRoutes()
	maps.Copy(all, changed)
	under := func(prefix string) string {
		return serve(t, func(w http.ResponseWriter, r *http.Request) {
			if handler := all[r.URL.Path]; handler != nil && strings.HasPrefix(r.URL.Path, prefix) {
				handler(w, r)
				return
			}
			http.NotFound(w, r)
		})
	}
	return publishers{
		// This transport ignores the environment's HTTP proxy.
		client: &http.Client{Transport: &http.Transport{}}, contact: "https://project.test",
		mojang: under("/mc/"), paper: under("/v3/"), github: under("/repos/"),
	}
}

// checkStates expects every subject that want lacks to be up to date.
func checkStates(t *testing.T, results []result, want map[string]state) {
	t.Helper()
	wantAll, got := map[string]state{}, map[string]state{}
	for _, s := range []subject{minecraft, paper, image, restic} {
		wantAll[s.name] = cmp.Or(want[s.name], upToDate)
	}
	for _, found := range results {
		got[found.name] = found.state
	}
	if diff := gocmp.Diff(wantAll, got); diff != "" {
		t.Errorf("states (-want +got):\n%s\n%s", diff, report{results: results})
	}
}

func checkReport(t *testing.T, got report, wantCode int, wantText string) {
	t.Helper()
	if got.exitCode() != wantCode || !strings.Contains(got.String(), wantText) {
		t.Errorf("want exit code %d and %q, got %d and:\n%s", wantCode, wantText, got.exitCode(), got)
	}
}

func TestNothingNewPasses(t *testing.T) {
	for name, changed := range map[string]routes{
		"the same versions":                 nil,
		"a snapshot":                        {manifestPath: manifest("snapshot 26.3-snapshot-1")},
		"a patch before the oldest row":     {manifestPath: manifest("release 1.20.7")},
		"a stable build of a preview":       {paperPath: paperProject("26.3-rc-1", "27w01a"), buildsPath("26.3-rc-1"): builds("STABLE")},
		"a version of Paper without builds": {buildsPath("26.2"): builds()},
	} {
		t.Run(name, func(t *testing.T) {
			results := compareAll(t.Context(), tree, servePublishers(t, changed))
			checkReport(t, report{results: results, strict: true}, 0, "Everything is up to date.")
		})
	}
}

func TestADifferenceFailsWithItsSteps(t *testing.T) {
	for name, tc := range map[string]struct {
		changed  routes
		subject  subject
		want     state
		wantText string
	}{
		"a release and its patch":        {routes{manifestPath: manifest("release 26.3.1", "release 26.3")}, minecraft, behind, "code-map.md for 26.3.1, 26.3."},
		"a patch of the newest row":      {routes{manifestPath: manifest("release 26.2.1")}, minecraft, behind, "No row lists 26.2.1."},
		"a late patch of an older line":  {routes{manifestPath: manifest("release 1.21.11")}, minecraft, behind, "No row lists 1.21.11."},
		"a release with a new name form": {routes{manifestPath: manifest("release 27")}, minecraft, behind, "No row lists 27."},
		"rows that Mojang lacks": {
			routes{manifestPath: body(`{"latest": {"release": "26.1"}, "versions": [{"id": "26.1", "type": "release"}]}`)},
			minecraft, ahead, "not released 1.21.9, 1.21.10, 26.2.",
		},
		"a stable build":               {routes{buildsPath("26.2"): builds("STABLE", "BETA")}, paper, behind, "Set NewestStablePaper to 26.2 in"},
		"a stable build before a beta": {routes{buildsPath("26.2"): builds("BETA", "STABLE")}, paper, behind, "Set NewestStablePaper to 26.2 in"},
		"a promoted build":             {routes{buildsPath("26.2"): builds("RECOMMENDED")}, paper, behind, "Set NewestStablePaper to 26.2 in"},
		"two stable versions": {
			routes{paperPath: paperProject("26.9", "26.10"), buildsPath("26.9"): builds("STABLE"), buildsPath("26.10"): builds("STABLE")},
			paper, behind, "Set NewestStablePaper to 26.10 in",
		},
		"a default without a stable build": {
			routes{buildsPath("26.1"): builds("BETA"), buildsPath("1.21.10"): builds("STABLE")}, paper, ahead, "the newest stable release is 1.21.10.",
		},
		"a new image":       {routes{imagePath: githubRelease("2026.10.0")}, image, behind, "Set ImageRelease to 2026.10.0 in"},
		"a withdrawn image": {routes{imagePath: githubRelease("2026.9.1")}, image, ahead, "Correct the version in internal/itzg/releases.go."},
		"a new restic":      {routes{resticPath: githubRelease("v0.10.0")}, restic, behind, "from v0.9.6 to v0.10.0"},
	} {
		t.Run(name, func(t *testing.T) {
			results := compareAll(t.Context(), tree, servePublishers(t, tc.changed))
			checkStates(t, results, map[string]state{tc.subject.name: tc.want})
			checkReport(t, report{results: results}, 1, tc.wantText)
		})
	}
}

func TestAnUnreadableResponseFails(t *testing.T) {
	type response struct {
		path    string
		handler http.HandlerFunc
	}
	cases := map[string]response{
		"an unknown type of version":  {manifestPath, manifest("drop 26.3")},
		"a version without an ID":     {manifestPath, manifest("snapshot")},
		"an unlisted latest release":  {manifestPath, body(`{"latest": {"release": "26.3"}, "versions": [{"id": "26.2", "type": "release"}]}`)},
		"an unknown version of Paper": {paperPath, paperProject("27")},
		"an unknown channel":          {buildsPath("26.2"), builds("FINAL")},
		"a tag that is no version":    {imagePath, githubRelease("2026.9.2-hotfix")},
	}
	subjects := map[string]subject{manifestPath: minecraft, paperPath: paper, buildsPath("26.2"): paper, imagePath: image, resticPath: restic}
	for path := range subjects {
		for name, handler := range map[string]http.HandlerFunc{
			"a web page":      body("<html>Sign in</html>"),
			"no body":         body(""),
			"null":            body("null"),
			"another object":  body(`{"ok": false}`),
			"another array":   body(`[{"ok": false}]`),
			"a rate limit":    withStatus(http.StatusForbidden, currentRoutes()[path]),
			"an outage":       withStatus(http.StatusServiceUnavailable, currentRoutes()[path]),
			"a removed route": http.NotFound,
			"a redirect loop": http.RedirectHandler(path, http.StatusFound).ServeHTTP,
		} {
			cases[name+" at "+path] = response{path, handler}
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			results := compareAll(t.Context(), tree, servePublishers(t, routes{tc.path: tc.handler}))
			checkStates(t, results, map[string]state{subjects[tc.path].name: unreadable})
			checkReport(t, report{results: results}, 1, "Try again later.")
		})
	}
}

func TestAnInvalidCertificateFails(t *testing.T) {
	server := newServer(t, manifest())
	server.StartTLS()
	from := servePublishers(t, nil)
	from.mojang = server.URL
	checkStates(t, compareAll(t.Context(), tree, from), map[string]state{minecraft.name: unreadable})
}

func TestWithoutANetworkOnlyAStrictRunFails(t *testing.T) {
	closed := "http://" + loopback.Address()
	for name, transport := range map[string]*http.Transport{
		"the connection is refused": {},
		"the name does not resolve": {DialContext: func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.DNSError{Err: "no such host", IsNotFound: true}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			results := compareAll(t.Context(), tree, publishers{client: &http.Client{Transport: transport}, mojang: closed, paper: closed, github: closed})
			checkStates(t, results, map[string]state{minecraft.name: unreachable, paper.name: unreachable, image.name: unreachable, restic.name: unreachable})
			checkReport(t, report{results: results}, 0, "The comparison is incomplete")
			checkReport(t, report{results: results, strict: true}, 1, "The comparison failed")
		})
	}
}

func TestAnUnreachablePublisherDoesNotHideTheOthers(t *testing.T) {
	from := servePublishers(t, routes{resticPath: githubRelease("v0.9.7")})
	from.mojang = "http://" + loopback.Address()
	results := compareAll(t.Context(), tree, from)
	checkStates(t, results, map[string]state{minecraft.name: unreachable, restic.name: behind})
	checkReport(t, report{results: results}, 1, "DefaultResticImage to 0.9.7")
}

// The context ends only when all four requests have arrived, so sequential requests would hang the test.
func TestPublishersThatHangAreAskedConcurrentlyAndNotChecked(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var arrived sync.WaitGroup
	arrived.Add(4)
	hang := func(_ http.ResponseWriter, r *http.Request) {
		arrived.Done()
		arrived.Wait()
		cancel()
		<-r.Context().Done()
	}
	results := compareAll(ctx, tree, servePublishers(t, routes{manifestPath: hang, paperPath: hang, imagePath: hang, resticPath: hang}))
	checkStates(t, results, map[string]state{minecraft.name: unreachable, paper.name: unreachable, image.name: unreachable, restic.name: unreachable})
}

func TestAnInterruptedResponseIsNotChecked(t *testing.T) {
	results := compareAll(t.Context(), tree, servePublishers(t, routes{buildsPath("26.2"): func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "100")
		builds()(w, r)
	}}))
	checkStates(t, results, map[string]state{paper.name: unreachable})
}

func TestRequestsNameTheProjectAndOnlyGitHubGetsTheToken(t *testing.T) {
	for token, wantAtGitHub := range map[string]string{"": "", "test-token": "Bearer test-token"} {
		expect := func(want string, next http.HandlerFunc) http.HandlerFunc {
			return func(w http.ResponseWriter, r *http.Request) {
				if got := r.Header.Get("Authorization"); got != want || r.UserAgent() != "spawnery-upstream (https://project.test)" {
					t.Errorf("%s: want Authorization %q and the project's User-Agent, got %v", r.URL, want, r.Header)
				}
				next(w, r)
			}
		}
		checked := routes{}
		for path, handler := range currentRoutes() {
			checked[path] = expect("", handler)
		}
		otherHost := serve(t, checked[resticPath])
		checked[imagePath] = expect(wantAtGitHub, currentRoutes()[imagePath])
		checked[resticPath] = expect(wantAtGitHub, http.RedirectHandler(otherHost, http.StatusFound).ServeHTTP)
		from := servePublishers(t, checked)
		from.githubToken = token
		checkStates(t, compareAll(t.Context(), tree, from), nil)
	}
}

func TestEachVersionInTheTreeIsAReleaseInItsSubjectsFile(t *testing.T) {
	ours, err := versionsInTree()
	if err != nil {
		t.Fatal(err)
	}
	for s, names := range map[*subject][]string{&minecraft: ours.minecraft, &paper: {ours.paper}, &image: {ours.image}, &restic: {ours.restic}} {
		text := readFile(t, s.file)
		for _, name := range names {
			if !releaseName.MatchString(name) || !strings.Contains(text, name) {
				t.Errorf("%s: %q is not a release in %s", s.name, name, s.file)
			}
		}
	}
}

func TestStepsNameFilesAndHeadingsThatExist(t *testing.T) {
	failed := report{results: []result{minecraft.result(comparison{}, errFormat)}}.String()
	text := strings.Join(slices.Concat(minecraft.steps, paper.steps, image.steps, restic.steps, []string{failed}), "\n")
	for _, path := range regexp.MustCompile(`\b(config|docs|hack|internal)/[\w./-]*\w`).FindAllString(text, -1) {
		if _, err := os.Stat("../../" + path); err != nil {
			t.Error(err)
		}
	}
	for _, match := range regexp.MustCompile(`"(.+)" in (\S+\.md)`).FindAllStringSubmatch(text, -1) {
		if !strings.Contains(readFile(t, match[2]), "# "+match[1]+"\n") {
			t.Errorf("%s has no heading %q", match[2], match[1])
		}
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
