// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// systemPath matches the mounts that bring a part of the host's system into a container.
var systemPath = regexp.MustCompile(`^/(etc/(localtime|timezone|machine-id|passwd|group)|(var/)?run/docker\.sock|dev|proc|sys|tmp)(/|$)`)

// isFolder reports whether a mount holds files of the owner.
func isFolder(volume types.ServiceVolumeConfig) bool {
	return !systemPath.MatchString(volume.Target) && (volume.Type == types.VolumeTypeBind || volume.Type == types.VolumeTypeVolume)
}

func addFolders(server *Server, service types.ServiceConfig) {
	for _, volume := range service.Volumes {
		if isFolder(volume) {
			server.Folders = append(server.Folders, folderOf(volume))
		}
	}
	// The image declares the data directory as a volume, so Docker always has one.
	if !slices.ContainsFunc(server.Folders, func(f Folder) bool { return f.Target == DataDir }) {
		server.Folders = append(server.Folders, Folder{Target: DataDir})
	}
}

// addFiles adds a service's secrets and configs.
func (r *composeReader) addFiles(server *Server, service types.ServiceConfig) {
	for _, secret := range service.Secrets {
		target := cmp.Or(secret.Target, secret.Source)
		if !path.IsAbs(target) {
			target = "/run/secrets/" + target
		}
		folder := Folder{Target: target}
		if file := r.project.Secrets[secret.Source].File; file != "" {
			folder.Path = shortPath(file)
		}
		server.SecretFiles = append(server.SecretFiles, folder)
	}
	for _, config := range service.Configs {
		folder := Folder{Target: path.Join("/", cmp.Or(config.Target, config.Source))}
		if file := r.project.Configs[config.Source].File; file != "" {
			folder.Path = shortPath(file)
		}
		server.Folders = append(server.Folders, folder)
	}
}

// maxMeasuredFiles keeps a web map's tiles from taking minutes.
const maxMeasuredFiles = 500_000

func folderOf(volume types.ServiceVolumeConfig) Folder {
	folder := Folder{Target: path.Clean(volume.Target)}
	if volume.Type != types.VolumeTypeBind {
		return folder
	}
	folder.Path = shortPath(volume.Source)
	if info, err := os.Stat(folder.Path); err == nil {
		if folder.Bytes = max(1, info.Size()); info.IsDir() {
			folder.Bytes = measure(folder.Path)
		}
	}
	return folder
}

// measure returns the bytes of a directory and its files, or 0 if it cannot read them all.
func measure(directory string) int64 {
	var bytes, files int64
	err := fs.WalkDir(os.DirFS(directory), ".", func(_ string, entry fs.DirEntry, err error) error {
		if files++; err != nil || files > maxMeasuredFiles {
			return cmp.Or(err, errors.New("too many files"))
		}
		// The running game may have deleted the file.
		if info, err := entry.Info(); err == nil {
			bytes += max(1, info.Size())
		}
		return nil
	})
	if err != nil {
		return 0
	}
	return bytes
}

// fileIn returns the file that the game sees at a path, or nil if it is not on this machine.
func fileIn(folders []Folder, target string) []byte {
	for _, folder := range slices.Backward(folders) {
		rest, holds := strings.CutPrefix(target, folder.Target)
		if !holds || rest != "" && rest[0] != '/' {
			continue
		}
		if folder.Path == "" {
			return nil
		}
		content, _ := ReadFile(filepath.Join(folder.Path, rest))
		return content
	}
	return nil
}

var expectsProxyProtocol = regexp.MustCompile(`(?m)^\s+proxy-protocol: *true`)

// readSettings reads the game's own files. The image copies /config into the world's config.
func (r *composeReader) readSettings(server *Server) {
	if content := fileIn(server.Folders, DataDir+"/server.properties"); content != nil {
		server.Properties = gameconfig.ReadProperties(content)
	}
	for _, file := range []string{"/config/paper-global.yml", DataDir + "/config/paper-global.yml"} {
		if expectsProxyProtocol.Match(fileIn(server.Folders, file)) {
			r.Before.Addf("%s: %s turns on the PROXY protocol. %s", server.Name, file, noProxyProtocol)
		}
	}
}
