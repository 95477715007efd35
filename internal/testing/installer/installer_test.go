// SPDX-License-Identifier: Apache-2.0

package installer_test

import (
	"io/fs"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/installer"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// site is an empty working directory, and the services.
type site struct {
	*downloads.Services

	t         *testing.T
	installer installer.Installer
}

func newSite(t *testing.T) *site {
	t.Helper()
	t.Chdir(t.TempDir())
	listener, err := loopback.Listen()
	if err != nil {
		t.Fatal(err)
	}
	s := &site{downloads.New(), t, installer.Installer{Services: "http://" + listener.Addr().String(), Timeout: time.Hour}}
	server := &http.Server{Handler: s.Services}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return s
}

// run replaces URL in the line and in the log with the address of the services.
func (s *site) run(line string) (int, string) {
	var log strings.Builder
	s.installer.Log = &log
	code := s.installer.Run(s.t.Context(), strings.Fields(strings.ReplaceAll(line, "URL", s.installer.Services))...)
	return code, strings.ReplaceAll(log.String(), s.installer.Services, "URL")
}

// installed returns the releases of all files except manifests and the results file.
func (s *site) installed() string {
	var releases []string
	_ = fs.WalkDir(os.DirFS("."), ".", func(path string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") {
			release, err := downloads.ReadJar(path)
			if err != nil {
				s.t.Error(err)
			}
			releases = append(releases, release.String())
		}
		return nil
	})
	return strings.Join(releases, ", ")
}

func publish(project, version string, channel downloads.Channel) func(*site) {
	return func(s *site) { s.Publish(downloads.Release{Project: project, Minecraft: version, Channel: channel}) }
}

func fail(status int) func(*site) { return func(s *site) { s.Fail(downloads.Fault{Status: status}) } }

func refuse(s *site) { s.installer.Services = "http://" + loopback.Address() }

func hang(s *site) {
	s.Fail(downloads.Fault{Hang: true})
	s.installer.Timeout = 10 * time.Millisecond
}

func cutNewPaper(s *site) {
	s.Publish(downloads.Release{Project: "paper"})
	s.Fail(downloads.Fault{Cut: true})
}

const (
	paper    = "install-paper --version=26.3"
	modrinth = "modrinth --game-version=26.3 --loader=paper --projects="
	mcopy    = "mcopy --scope=var-list --to=plugins "
	warps    = "URL" + downloads.FilePath
)

// secondRun is a command that runs after an installation and an event.
type secondRun struct {
	event         func(*site)
	line          string
	wantCode      int
	wantInstalled string
	wantLog       string
}

func testSecondRuns(t *testing.T, first string, tests map[string]secondRun) {
	t.Helper()
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			if code, log := s.run(first); code != 0 {
				t.Fatalf("the installation ends with %d:\n%s", code, log)
			}
			if test.event != nil {
				test.event(s)
			}
			code, log := s.run(test.line)
			if installed := s.installed(); code != test.wantCode || installed != test.wantInstalled || !strings.Contains(log, test.wantLog) {
				t.Errorf("got the code %d and %q, want %d, %q and a log with %q:\n%s", code, installed, test.wantCode, test.wantInstalled, test.wantLog, log)
			}
		})
	}
}

func TestInstallPaper(t *testing.T) {
	const latest, kept = "install-paper --version=LATEST", "paper 26.3-1"
	alpha := func(version string) func(*site) { return publish("paper", version, downloads.Alpha) }
	testSecondRuns(t, paper, map[string]secondRun{
		"a version takes an alpha build":      {alpha("26.3"), paper, 0, "paper 26.3-2", "Removing old file paper-26.3-1.jar"},
		"a build stays":                       {alpha("26.3"), paper + " --build=1", 0, kept, ""},
		"LATEST takes a stable version":       {publish("paper", "26.4", downloads.Stable), latest, 0, "paper 26.4-1", ""},
		"LATEST skips an alpha version":       {alpha("26.4"), latest, 0, kept, ""},
		"LATEST follows the channel":          {alpha("26.4"), latest + " --channel=experimental", 0, "paper 26.4-1", ""},
		"LATEST goes back for an alpha build": {alpha("26.3"), latest, 0, "paper 26.2-1", ""},
		"LATEST ignores the build":            {publish("paper", "26.3", downloads.Stable), latest + " --build=1", 0, "paper 26.3-2", ""},
		"Folia replaces Paper":                {nil, paper + " --project=folia", 0, "folia 26.3-1", ""},
		"a missing build is invalid":          {nil, paper + " --build=9", 2, kept, "command: Requested version 26.3, build 9 is not available"},
		"a refusal keeps the jar":             {refuse, paper, 0, kept, "keeping existing install of paper version=26.3 build=1"},
		"a hang keeps the jar":                {hang, latest, 0, kept, "ReadTimeoutException); keeping existing install"},
		"a refusal fails for another build":   {refuse, paper + " --build=2", 1, kept, "Connection refused"},
		"a cut download leaves nothing":       {cutNewPaper, paper, 1, kept, "retrying (attempt 3)"},
		"an unknown option is refused":        {nil, paper + " --check-updates", 2, kept, "check-updates"},
		"a 503 fails although the jar exists": {
			fail(503), paper, 1, kept, "ERROR : 'install-paper' command failed. Version is 1.84.0: HTTP request of " +
				"URL/v3/projects/paper/versions/26.3/builds/latest failed with 503 Service Unavailable: Fetching object content",
		},
	})
}

