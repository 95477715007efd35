// SPDX-License-Identifier: Apache-2.0

package restic

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// exitIncomplete is the exit code of a backup that wrote a snapshot without some of the files.
const exitIncomplete = 3

// Error is a failed run of restic.
type Error struct {
	Failure job.Failure
	// Detail is restic's own explanation, without the values of the environment.
	Detail string
	// File is a path in the snapshot that a restore has failed to write or to verify.
	File string
	// Incomplete means that a backup could not read all files.
	Incomplete bool
	// NoLock means that restic could not lock the repository, and so has done nothing.
	NoLock bool
	// ForeignKey is the ID of a key that accepts the password, but does not open the repository.
	ForeignKey string
	// UnreadableSnapshot is the beginning of the ID of a snapshot that is damaged or has just been removed.
	UnreadableSnapshot string
	// FromStorage means that restic has quoted an error of the repository's storage.
	FromStorage bool
	// Untrusted means that restic does not accept the certificate of the storage.
	Untrusted bool
	// Corrupt means that the storage has returned other data than restic had written.
	Corrupt bool
}

func (e *Error) Error() string { return e.Detail }

// causes recognizes errors by their text, because restic has exit codes for them only since 0.17.
// The first match wins. A repository counts as missing only if the storage itself says so.
var causes = []struct {
	failure job.Failure
	pattern *regexp.Regexp
}{
	// These texts are in internal/checker/checker.go. They may quote the name of any file.
	{job.RepositoryDamaged, regexp.MustCompile(`pack \S+ (does not exist|unexpected file size)|not found in (index|repository)|` +
		`^Load\(<data/.*(no such file or directory|does not exist|doesn't exist)`)},
	{job.WrongPassword, regexp.MustCompile(`wrong password or no key found`)},
	{job.RepositoryLocked, regexp.MustCompile(`repository is already locked`)},
	{job.RepositoryFull, regexp.MustCompile(`(?i)no space left|quota exceeded|exceeded.* quota|insufficient storage|` +
		`storage.?full|minimum free (disk|drive)|cap exceeded`)},
	{job.RepositoryAccessDenied, regexp.MustCompile(`(?i)access ?denied|permission denied|read-only file system|` +
		`signature we calculated|access key id|unauthorized|forbidden|\((401|403)\)|authentication ?failed|no credentials`)},
	{job.RepositoryNotConfigured, regexp.MustCompile(`(?i)parsing repository location failed|invalid backend|bucket name `)},
	{job.RepositoryNotFound, regexp.MustCompile(`repository does not exist|specified bucket does not exist|` +
		`unable to open config file: .*(no such file or directory|specified key does not exist|` +
		`file does not exist|<config/> does not exist|object doesn't exist)`)},
	{job.RepositoryUnreachable, regexp.MustCompile(`(?i)dial tcp|no such host|connection re(fused|set)|timeout|timed out|` +
		`x509:|tls:|HTTP response to HTTPS|unreachable|service unavailable|bad gateway|broken pipe`)},
}

var (
	foreignKey = regexp.MustCompile(`config or key ([0-9a-f]{8,64}) is damaged`)
	// unreadableSnapshot matches the error of LoadSnapshot (internal/data/snapshot.go in 0.20).
	unreadableSnapshot = regexp.MustCompile(`failed to load snapshot ([0-9a-f]{8,64})`)
	noLock             = regexp.MustCompile(`unable to create lock|repository is already locked|^Save\(<lock/`)
	retryNote          = regexp.MustCompile(` returned error, retrying after \S+:`)
	untrusted          = regexp.MustCompile(`x509: `)
	// corrupt matches the texts in internal/repository/repository.go and raw.go.
	corrupt = regexp.MustCompile(`ciphertext verification failed|(invalid|wrong) data returned|returned invalid hash|` +
		`decompressing blob|wrong length returned|file is too short|ReadFull\(.*EOF`)
	// storageError matches the lines that quote the storage.
	storageError = regexp.MustCompile(retryNote.String() + `|unable to open config file`)
	// checkFailed matches the last line of a failed check (cmd/restic/cmd_check.go). The storage may
	// also have failed during the check, so a line with a known cause takes precedence.
	checkFailed = regexp.MustCompile(`repository contains errors|LoadIndex returned errors`)
	// noise matches the lines that explain nothing, and the stack traces of 0.14.
	noise = regexp.MustCompile("^(signal \\w+ received|Is there a repository at|the `unlock` command|Fatal: There were \\d+ errors|" +
		`The repository (index )?is damaged and|Warning: at least one source file|storage ID |\S+$)|context canceled`)
)

// plainText returns the text of a line of the error output, which may be JSON.
func plainText(line []byte) string {
	var structured struct {
		Message, Item string
		Error         struct{ Message string }
	}
	if json.Unmarshal(line, &structured) != nil {
		return string(line)
	}
	text := cmp.Or(structured.Message, structured.Error.Message, "cannot read "+structured.Item)
	text, _, _ = strings.Cut(text, "\nIs there a repository")
	text, _, _ = strings.Cut(text, "\nthe `unlock` command")
	return strings.ReplaceAll(text, "\n", "; ")
}

// failedFile returns the file that a line of a restore's error output names, or "". The forms are in
// cmd/restic/cmd_restore.go of 0.14, and internal/ui/restore/json.go of 0.18.
func failedFile(line []byte) string {
	if rest, ok := strings.CutPrefix(string(line), "ignoring error for "); ok {
		file, _, _ := strings.Cut(rest, ": ")
		return file
	}
	var structured struct{ During, Item string }
	if json.Unmarshal(line, &structured) != nil || structured.During != "restore" {
		return ""
	}
	return structured.Item
}

func classify(line string) job.Failure {
	for _, cause := range causes {
		if cause.pattern.MatchString(line) {
			return cause.failure
		}
	}
	return job.ResticFailed
}

// isPermanent reports whether retrying the error in line is useless.
func isPermanent(line string) bool {
	failure := classify(line)
	return failure != job.ResticFailed && failure != job.RepositoryUnreachable || untrusted.MatchString(line)
}

// explain finds the cause in restic's error output: the last line with a known cause, or else the
// last lines.
func explain(lines []string, exit string, redact func(string) string) *Error {
	lines = slices.DeleteFunc(slices.Clone(lines), noise.MatchString)
	err := &Error{Failure: job.ResticFailed, NoLock: slices.ContainsFunc(lines, noLock.MatchString)}
	if match := foreignKey.FindStringSubmatch(strings.Join(lines, "\n")); match != nil {
		err.ForeignKey = match[1]
	}
	err.FromStorage = slices.ContainsFunc(lines, storageError.MatchString)
	if match := unreadableSnapshot.FindStringSubmatch(strings.Join(lines, "\n")); match != nil && !err.FromStorage {
		err.UnreadableSnapshot = match[1]
	}
	err.Corrupt = slices.ContainsFunc(lines, corrupt.MatchString)
	for i, line := range lines {
		lines[i] = retryNote.ReplaceAllString(strings.TrimPrefix(line, "Fatal: "), ":")
	}
	lines = slices.Compact(lines)
	detail := cmp.Or(strings.Join(lines[max(0, len(lines)-3):], "; "), exit)
	for _, line := range slices.Backward(lines) {
		if err.Failure = classify(line); err.Failure != job.ResticFailed {
			detail = line
			break
		}
	}
	if err.Failure == job.ResticFailed && !err.FromStorage && slices.ContainsFunc(lines, checkFailed.MatchString) {
		err.Failure = job.RepositoryDamaged
	}
	err.Detail, err.Untrusted = redact(detail), untrusted.MatchString(detail)
	return err
}
