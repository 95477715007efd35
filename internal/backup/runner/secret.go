// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

const (
	passwordVariable = "RESTIC_PASSWORD"
	locationVariable = "RESTIC_REPOSITORY"
	caVariable       = "RESTIC_CACERT"
)

// remoteLocation matches the locations that restic does not take for a directory.
var remoteLocation = regexp.MustCompile(`^(s3|b2|gs|azure|swift|rest|sftp|rclone):`)

// withheld lists the variables that restic does not get. Since 0.17, RESTIC_HOST hides the snapshots
// of all other hosts (cmd/restic/find.go).
var withheld = []string{job.Variable, "RESTIC_REPOSITORY_FILE", "RESTIC_HOST", caVariable}

// configure checks the Secret, and builds restic's environment.
func (r *run) configure() error {
	if r.variable(passwordVariable) == "" {
		return fail(job.RepositoryNotConfigured, "The Secret has no RESTIC_PASSWORD. Add that key to the Secret that repository.secretRef names.")
	}
	if !r.Spec.RepositoryOnClaim && !remoteLocation.MatchString(r.location()) {
		// A directory in the pod would be lost with the pod.
		return fail(job.RepositoryNotConfigured, "RESTIC_REPOSITORY in the Secret is missing or does not specify remote storage, such as "+
			"s3:https://HOST/BUCKET. Set that key in the Secret that repository.secretRef names, or set repository.claimName.")
	}
	var environment []string
	for _, variable := range r.Environment {
		if name, _, _ := strings.Cut(variable, "="); !slices.Contains(withheld, name) {
			// A value that was read from a file usually ends in a line break.
			environment = append(environment, strings.TrimRight(variable, "\r\n"))
		}
	}
	flags, err := r.trustFlags()
	r.restic = restic.Client{Flags: flags, Patience: r.Limits.Request, Clock: r.Clock, Environment: append(environment,
		locationVariable+"="+r.location(), passwordVariable+"="+r.passwords()[0], "RESTIC_PROGRESS_FPS=1",
		"HOME="+r.ScratchDir, "TMPDIR="+r.ScratchDir, "RESTIC_CACHE_DIR="+r.ScratchDir+"/cache",
	)}
	return err
}

func (r *run) location() string {
	if r.Spec.RepositoryOnClaim {
		return r.RepositoryDir
	}
	return strings.TrimSpace(r.variable(locationVariable))
}

// passwords returns the forms of the password that may open the repository. A new repository gets
// the first one, which has no white space around it, as with restic's --password-file
// (cmd/restic/global.go). An existing one may have been created with a line break.
func (r *run) passwords() []string {
	literal := r.variable(passwordVariable)
	trimmed := cmp.Or(strings.TrimSpace(literal), literal)
	forms := []string{trimmed}
	for _, form := range []string{literal, trimmed + "\n", trimmed + "\r\n"} {
		if !slices.Contains(forms, form) {
			forms = append(forms, form)
		}
	}
	return forms
}

// trustFlags returns the flags that make restic trust a private CA. restic takes it only from files,
// and 0.14 does not read the variable. The pod mounts no such file, so the variable may hold the PEM.
func (r *run) trustFlags() ([]string, error) {
	value := strings.TrimSpace(r.variable(caVariable))
	if value == "" {
		return nil, nil
	}
	if x509.NewCertPool().AppendCertsFromPEM([]byte(value)) {
		file := filepath.Join(r.ScratchDir, "ca.pem")
		if err := os.WriteFile(file, []byte(value), 0o600); err != nil {
			return nil, fmt.Errorf("writing the CA's certificate: %w", err)
		}
		return []string{"--cacert", file}, nil
	}
	for file := range strings.SplitSeq(value, ",") {
		if _, err := os.Stat(file); err != nil {
			return nil, fail(job.RepositoryNotConfigured, "RESTIC_CACERT is neither a certificate nor a file in the image. "+
				"Set that key of the Secret to the CA's certificate in PEM format, with its line breaks.")
		}
	}
	return []string{"--cacert", value}, nil
}

func (r *run) variable(name string) string {
	for _, variable := range slices.Backward(r.Environment) {
		if value, ok := strings.CutPrefix(variable, name+"="); ok {
			return value
		}
	}
	return ""
}
