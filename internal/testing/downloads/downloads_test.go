// SPDX-License-Identifier: Apache-2.0

package downloads_test

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha512"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

const latestPaper = "/v3/projects/paper/versions/26.3/builds/latest"

func get(ctx context.Context, services *downloads.Services, path string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	services.ServeHTTP(answer, httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil))
	return answer
}

func serve(t *testing.T, services *downloads.Services) string {
	t.Helper()
	listener, err := loopback.Listen()
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: services}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return "http://" + listener.Addr().String()
}

func TestAPIsShowAPublishedRelease(t *testing.T) {
	type release = downloads.Release
	for name, test := range map[string]struct {
		publish    release
		path, want string
	}{
		"Paper's latest build has any channel": {release{Project: "paper", Channel: downloads.Alpha}, latestPaper, `"channel":"ALPHA"`},
		"Paper's highest version comes first": {
			release{Project: "paper", Minecraft: "26.10"}, "/v3/projects/paper/versions", `[{"builds":[1],"version":{"id":"26.10"}}`,
		},
		"Paper lists its newest build first":  {release{Project: "paper", Channel: downloads.Beta}, path.Dir(latestPaper), `[{"channel":"BETA"`},
		"Folia has its own builds":            {release{Project: "folia", Build: 7}, "/v3/projects/folia/versions/26.3/builds/7", "folia-26.3-7.jar"},
		"Purpur's highest version comes last": {release{Project: "purpur", Minecraft: "26.4"}, "/v2/purpur", `"26.3","26.4"]`},
		"Purpur counts builds":                {release{Project: "purpur"}, "/v2/purpur/26.3", `"latest":"2"`},
		"Mojang names its release":            {release{Project: "vanilla", Minecraft: "26.4"}, "/mc/game/version_manifest_v2.json", `"release":"26.4"`},
		"Fabric has unstable loaders": {
			release{Project: "fabric", Channel: downloads.Beta}, "/v2/versions/loader/26.3", `[{"loader":{"stable":false,"version":"0.19.2"}}`,
		},
		"Modrinth has new projects":  {release{Project: "shop"}, `/v2/projects?ids=["shop"]`, `"slug":"shop"`},
		"Modrinth has version types": {release{Project: downloads.Mod, Channel: downloads.Beta}, "/v2/project/lanterns/version", `"version_type":"beta"`},
	} {
		t.Run(name, func(t *testing.T) {
			services := downloads.New()
			if before := get(t.Context(), services, test.path).Body.String(); strings.Contains(before, test.want) {
				t.Fatalf("the answer already has %s: %s", test.want, before)
			}
			services.Publish(test.publish)
			if after := get(t.Context(), services, test.path).Body.String(); !strings.Contains(after, test.want) {
				t.Errorf("the answer lacks %s: %s", test.want, after)
			}
		})
	}
}

func TestWhatIsNotPublishedIsNotFound(t *testing.T) {
	services := downloads.New()
	for _, path := range []string{
		"/v3/projects/waterfall/versions", "/v3/projects/paper/versions/1.8/builds/latest", "/v3/projects/paper/versions/26.3/builds/0",
		"/v2/purpur/1.8", "/v2/versions/loader/26.3/0.19.9/1.1.0/server/jar", "/v2/project/shop", "/v2/version/00000000", "/files/shop.jar",
	} {
		if status := get(t.Context(), services, path).Code; status != http.StatusNotFound {
			t.Errorf("%s has the status %d", path, status)
		}
	}
}

func TestModrinthFindsAVersionByItsHash(t *testing.T) {
	services, answer := downloads.New(), httptest.NewRecorder()
	hash := fmt.Sprintf("%x", sha512.Sum512(get(t.Context(), services, "/objects/modrinth/homes/26.2/1/homes.jar").Body.Bytes()))
	query := strings.NewReader(`{"algorithm":"sha512","hashes":["unknown","` + hash + `"]}`)
	services.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v2/version_files", query))
	var found map[string]struct{ ID string }
	err := json.Unmarshal(answer.Body.Bytes(), &found)
	if want := (downloads.Release{Project: downloads.OtherPlugin, Minecraft: "26.2", Build: 1}).ID(); len(found) != 1 || found[hash].ID != want {
		t.Errorf("found %v, want %s: %v", found, want, err)
	}
}

