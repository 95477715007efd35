// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// maxQuote is the most bytes of a pod's text that a condition quotes.
const maxQuote = 2000

var reasonOfFailure = map[job.Failure]string{
	job.RepositoryNotConfigured: v1alpha1.ReasonRepositoryNotConfigured,
	job.WrongPassword:           v1alpha1.ReasonWrongPassword,
	job.RepositoryUnreachable:   v1alpha1.ReasonRepositoryUnreachable,
	job.RepositoryAccessDenied:  v1alpha1.ReasonRepositoryAccessDenied,
	job.RepositoryNotFound:      v1alpha1.ReasonRepositoryNotFound,
	job.RepositoryFull:          v1alpha1.ReasonRepositoryFull,
	job.RepositoryLocked:        v1alpha1.ReasonRepositoryLocked,
	job.RepositoryDamaged:       v1alpha1.ReasonRepositoryDamaged,
	job.SnapshotNotFound:        v1alpha1.ReasonSnapshotNotFound,
	job.ClaimTooSmall:           v1alpha1.ReasonClaimTooSmall,
	job.ClaimNotEmpty:           v1alpha1.ReasonClaimNotEmpty,
	job.VerificationFailed:      v1alpha1.ReasonVerificationFailed,
	job.WorldEmpty:              v1alpha1.ReasonWorldEmpty,
	job.WorldUnreadable:         v1alpha1.ReasonWorldUnreadable,
	job.AutosaveNotPaused:       v1alpha1.ReasonAutosaveNotPaused,
	job.Interrupted:             v1alpha1.ReasonInterrupted,
	job.ResticFailed:            v1alpha1.ReasonResticFailed,
}

// The limits of a Restore's status.worlds.
const (
	maxListedWorlds = 100
	maxMemberLength = 36
)

// resticID matches the ID of a snapshot or a repository.
var resticID = regexp.MustCompile(`^[0-9a-f]{8,64}$`)

// decideExit turns the exit of a container into a final decision. The termination message comes from
// an image that the user chose, so each of its values is checked.
func decideExit(container string, exit *corev1.ContainerStateTerminated) Decision {
	var result job.Result
	valid := json.Unmarshal([]byte(exit.Message), &result) == nil
	result.RepositoryID = resticID.FindString(result.RepositoryID)
	switch {
	case valid && result.Failure != "":
		failure := Fail(cmp.Or(reasonOfFailure[result.Failure], v1alpha1.ReasonResticFailed), cmp.Or(clean(result.Message), "the pod gave no details"))
		failure.Result = job.Result{RepositoryID: result.RepositoryID, Lost: result.Lost}
		return failure
	case valid && exit.ExitCode == 0 && isComplete(result):
		return Decision{Phase: v1alpha1.RunSucceeded, Reason: v1alpha1.ReasonCompleted, Message: clean(result.Message), Result: result}
	case podstatus.Exit{ContainerStateTerminated: exit}.Lost():
		return Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("container %s was lost, for example in a reboot of its node", container))
	case podstatus.Exit{ContainerStateTerminated: exit}.OutOfMemory():
		return Fail(v1alpha1.ReasonOutOfMemory, fmt.Sprintf(
			"container %s ran out of memory; raise the memory limit in repository.resources", container))
	}
	reason, message := v1alpha1.ReasonResticFailed, fmt.Sprintf("container %s exited with code %d and reported no result", container, exit.ExitCode)
	if signal := exit.ExitCode - 128; signal > 0 && signal <= 64 {
		reason, message = v1alpha1.ReasonInterrupted, fmt.Sprintf("container %s was killed by signal %d", container, signal)
	}
	if output := clean(exit.Message); output != "" {
		message += ". Its last output: " + output
	}
	return Fail(reason, message)
}

// isComplete reports whether the result of a success has a snapshot, or a list of worlds that the API
// server accepts. Anyone who can write to the repository can choose a snapshot's tags.
func isComplete(result job.Result) bool {
	if result.Worlds == nil {
		return resticID.MatchString(result.SnapshotID)
	}
	return len(result.Worlds) <= maxListedWorlds && !slices.ContainsFunc(result.Worlds, func(w job.StoredWorld) bool {
		return w.Ordinal < 0 || w.Ordinal > claims.MaxOrdinal || !resticID.MatchString(w.SnapshotID) ||
			w.Title != "" && requestrules.CheckTitle(w.Title) != nil || len(w.Members) > requestrules.MaxMembers ||
			slices.ContainsFunc(w.Members, func(member string) bool { return member == "" || len(member) > maxMemberLength })
	})
}

// clean returns the end of a text as one line of printable characters.
func clean(text string) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
	if len(text) > maxQuote {
		text = "… " + text[len(text)-maxQuote:]
	}
	return strings.ToValidUTF8(text, "")
}
