// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The files are from runs of itzg/mc-image-helper 1.84.0 against a local server, with its address replaced.
func TestOutagesOfTheInstallerAreRecognizedInTheKubeletsExcerpt(t *testing.T) {
	files, err := filepath.Glob("testdata/installer/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no logs: %v", err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		// Not every script of the image adds a line of its own.
		for _, whole := range []string{string(content), string(content) + "[init] [ERROR] Failed to download paper\n"} {
			_, end, _ := strings.Cut(("\n" + whole)[max(0, len(whole)-2047):], "\n")
			want := strings.HasPrefix(filepath.Base(file), "outage-")
			if ShowsOutage(whole) != want || ShowsOutage(end) != want {
				t.Errorf("%s: got %t for all and %t for its end, want %t", file, ShowsOutage(whole), ShowsOutage(end), want)
			}
		}
	}
}

func TestOnlyTheLastDownloadDecidesAboutAnOutage(t *testing.T) {
	const (
		installer = "\x1b[1;31m[mc-image-helper] 20:00:00.000 "
		failed    = installer + "ERROR : 'mcopy' command failed. Version is 1.84.0"
		request   = ": HTTP request of https://downloads.example/503/a.jar failed with "
		down      = failed + request + "503 Service Unavailable: Extracting filename\n"
		missing   = failed + request + "404 Not Found: Extracting filename\n"
		retry     = installer + "WARN  : Retry #1 download of a.jar @ A:A 1.0 due to ReadTimeoutException: null\n"
		launch    = "[init] Starting the Minecraft server...\n"
		mojang    = launch + "Downloading mojang_26.3.jar\n"
		noMojang  = mojang + "Failed to download mojang_26.3.jar\n"
		runner    = "2026-03-06T20:00:00.000Z\tWARN\tmc-server-runner\tMinecraft server failed.\n"
		database  = "java.net.ConnectException: Connection refused\n"
	)
	for name, test := range map[string]struct {
		output             string
		wantExit, wantHang bool
	}{
		"no output":               {"", false, false},
		"an older installer":      {failed + ": FailedRequestException: HTTP request failed with 503 Service Unavailable\n", true, true},
		"DNS":                     {failed + ": UnknownHostException: downloads.example. Check network connectivity and DNS.\n", true, true},
		"an outage, then a 404":   {down + missing, false, false},
		"a 404, then an outage":   {missing + down, true, true},
		"a retry, then a 404":     {retry + missing, false, false},
		"a 404 among outages":     {failed + request + "429 Too Many Requests: a; FailedRequestException" + request + "404 Not Found: b\n", false, false},
		"a plugin has no release": {retry + installer + "ERROR : Invalid parameter provided for 'modrinth' command: No files are available\n", false, false},
		"GitHub's rate limit": {
			"Caused by: me.itzg.helpers.http.FailedRequestException" + request + "403 Forbidden: a\n" +
				installer + "WARN  : Rate limit response recommends waiting until 2026-03-06T21:00:00Z\n", true, true,
		},
		"retries":                       {retry + retry, true, true},
		"a slow pack after a retry":     {retry + installer + "INFO  : Downloaded mod file mods/a.jar\n", false, false},
		"an outage that was survived":   {down + launch + database, false, false},
		"a plugin's database":           {"[20:00:00 ERROR]: Could not connect\n" + database, false, false},
		"a plugin's own download":       {"[20:00:00 WARN]: Failed to download an update\n" + database, false, false},
		"a game without a log's layout": {"Exception in thread \"main\" " + database, false, false},
		"Mojang is out of reach":        {noMojang + "java.net.UnknownHostException: piston-data.mojang.com\n" + runner, true, true},
		"Mojang lacks the file":         {noMojang + "java.io.FileNotFoundException: https://downloads.example/server.jar\n", false, false},
		"Mojang hangs":                  {mojang + runner, false, true},
		"a slow game after Mojang":      {mojang + "Applying patches\n", false, false},
		"curl cannot connect":           {"curl: (7) Failed to connect to downloads.example port 443 after 0 ms: Couldn't connect to server\n", true, true},
		"curl gets a 503":               {"curl: (22) The requested URL returned error: 503\n", true, true},
		"curl gets a 404":               {"curl: (22) The requested URL returned error: 404\n", false, false},
	} {
		if exit, hang := ShowsOutage(test.output), HangsInDownload(test.output); exit != test.wantExit || hang != test.wantHang {
			t.Errorf("%s: got %t after an exit and %t after a hang, want %t and %t", name, exit, hang, test.wantExit, test.wantHang)
		}
	}
}
