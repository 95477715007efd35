// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"errors"
	"io/fs"
	"path"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// unfinished is the content of a world's origin file while an interrupted copy is being completed.
const unfinished = "unfinished\n"

// markUnfinished finds the worlds whose terrain an interrupted run, also one of an earlier release, has left in
// the staging directory. Their marks outlast that directory, in case this run fails too.
func (j *job) markUnfinished() error {
	return fs.WalkDir(j.data.FS(), stagingDir, func(name string, entry fs.DirEntry, _ error) error {
		if entry == nil || !entry.IsDir() || len(datadir.Inspect(j.data.FS(), name).Regions) == 0 {
			return nil
		}
		main := strings.TrimPrefix(datadir.MainFolder(j.data.FS(), name), stagingDir+"/")
		// A world that was not moved at all has no folder.
		files, _ := fs.ReadDir(j.data.FS(), main)
		var err error
		for _, file := range files {
			if strings.HasPrefix(file.Name(), originPrefix) {
				err = errors.Join(err, j.data.WriteFile(path.Join(main, file.Name()), []byte(unfinished), 0o664))
			}
		}
		return err
	})
}

// markFinished empties the origin files of the worlds that this run has completed.
func (j *job) markFinished() error {
	for _, origin := range j.completing {
		if err := j.data.WriteFile(origin, nil, 0o664); err != nil {
			return j.data.volumeError(err)
		}
	}
	return nil
}
