// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// lazymcSleepSeconds is the default of sleep_after (timvisee/lazymc 05dfd19, res/lazymc.toml).
const lazymcSleepSeconds = 60

// addLazymc lets the servers sleep that a joesturge/lazymc-docker-proxy 9bbb20f manages, and gives
// them its ports. Its settings are labels of the server, or variables for a single server. It
// reports whether it manages any.
func (r *composeReader) addLazymc(lazymc types.ServiceConfig) bool {
	variables, manages := lazymc.Environment.ToMapping(), false
	for _, server := range r.Servers {
		labels := r.project.Services[server.Name].Labels
		if group := labels["lazymc.group"]; !itzg.IsTrue(labels["lazymc.enabled"]) && (group == "" || group != variables["LAZYMC_GROUP"]) {
			continue
		}
		manages = true
		server.Companions = append(server.Companions, lazymc.Name)
		server.SleepSeconds = cmp.Or(Number(cmp.Or(labels["lazymc.time.sleep_after"], variables["TIME_SLEEP_AFTER"])), lazymcSleepSeconds)
		front := cmp.Or(Number(cmp.Or(labels["lazymc.port"], variables["LAZYMC_PORT"])), GamePort)
		game := cmp.Or(Number(r.project.Services[server.Name].Environment.ToMapping()["SERVER_PORT"]), GamePort)
		published := r.workload(lazymc)
		server.BoundTo[game] = cmp.Or(server.BoundTo[game], published.BoundTo[front])
		for i, service := range published.Services {
			for _, port := range service.Spec.Ports {
				if port.TargetPort.IntVal == front {
					port.TargetPort.IntVal = game
					server.Services[i].Spec.Ports = append(server.Services[i].Spec.Ports, port)
				}
			}
		}
	}
	if left := FieldsOf(variables, "SERVER_ADDRESS", "LAZYMC_GROUP", "LAZYMC_PORT", "TIME_SLEEP_AFTER"); manages && len(left) > 0 {
		r.Notef("These lazymc settings are left out: %s.", strings.Join(left, ", "))
	}
	if manages {
		r.noteLeftOut(lazymc, "ports")
	}
	return manages
}

// Number returns 0 for a text that is no positive number.
func Number(text string) int32 {
	value, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	return int32(max(0, value))
}

// BackupVolume is the volume for the archives of a Compose service of mc-backup. Its claim has no
// name, because it is yet to be created.
const BackupVolume = "backups"

// addBackup puts an itzg/docker-mc-backup c01fc4e into the pod of the server whose world it mounts.
// It reports whether it could.
func (r *composeReader) addBackup(backup types.ServiceConfig) bool {
	variables := backup.Environment.ToMapping()
	source, destination := cmp.Or(variables["SRC_DIR"], DataDir), cmp.Or(variables["DEST_DIR"], "/backups")
	at := slices.IndexFunc(r.Servers, func(server *Server) bool {
		world := volumeAt(r.project.Services[server.Name], DataDir).Source
		return world != "" && world == volumeAt(backup, source).Source
	})
	if at < 0 {
		return false
	}
	server := r.Servers[at]
	server.Companions = append(server.Companions, backup.Name)
	// The image's programs for a restore replace its entrypoint.
	if strings.Contains(strings.Join(backup.Entrypoint, " "), "restore") {
		r.Notef("The service %s is left out, because it runs mc-backup's restore command instead of scheduled backups.", backup.Name)
		return true
	}
	if len(backup.Entrypoint)+len(backup.Secrets)+len(backup.Configs) > 0 || slices.ContainsFunc(backup.Volumes, func(v types.ServiceVolumeConfig) bool {
		return !slices.Contains([]string{source, destination}, path.Clean(v.Target)) && isFolder(v)
	}) {
		r.Losef(EndsBackups, "the service %s needs additional files or its own entrypoint, so it is left out; configure it with variables instead, or set spec.backup for %s", backup.Name, server.Name)
		return true
	}
	r.noteLeftOut(backup)
	server.ArchiveBytes = folderOf(volumeAt(backup, destination)).Bytes
	container := r.container(backup)
	container.VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: source, ReadOnly: true}, {Name: BackupVolume, MountPath: destination}}
	server.Pod.Containers = append(server.Pod.Containers, container)
	server.Pod.Volumes = []corev1.Volume{claimVolume(BackupVolume, "")}
	return true
}

func volumeAt(service types.ServiceConfig, target string) types.ServiceVolumeConfig {
	for _, volume := range service.Volumes {
		if path.Clean(volume.Target) == target {
			return volume
		}
	}
	return types.ServiceVolumeConfig{}
}
