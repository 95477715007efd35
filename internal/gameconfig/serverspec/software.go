// SPDX-License-Identifier: Apache-2.0

package serverspec

import (
	"encoding/json"
	"maps"
	"regexp"
	"strings"
)

// MaxSoftwareBytes limits a Software as JSON, so that it fits into the result of a backup.
const MaxSoftwareBytes = 1000

// maxImageLength, maxVariables and the patterns keep a Software within the limits of the API.
const (
	maxImageLength = 512
	maxVariables   = 64
)

var (
	imagePattern    = regexp.MustCompile(`^[\w./:@\[\]-]+$`)
	versionPattern  = regexp.MustCompile(`^[\w .+-]{1,64}$`)
	variablePattern = regexp.MustCompile(`^[\w.-]+=[ -~]*$`)
)

// Software is what runs a world. It converts to v1alpha1.WorldSoftware, which explains the fields.
type Software struct {
	Image     string            `json:"image,omitempty"`
	Version   string            `json:"version,omitempty"`
	Variables map[string]string `json:"variables,omitempty"`
}

// HiddenPrefix and a hash replace a value of Variables that may hold a secret.
const HiddenPrefix = "hidden:"

// IsHidden reports whether a value of Variables stands for one that may hold a secret.
func IsHidden(value string) bool { return strings.HasPrefix(value, HiddenPrefix) }

// SameSettings reports whether both have the same image and variables.
func (s Software) SameSettings(other Software) bool {
	return s.Image == other.Image && maps.Equal(s.Variables, other.Variables)
}

// Checked drops what is malformed or too large. The game and the users of a repository can write a record.
func (s Software) Checked() Software {
	s.Version = versionPattern.FindString(s.Version)
	// Strings can always be encoded.
	encoded, _ := json.Marshal(s)
	valid := len(encoded) <= MaxSoftwareBytes && len(s.Image) <= maxImageLength && len(s.Variables) <= maxVariables && imagePattern.MatchString(s.Image)
	for name, value := range s.Variables {
		valid = valid && variablePattern.MatchString(name+"="+value)
	}
	if !valid {
		return Software{Version: s.Version}
	}
	return s
}
