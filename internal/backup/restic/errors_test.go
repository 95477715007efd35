// SPDX-License-Identifier: Apache-2.0

package restic

import (
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

const (
	noConfig = "Fatal: unable to open config file: "
	checkEnd = "\nFatal: repository contains errors"
	retrying = "Stat(<config/>) returned error, retrying after 1.2s: "
	refused  = `Head "http://u:***@127.0.0.1:24339/b/config": dial tcp 127.0.0.1:24339: connect: connection refused`
)

func newErrorOutput(now *clocktesting.FakePassiveClock) *errorOutput {
	return &errorOutput{client: Client{Patience: time.Minute, Clock: now}, giveUp: func() {}, failingSince: map[string]time.Time{}}
}

// The texts are those of restic 0.14.0 and 0.18.1 with directories, REST and SeaweedFS 4.18.
func TestErrorsAreClassified(t *testing.T) {
	for output, want := range map[string]job.Failure{
		noConfig + "Stat: The specified bucket does not exist\nIs there a repository at the following location?\ns3:http://host/b": job.RepositoryNotFound,
		noConfig + "Stat: The specified key does not exist.":                                                                       job.RepositoryNotFound,
		noConfig + "stat /repository/config: no such file or directory":                                                            job.RepositoryNotFound,
		noConfig + "stat /repository/config: permission denied":                                                                    job.RepositoryAccessDenied,
		noConfig + "Stat: The access key ID you provided does not exist in our records.":                                           job.RepositoryAccessDenied,
		noConfig + "client.GetObject: Bucket name cannot be shorter than 3 characters":                                             job.RepositoryNotConfigured,
		noConfig + "client.Head: " + refused:                                                                                       job.RepositoryUnreachable,
		noConfig + `Stat: Get "https://host/b/?location=": http: server gave HTTP response to HTTPS client`:                        job.RepositoryUnreachable,
		noConfig + "something new": job.ResticFailed,

		"error for tree 4f1c9a2e:\n" + `tree 4f1c: file "forbidden.yml" blob 7ef8 not found in index` + checkEnd: job.RepositoryDamaged,
		"Load(<data/4af6>, 0, 0) returned error, retrying after 1s: The specified key does not exist.":           job.RepositoryDamaged,
		"error: something new" + checkEnd: job.RepositoryDamaged,
		"error: " + refused + checkEnd:    job.RepositoryUnreachable,

		retrying + "Stat: The request signature we calculated does not match the signature you provided.":   job.RepositoryAccessDenied,
		retrying + refused + "\n" + `{"message_type":"exit_error","code":1,"message":"context canceled"}`:   job.RepositoryUnreachable,
		retrying + refused + "\nStat(<config/>) operation successful after 1 retries\nFatal: something new": job.ResticFailed,
		`{"message_type":"exit_error","code":12,"message":"Fatal: wrong password or no key found"}`:         job.WrongPassword,
		"Fatal: unable to save snapshot: write /repository/data/ab/ab-tmp-1: no space left on device":       job.RepositoryFull,
		"Load(<lock/4af6>, 0, 0) returned error, retrying after 1s: The specified key does not exist.":      job.ResticFailed,
	} {
		collected := newErrorOutput(clocktesting.NewFakePassiveClock(time.Now()))
		_, _ = (&lineWriter{handle: collected.add}).Write([]byte(output + "\n"))
		if got := explain(collected.lines, "exit status 1", strings.Clone); got.Failure != want {
			t.Errorf("%s\nis %s (%s), want %s", output, got.Failure, got.Detail, want)
		}
	}
}

// A snapshot behind a failing storage may be intact, and leaving it out would restore an older one.
func TestOnlyADamagedOrRemovedSnapshotIsUnreadable(t *testing.T) {
	const failed = "failed to load snapshot a127526a: "
	for output, want := range map[string]string{
		failed + "LoadRaw(<snapshot/a127526a43>): invalid data returned": "a127526a",
		retrying + refused + "\n" + failed + refused:                     "",
	} {
		if got := explain(strings.Split(output, "\n"), "exit status 1", strings.Clone).UnreadableSnapshot; got != want {
			t.Errorf("%s\nnames the snapshot %q, want %q", output, got, want)
		}
	}
}

func TestRetriesEndWhenTheyAreHopeless(t *testing.T) {
	now := clocktesting.NewFakePassiveClock(time.Now())
	output := newErrorOutput(now)
	for i, line := range []string{retrying + refused, "Stat(<config/>) operation successful after 1 retries", retrying + refused, retrying + refused} {
		if output.gaveUp {
			t.Fatalf("gave up before line %d", i)
		}
		now.SetTime(now.Now().Add(time.Minute))
		output.add([]byte(line))
	}
	if !output.gaveUp {
		t.Error("did not give up after a minute of retries")
	}
	output = newErrorOutput(now)
	if output.add([]byte(retrying + "client.PutObject: Access Denied.")); !output.gaveUp {
		t.Error("did not give up on a permanent error")
	}
}

func TestSecretValuesAreHidden(t *testing.T) {
	redact := newRedactor([]string{
		"RESTIC_PASSWORD=xq\n", "AWS_ACCESS_KEY_ID=AKIA1234", "PATH=/usr/bin", "DEBUG=1",
		"RESTIC_REPOSITORY=rest:https://alice:p%40ssword@backup.example/worlds",
	})
	got := redact(`1 xq AKIA1234 /usr/bin Get "https://alice:***@backup.example/x": lookup backup.example as alice with p@ssword`)
	if want := `1 [hidden] [hidden] /usr/bin Get "[hidden]": lookup [hidden] as [hidden] with [hidden]`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
