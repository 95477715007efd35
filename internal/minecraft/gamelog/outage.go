// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"cmp"
	"slices"
	"strings"
)

// The texts in this file are those of itzg/mc-image-helper 1.84.0, itzg/docker-minecraft-server 2026.12.2,
// curl and PaperMC/Paperclip. The kubelet keeps only the end of the output, which is less than one stack trace
// of the installer, so no rule may depend on the first line of an error.
var (
	// verdicts begin the error with which a download has ended.
	verdicts = []string{installerFailed, installerRefused, "curl: (*"}
	// downloaders show that an error is that of a download, and not that of a plugin's database.
	downloaders = []string{
		"[mc-image-helper]", "me.itzg.helpers.", "#block terminated with an error", "io.papermc.paperclip.DownloadContext",
		"Failed to download ", "curl: (",
	}
	// unavailable are the errors of a service that is down, busy or out of reach.
	unavailable = []string{
		// FailedRequestException, and Java's own client.
		"failed with 5", "failed with 429", "failed with 408", "HTTP response code: 5", "HTTP response code: 429",
		// The exceptions of Netty and Java for reads, connections and handshakes.
		"TimeoutException", "ConnectException", "NoRouteToHostException", "UnknownHostException", "PrematureCloseException", "Connection reset",
		// A frame of a connection that Java could not open.
		"sun.net.www.protocol.https.HttpsClient.New(",
		// The agent's own request to Modrinth.
		": dial tcp", "Client.Timeout exceeded",
		"curl: (6)", "curl: (7)", "curl: (18)", "curl: (28)", "curl: (52)", "curl: (56)", "returned error: 5", "returned error: 429",
	}
	// rateLimits can have the status 403, with GitHub and CurseForge.
	rateLimits = []string{"RateLimitException", "Rate limit response recommends waiting"}
	// progress shows that the downloads before it have ended.
	progress = slices.Concat(signsOfLife, []string{"Applying patches", "Starting org.bukkit.*"})
)

const (
	installerFailed  = "[mc-image-helper]*'*' command failed*"
	installerRefused = "[mc-image-helper]*Invalid parameter provided for '*' command*"
	// mojangDownload is all that Paperclip prints while it waits. It has no timeout.
	mojangDownload = "Downloading mojang_"
)

// ShowsOutage reports whether a container's output ends with a download that has failed because its service
// was unavailable. Such a start can succeed later without any change.
func ShowsOutage(output string) bool {
	step := lastStep(output)
	has := func(texts ...string) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(step, text) })
	}
	// One error can list several downloads. No wait helps if a service has refused one of them.
	refused := strings.Count(step, "failed with 4") > strings.Count(step, "failed with 429")+strings.Count(step, "failed with 408")
	return has(downloaders...) && (has(rateLimits...) || has(unavailable...) && !refused)
}

// HangsInDownload is ShowsOutage for a container that was stopped because its start took too long.
func HangsInDownload(output string) bool {
	step := lastStep(output)
	return ShowsOutage(output) || strings.Contains(step, mojangDownload) && !strings.Contains(step, "Exception")
}

// lastStep returns the output from the last verdict on. Without one, it begins at the installer's last message.
// It has nothing from before a line of the game's log, because the game has survived that.
func lastStep(output string) string {
	output = StripFormatting(output)
	start, offset, ended := 0, 0, false
	for raw := range strings.Lines(output) {
		switch line := Clean(raw); {
		case matchesAny(verdicts, line):
			start, ended = offset, true
		case strings.HasPrefix(line, "[mc-image-helper]"):
			if !ended {
				start = offset
			}
		case matchesAny(progress, line), isOfGame(line):
			start, ended = offset+len(raw), false
		}
		offset += len(raw)
	}
	return output[start:]
}

func isOfGame(line string) bool {
	return parseLine(line).level != "" && !strings.HasPrefix(line, "[init]") && !matchesAny(noise, line)
}

// localFailures are in the errors of the installer that are about files on the server, which another pod may lack.
var localFailures = []string{
	"ocal ", "irectory", "manual", "Manual", "ile does", "file '", "like a file", "NoSuchFile", "FileNotFound", "Unable to read", "OutOfMemory", " /", "'/",
}

// ServiceFailure returns why a container's output shows that a download service has failed or has refused a request,
// or "". It names only the host of an address, because the rest may be a token.
func ServiceFailure(output string) string {
	excerpt := ErrorLine(output)
	lines := strings.Split(excerpt, "\n")
	at := slices.IndexFunc(lines, func(line string) bool { return CauseOf(line) == DownloadFailed })
	var words []string
	if at >= 0 && CauseOf(excerpt) == DownloadFailed {
		words = strings.Fields(lines[at])
	}
	for i, word := range words {
		if _, address, isAddress := strings.Cut(word, "://"); isAddress {
			address = address[strings.LastIndex(address, "@")+1:]
			words[i] = address[:strings.IndexAny(address+"/", "/?#")]
		}
	}
	line := strings.Join(words, " ")
	if _, message, found := strings.Cut(line, " : "); found && strings.HasPrefix(line, "[mc-image-helper]") {
		// The time would differ at each attempt.
		line = message
	}
	if ShowsOutage(output) {
		return cmp.Or(line, "a download service is unavailable")
	}
	// The line may be only a summary of the installer's error.
	if slices.ContainsFunc(localFailures, func(text string) bool { return strings.Contains(lastStep(output), text) }) {
		return ""
	}
	return line
}
