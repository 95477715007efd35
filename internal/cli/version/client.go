// SPDX-License-Identifier: Apache-2.0

package version

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// source is a copy of the file VERSION, which `make generate` keeps current. Unlike a linker flag,
// it also reaches a plugin that is built with `go install`.
const source = "0.9.0"

// pseudoVersion matches the end of the version that Go gives to a commit without a tag.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})(\+dirty)?$`)

// Client returns the version of the plugin.
func Client() string {
	if build, ok := debug.ReadBuildInfo(); ok {
		return fromModule(build.Main.Version)
	}
	return source
}

// fromModule returns the version for the module version that Go has recorded. A pseudo-version
// counts from the previous tag, so only its commit is used.
func fromModule(module string) string {
	if match := pseudoVersion.FindStringSubmatch(module); match != nil {
		return source + "+" + match[1]
	}
	if tag, ok := strings.CutPrefix(module, "v"); ok {
		return tag
	}
	return source
}
