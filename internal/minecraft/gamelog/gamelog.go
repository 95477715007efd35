// SPDX-License-Identifier: Apache-2.0

// Package gamelog finds the line of a game's log or crash report that says why the game ended, and
// names common causes. Its input is untrusted, and a line that it returns can contain a password.
package gamelog

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// levelPrefix matches "[12:00:00 INFO]", "[12:00:00] [main/INFO]" and "[init] [ERROR]".
	levelPrefix = regexp.MustCompile(`^[> ]*(?:\[[^\]]*\] )??\[[^\]]*\b(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\]`)
	// exception matches the first line of a Java stack trace.
	exception = regexp.MustCompile(`(?:^|[ :])(?:\w+\.)+[\w$]*(?:Exception|Error)(?::|$)`)

	// signsOfLife show that the game has survived all earlier errors.
	signsOfLife = []string{"*: Done (*)! For help*", "* joined the game", "[init]* Starting the Minecraft server*"}
	// announcements come right before the error that ends the game.
	announcements = []string{"*: Encountered an unexpected exception", "*: Failed to start the minecraft server", "---- Minecraft Crash Report ----"}
	// noise is stack frames, and what the game and itzg/mc-server-runner print after every crash.
	noise = []string{"", "at *", "*]: at *", "... * more", "* mc-server-runner *", "*This crash report has been saved to*"}
)

// entry is a line that may describe an error.
type entry struct {
	text string
	// level is that of the line, or of the last line before it that has one.
	level string
}

// ErrorLine returns the line that best explains the end of a game, or "" if the text has no error. It
// prefers a line with a known cause, then a Java exception, and then the last line of the level ERROR.
func ErrorLine(text string) string {
	entries, announced := lastEntries(text)
	for _, form := range forms {
		if i := slices.IndexFunc(entries, func(e entry) bool { return matches(form.pattern, e.text) }); i >= 0 {
			return lineAt(entries, i)
		}
	}
	switch roots := rootExceptions(entries); {
	case len(roots) > 0 && announced:
		// Later exceptions come from the shutdown.
		return roots[0]
	case len(roots) > 0:
		return roots[len(roots)-1]
	}
	for _, e := range slices.Backward(entries) {
		if level := levelOf(e.text); level == "ERROR" || level == "FATAL" {
			return e.text
		}
	}
	return ""
}

// lineAt adds the first item to a line that opens a list, because Forge names the mod there.
func lineAt(entries []entry, i int) string {
	if strings.HasSuffix(entries[i].text, ": [") && i+1 < len(entries) {
		return Clean(entries[i].text + entries[i+1].text)
	}
	return entries[i].text
}

// LastLine returns the last line that is not routine, or "". It stands in for an error of unknown form.
func LastLine(text string) string {
	entries, _ := lastEntries(text)
	if len(entries) == 0 {
		return ""
	}
	return entries[len(entries)-1].text
}

// lastEntries returns the lines after the last sign of life. If a fatal error was announced since, it
// returns the lines from there, and true.
func lastEntries(text string) ([]entry, bool) {
	var entries []entry
	level, announced := "", false
	for raw := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		line := Clean(raw)
		own := levelOf(line)
		if own != "" || strings.HasPrefix(line, "Exception in thread ") {
			level = own
		}
		switch {
		case matchesAny(signsOfLife, line):
			entries, announced = nil, false
		case isRoutine(own, line):
		case !announced && matchesAny(announcements, line):
			entries, announced = []entry{{line, level}}, true
		default:
			entries = append(entries, entry{line, level})
		}
	}
	return entries, announced
}

func levelOf(line string) string {
	if match := levelPrefix.FindStringSubmatch(line); match != nil {
		return match[1]
	}
	return ""
}

// isRoutine reports whether a line cannot be the error. Chat and commands are logged as INFO, so a
// player cannot choose the cause, and a player's /login is not kept.
func isRoutine(level, line string) bool {
	if level == "INFO" || level == "DEBUG" || level == "TRACE" {
		_, message, _ := strings.Cut(line, "]: ")
		return !strings.HasPrefix(message, eulaNotice)
	}
	return matchesAny(noise, line)
}

// rootExceptions returns the innermost cause of each stack trace that is not part of a warning or of debug output.
func rootExceptions(entries []entry) []string {
	var roots []string
	for _, e := range entries {
		switch {
		case e.level == "WARN" || e.level == "DEBUG" || strings.HasPrefix(e.text, "Suppressed: ") || !exception.MatchString(e.text):
		case len(roots) > 0 && strings.HasPrefix(e.text, "Caused by: "):
			roots[len(roots)-1] = e.text
		default:
			roots = append(roots, e.text)
		}
	}
	return roots
}
