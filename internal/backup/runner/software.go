// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"encoding/json"
	"net/url"
	"os"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// softwareKey tags a copy with a serverspec.Software as JSON. It is escaped like memberKey.
const softwareKey = "software"

// softwareTag returns the value of that tag, or "" if the software is unknown.
func softwareTag(software serverspec.Software) string {
	if software.Image == "" && software.Version == "" {
		return ""
	}
	// Strings can always be encoded.
	encoded, _ := json.Marshal(software)
	return url.QueryEscape(string(encoded))
}

// software returns zero for a snapshot of another tool or of an earlier release.
func (s snapshot) software() serverspec.Software {
	var software serverspec.Software
	if text, err := url.QueryUnescape(s.tag(softwareKey)); err != nil || json.Unmarshal([]byte(text), &software) != nil {
		return serverspec.Software{}
	}
	return software.Checked()
}

// lastSoftware returns what last ran the world that is backed up.
func (b *backup) lastSoftware() serverspec.Software {
	software := b.Spec.Software
	if software.Image == "" {
		software = lastrun.Read(b.layout)
	}
	return lastrun.WithSavedVersion(b.layout, software)
}

// restoreSoftware returns what last ran a restored world, and records it on the claim.
func (r *run) restoreSoftware(chosen snapshot) (serverspec.Software, error) {
	data, err := os.OpenRoot(r.WorldDir)
	if err != nil {
		return serverspec.Software{}, err
	}
	defer func() { _ = data.Close() }()
	return lastrun.WithSavedVersion(data.FS(), chosen.software()), lastrun.Restored(data, chosen.software())
}