func TestAPackKeepsTheModsOfItsTime(t *testing.T) {
	services := downloads.New()
	services.Publish(downloads.Release{Project: downloads.Mod})
	services.Publish(downloads.Release{Project: downloads.Pack})
	services.Publish(downloads.Release{Project: downloads.Mod})
	for _, build := range []string{"1", "2"} {
		body := get(t.Context(), services, "/objects/modrinth/adventure/26.3/"+build+"/pack.mrpack").Body.Bytes()
		pack, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
		if err != nil {
			t.Fatal(err)
		}
		index, err := fs.ReadFile(pack, "modrinth.index.json")
		if want := `"path":"mods/lanterns-26.3-` + build + `.jar"`; err != nil || !strings.Contains(string(index), want) {
			t.Errorf("the index lacks %s: %s, %v", want, index, err)
		}
	}
}

func TestControlSetsAFaultOfOneServiceAndListsRequests(t *testing.T) {
	services := downloads.New()
	control := downloads.Control{URL: serve(t, services)}
	if release, err := control.Publish(t.Context(), downloads.Release{Project: "paper"}); err != nil || release.String() != "paper 26.3-2" {
		t.Errorf("published %s, %v", release, err)
	}
	var statuses []int
	for _, fault := range []downloads.Fault{{Service: downloads.PaperMC, Status: http.StatusTooManyRequests}, {}} {
		if err := control.Fail(t.Context(), fault); err != nil {
			t.Fatal(err)
		}
		statuses = append(statuses, get(t.Context(), services, latestPaper).Code, get(t.Context(), services, downloads.FilePath).Code)
	}
	if diff := cmp.Diff([]int{429, 200, 200, 200}, statuses); diff != "" {
		t.Error(diff)
	}
	paper := downloads.Request{Service: downloads.PaperMC, Method: http.MethodGet, URI: latestPaper}
	file := downloads.Request{Service: downloads.Files, Method: http.MethodGet, URI: downloads.FilePath}
	requests, err := control.Requests(t.Context())
	if diff := cmp.Diff([]downloads.Request{paper, file, paper, file}, requests); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestAHangLastsUntilTheFaultEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		services := downloads.New()
		services.Fail(downloads.Fault{Hang: true})
		answers := make(chan string, 1)
		go func() { answers <- get(t.Context(), services, latestPaper).Body.String() }()
		synctest.Wait()
		if len(answers) > 0 {
			t.Fatal("the service has answered during the hang")
		}
		services.Recover()
		if answer := <-answers; !strings.Contains(answer, "paper-26.3-1.jar") {
			t.Errorf("the answer is %q", answer)
		}
	})
}

func TestACutDownloadEndsInTheMiddle(t *testing.T) {
	services := downloads.New()
	services.Fail(downloads.Fault{Cut: true})
	response, err := http.Get(serve(t, services) + downloads.FilePath)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if !errors.Is(err, io.ErrUnexpectedEOF) || int64(len(body)) != response.ContentLength/2 {
		t.Errorf("read %d of %d bytes: %v", len(body), response.ContentLength, err)
	}
}

func TestLoadFailsForABrokenPlugin(t *testing.T) {
	services, directory := downloads.New(), t.TempDir()
	server := filepath.Join(directory, "server.jar")
	download := func(path, name string) {
		target := filepath.Join(directory, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(target), 0o700), os.WriteFile(target, get(t.Context(), services, path).Body.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := downloads.Load(directory, server); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without the server's jar, the error is %v", err)
	}
	download("/v2/purpur/26.3/1/download", "server.jar")
	download(downloads.FilePath, "plugins/warps.jar")
	download(latestPaper, "plugins/foreign.jar")
	if loaded, err := downloads.Load(directory, server); fmt.Sprint(loaded) != "[purpur 26.3-1 warps 26.3-1]" {
		t.Errorf("loaded %s, %v", loaded, err)
	}
	services.Publish(downloads.Release{Project: downloads.File, Broken: true})
	download(downloads.FilePath, "plugins/warps.jar")
	if _, err := downloads.Load(directory, server); err == nil || err.Error() != "warps 26.3-2 is broken" {
		t.Errorf("with a broken plugin, the error is %v", err)
	}
}
