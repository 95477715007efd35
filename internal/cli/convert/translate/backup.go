// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// This file follows scripts/opt/backup-loop.sh and scripts/bin/backup of itzg/docker-mc-backup c01fc4e.

const (
	defaultExcludes = "*.jar,cache,logs,*.tmp"
	defaultKeep     = 7
	maxKeep         = 1000
	archivesSuffix  = "-backups"
	rconPassword    = "RCON_PASSWORD"
)

var (
	// remoteRepository matches the repositories that restic reaches without another program.
	remoteRepository = regexp.MustCompile(`^(s3|b2|azure|gs|swift|rest):`)
	// resticVariable matches restic's own variables and the credentials of its storages.
	resticVariable = regexp.MustCompile(`^(RESTIC_(REPOSITORY|PASSWORD|REST_\w+|COMPRESSION|PACK_SIZE)|(AWS|B2|AZURE|GOOGLE|OS|ST)_\w+)$`)
	// beyondBackup matches the variables for things that spec.backup does not do.
	beyondBackup = regexp.MustCompile(`_SCRIPT$|_FILE$|^INCLUDES$|^RESTIC_PASSWORD_COMMAND$|^RESTIC_CACERT$|^GOOGLE_APPLICATION_CREDENTIALS$`)
	retention    = regexp.MustCompile(`^--keep-(?:last[ =](\d+)|within[ =](\d+)d)$`)
	dailyCron    = regexp.MustCompile(`^\d+ \d+ \* \* \*$`)
)

// addBackup turns mc-backup into spec.backup if that means the same, and otherwise into a sidecar.
func (g *group) addBackup(old corev1.Container) {
	variables := g.settingsOf(old)
	if policy, same := backupPolicy(variables); same && len(old.EnvFrom) == 0 {
		policy.Repository.SecretRef.Name = g.name + repositorySuffix
		g.spec.Backup = policy
		var left []string
		for _, variable := range lastOfEach(old.Env) {
			if resticVariable.MatchString(variable.Name) {
				g.repository = append(g.repository, SecretKey{Name: variable.Name, Container: old.Name, Variable: variable})
			} else if !slices.Contains(convertedToBackup, variable.Name) {
				left = append(left, variable.Name+" of "+old.Name)
			}
		}
		g.left = append(g.left, left...)
		g.notef("%s becomes spec.backup, with the same repository. The old snapshots stay in the repository, and only restic itself can restore or remove them.", old.Name)
		return
	}
	if !g.addContainer(&g.spec.Sidecars, g.asSidecar(old, variables)) {
		return
	}
	g.notef("%s stays a sidecar, because spec.backup cannot make the same backups. Do not use the sidecar and spec.backup together.", old.Name)
	g.shareRCONPassword(&g.spec.Sidecars[len(g.spec.Sidecars)-1], variables)
	if g.Compose != nil {
		size := claimFor(max(2*g.old.ArchiveBytes, archivesOf(variables)*g.worldBytes()))
		g.newClaims = append(g.newClaims, NewClaim{g.name + archivesSuffix, size})
		g.notef("new archives go to the claim %s, and the old ones stay where they are. The claim's size is %s, and the backups need about %d times the size of an archive. "+
			"Backups fail when the claim is full, so expand the claim after the migration if it is too small.", g.name+archivesSuffix, &size, archivesOf(variables))
	}
}

// shareRCONPassword gives the game a fixed password if it has none. The image would draw a new one at each
// start (scripts/start-configuration), and mc-backup reads the game's file only once.
func (g *group) shareRCONPassword(sidecar *v1alpha1.Container, variables settings) {
	hasPassword := func(s settings) bool { return s.has(rconPassword) || s.has(rconPassword+"_FILE") }
	switch {
	case hasPassword(g.settings):
		return
	case len(g.unreadSources()) > 0 || hasPassword(variables) && !variables.has(rconPassword):
		g.notef("the game needs a fixed %s, or the sidecar %s cannot make backups. Set the same value in both containers.", rconPassword, sidecar.Name)
		return
	}
	shared := v1alpha1.ContainerEnvVar{Name: rconPassword, ValueFrom: &v1alpha1.EnvVarSource{SecretKeyRef: v1alpha1.KeyReference{Name: g.name + rconSuffix, Key: rconPassword}}}
	sidecar.Env = append(slices.DeleteFunc(sidecar.Env, func(v v1alpha1.ContainerEnvVar) bool { return v.Name == rconPassword }), shared)
	if len(g.rcon) == 0 {
		g.rcon, g.spec.Env = []SecretKey{{Name: rconPassword}}, append(g.spec.Env, v1alpha1.EnvVar(shared))
	}
}