func TestModrinth(t *testing.T) {
	const both, kept = modrinth + "greeter,homes", "greeter 26.3-1, homes 26.3-1"
	stable, beta := publish("greeter", "26.3", downloads.Stable), publish("greeter", "26.3", downloads.Beta)
	id := downloads.Release{Project: "greeter", Minecraft: "26.3", Build: 1}.ID()
	damage := func(s *site) {
		if err := os.Truncate("plugins/homes-26.3-1.jar", 10); err != nil {
			s.t.Fatal(err)
		}
	}
	testSecondRuns(t, both, map[string]secondRun{
		"a release replaces the jar":       {stable, both, 0, "greeter 26.3-2, homes 26.3-1", ""},
		"a beta is skipped":                {beta, both, 0, kept, ""},
		"an entry may allow a beta":        {beta, modrinth + "greeter:beta", 0, "greeter 26.3-2", ""},
		"a version number stays":           {stable, modrinth + "greeter:26.3-1", 0, "greeter 26.3-1", ""},
		"a version ID stays":               {stable, modrinth + "greeter:" + id, 0, "greeter 26.3-1", ""},
		"an empty list deletes the jars":   {fail(503), modrinth, 0, "", ""},
		"a damaged jar is replaced":        {damage, both, 0, kept, "does not match"},
		"a 429 fails":                      {fail(429), both, 1, kept, "failed with 429 Too Many Requests"},
		"a refusal fails":                  {refuse, both, 1, kept, "'modrinth' command failed"},
		"an unknown project is invalid":    {nil, modrinth + "shop", 2, kept, "could not be located: [shop]"},
		"another game may lack the plugin": {nil, both + " --game-version=26.4", 2, kept, "No files are available for the project 'greeter'"},
	})
}

func TestMcopy(t *testing.T) {
	const kept = "warps 26.3-1"
	const defaults = "mcopy --to=plugins --skip-existing --skip-up-to-date=false --ignore-missing-sources "
	newer := func(s *site) { s.Publish(downloads.Release{Project: downloads.File, Time: time.Now().Add(time.Hour)}) }
	testSecondRuns(t, mcopy+warps, map[string]secondRun{
		"an unchanged file stays":           {nil, mcopy + warps, 0, kept, "is already up to date"},
		"a newer file replaces it":          {newer, mcopy + warps, 0, "warps 26.3-2", ""},
		"an existing file may be skipped":   {newer, defaults + warps, 0, kept, "already exists"},
		"a missing source may be ignored":   {nil, defaults + "URL/files/shop.jar", 0, kept, ""},
		"a missing source deletes nothing":  {nil, mcopy + "URL/files/shop.jar", 1, kept, "404 Not Found"},
		"an empty list deletes the file":    {nil, mcopy, 0, "", "Removing old file warps.jar"},
		"a 503 fails also for a known file": {fail(503), defaults + warps, 1, kept, "503 Service Unavailable: Extracting filename"},
	})
}

func TestGet(t *testing.T) {
	const get = "get -o file.jar "
	testSecondRuns(t, get+warps, map[string]secondRun{
		"it replaces the file": {nil, get + "URL/v2/purpur/26.3/1/download", 0, "purpur 26.3-1", ""},
		"a 503 keeps the file": {fail(503), get + warps, 1, "warps 26.3-1", "503 Service Unavailable: Trying to retrieve file"},
	})
}

func TestInstallPaperWritesItsResultsAndManifest(t *testing.T) {
	s := newSite(t)
	if code, log := s.run("install-paper --version=LATEST --results-file=.paper.env"); code != 0 {
		t.Fatal(log)
	}
	results, _ := os.ReadFile(".paper.env")
	if diff := cmp.Diff("SERVER=\"paper-26.3-1.jar\"\nVERSION=\"26.3\"\nTYPE=\"PAPER\"\n", string(results)); diff != "" {
		t.Error(diff)
	}
	manifest, _ := os.ReadFile(".papermc-manifest.json")
	if want := `"files":["paper-26.3-1.jar"],"minecraftVersion":"26.3","project":"paper","build":1}`; !strings.HasSuffix(string(manifest), want) {
		t.Errorf("the manifest is %s", manifest)
	}
}
