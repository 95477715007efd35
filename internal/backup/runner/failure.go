// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// maxMessageBytes is the limit of a message as JSON. It leaves room for the rest of the result in a
// termination message.
const maxMessageBytes = 1750

// runError is a failure with a message for the owner.
type runError struct {
	failure job.Failure
	message string
}

func (e *runError) Error() string { return e.message }

func fail(failure job.Failure, format string, args ...any) error {
	return &runError{failure, fmt.Sprintf(format, args...)}
}

// remedies explain the errors of restic.
var remedies = map[job.Failure]string{
	job.WrongPassword: "The password does not open the repository. " +
		"Set RESTIC_PASSWORD in the Secret to the password with which the repository was created.",
	job.RepositoryNotConfigured: "The repository's location is invalid. Correct RESTIC_REPOSITORY in the Secret.",
	job.RepositoryUnreachable: "The repository cannot be reached. " +
		"Check RESTIC_REPOSITORY in the Secret, the storage server, and the NetworkPolicies of the namespace.",
	job.RepositoryAccessDenied: "The repository's storage refused access. " +
		"Check the credentials in the Secret and their permissions, or the owner of the files on the repository's claim.",
	job.RepositoryNotFound: "There is no repository at this location. Check RESTIC_REPOSITORY in the Secret, or repository.claimName.",
	job.RepositoryFull: "The repository's storage is full. Expand the storage. Then, to use less space, lower backup.keep, keepDaily, " +
		"keepWeekly or keepMonthly, or add paths to backup.exclude.",
	job.RepositoryLocked: "Another process has locked the repository. " +
		"Try again when that process has ended. If nothing uses the repository, run restic unlock --remove-all.",
	job.RepositoryDamaged: "The repository has lost data, so its snapshots may not be restorable. Nothing was removed. Find out what deletes the " +
		"repository's files, such as a lifecycle rule of the bucket. Then run restic repair index, and back up again. If that backup " +
		"fails too, run restic repair snapshots --forget. Or switch to a new repository.",
}

// describe returns the result of a run that ended with err.
func (r *run) describe(err error) job.Result {
	if own, ok := errors.AsType[*runError](err); ok {
		return job.Result{Failure: own.failure, Message: own.message}
	}
	return job.Result{Failure: cmp.Or(failureOf(err), job.ResticFailed), Message: r.remedy(resticError(err)) + " Details: " + err.Error()}
}

func (r *run) remedy(err restic.Error) string {
	backend, _, _ := strings.Cut(r.location(), ":")
	switch {
	case err.Untrusted:
		return "The storage's certificate is not trusted. If it is from a private CA, put the CA's certificate in PEM format " +
			"into the RESTIC_CACERT key of the Secret. Otherwise check the certificate's names and dates."
	case remedies[err.Failure] != "":
		return remedies[err.Failure]
	case backend == "sftp" || backend == "rclone":
		// restic/restic v0.18.1, docker/Dockerfile.release.
		return "restic failed. The default image has no rclone and no SSH key, so a location with sftp: or rclone: " +
			"needs a repository.image that has the program and its settings."
	case err.FromStorage:
		return "The repository's storage reported an error. Check RESTIC_REPOSITORY, the region and the credentials in the Secret, and the node's clock."
	}
	return "restic failed. Check that repository.image has restic 0.14 or newer in its PATH and " +
		"that the pod has enough memory. Then verify the repository with restic check."
}

// fitMessage makes a message one line of printable text that fits into a result.
func fitMessage(message string) string {
	runes := []rune(strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, message))
	for suffix := ""; ; suffix = "..." {
		// A string can always be encoded.
		if encoded, _ := json.Marshal(string(runes)); len(encoded) <= maxMessageBytes {
			return string(runes) + suffix
		}
		runes = runes[:len(runes)*9/10]
	}
}