// archivesOf estimates how many copies of the world mc-backup keeps. restic and rsync store only the changes.
func archivesOf(variables settings) int64 {
	const withChanges = 3
	if cmp.Or(variables.text("BACKUP_METHOD"), "tar") != "tar" {
		return withChanges
	}
	count := int64(cmp.Or(setup.Number(variables.text("PRUNE_BACKUPS_DAYS")), defaultKeep))
	if interval, err := time.ParseDuration(intervalOf(variables)); err == nil && interval >= time.Minute {
		count = count * 24 * 60 / int64(interval.Minutes())
	}
	// It prunes after it has written a new archive.
	return 1 + min(count, int64(cmp.Or(setup.Number(variables.text("PRUNE_BACKUPS_COUNT")), maxKeep)))
}

var convertedToBackup = []string{
	"BACKUP_METHOD", "BACKUP_INTERVAL", "CRON_SCHEDULE", "TZ", "EXCLUDES", "PRUNE_RESTIC_RETENTION",
	"SRC_DIR", "SERVER_PORT", "RCON_HOST", "RCON_PORT", "RCON_PASSWORD", "RCON_RETRIES", "RCON_RETRY_INTERVAL",
}

// asSidecar makes mc-backup reach the game in its own pod, and wait for it. A sidecar starts before
// the game, and Services skip a pod whose sidecar has exited.
func (g *group) asSidecar(old corev1.Container, variables settings) corev1.Container {
	old.Env = slices.DeleteFunc(slices.Clone(old.Env), func(variable corev1.EnvVar) bool {
		return slices.Contains([]string{"RCON_HOST", "SERVER_HOST", "RCON_RETRIES", "CRON_SCHEDULE", "CRON_BACKUP_UID"}, variable.Name)
	})
	old.Env = append(old.Env, corev1.EnvVar{Name: "RCON_RETRIES", Value: "-1"})
	if _, scheduled := variables["CRON_SCHEDULE"]; scheduled {
		g.notef("CRON_SCHEDULE of %s is left out, because it needs root. Backups follow BACKUP_INTERVAL instead, which is %s.", old.Name, intervalOf(variables))
	}
	return old
}

func intervalOf(variables settings) string {
	return cmp.Or(variables.text("BACKUP_INTERVAL"), variables.text("INTERVAL_SEC"), "24h")
}

func backupPolicy(variables settings) (v1alpha1.BackupPolicy, bool) {
	var policy v1alpha1.BackupPolicy
	if variables.text("BACKUP_METHOD") != "restic" || !remoteRepository.MatchString(variables.text("RESTIC_REPOSITORY")) {
		return policy, false
	}
	for name, value := range variables {
		if beyondBackup.MatchString(name) && (value.text != "" || value.hidden) {
			return policy, false
		}
	}
	schedule, perDay := scheduleOf(variables)
	keep := keepOf(variables, perDay)
	policy.Schedule, policy.Keep = schedule, unless(keep, defaultKeep)
	if zone := variables.text("TZ"); variables.text("CRON_SCHEDULE") != "" && !strings.HasSuffix(zone, "UTC") {
		policy.TimeZone = zone
	}
	policy.Exclude = excludesOf(variables)
	return policy, schedule != "" && keep > 0 && keep <= maxKeep
}

// excludesOf makes absolute patterns relative to the world's directory.
func excludesOf(variables settings) []string {
	excludes, set := variables["EXCLUDES"]
	if !set {
		excludes.text = defaultExcludes
	}
	var patterns []string
	for pattern := range strings.FieldsFuncSeq(excludes.text, func(r rune) bool { return r == ',' }) {
		if isBelow(pattern, setup.DataDir) {
			pattern = strings.TrimPrefix(pattern, setup.DataDir)
		}
		patterns = append(patterns, pattern)
	}
	return patterns
}

// scheduleOf returns a cron expression and its runs per day. Either is zero if there is none.
func scheduleOf(variables settings) (string, int32) {
	if schedule := variables.text("CRON_SCHEDULE"); dailyCron.MatchString(schedule) {
		return schedule, 1
	} else if schedule != "" {
		return schedule, 0
	}
	const day = 24 * time.Hour
	switch interval, err := time.ParseDuration(strings.Replace(intervalOf(variables), "1d", "24h", 1)); {
	case err != nil || interval <= 0 || interval%time.Hour != 0 || day%interval != 0:
		return "", 0
	case interval == day:
		return "0 4 * * *", 1
	default:
		return fmt.Sprintf("0 */%d * * *", interval/time.Hour), int32(day / interval)
	}
}

// keepOf returns the number of snapshots that the retention keeps, or 0 if that is no fixed number.
func keepOf(variables settings, perDay int32) int32 {
	rule := cmp.Or(variables.text("PRUNE_RESTIC_RETENTION"), "--keep-within "+cmp.Or(variables.text("PRUNE_BACKUP_DAYS"), "7")+"d")
	match := retention.FindStringSubmatch(strings.TrimSpace(rule))
	if match == nil {
		return 0
	}
	return cmp.Or(setup.Number(match[1]), min(setup.Number(match[2]), maxKeep+1)*perDay)
}
