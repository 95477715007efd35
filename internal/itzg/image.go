// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	imageName = regexp.MustCompile(`(^|/)itzg/minecraft-server($|[:@])`)
	javaTag   = regexp.MustCompile(`(?:^|-)java(\d+)`)
	numbers   = regexp.MustCompile(`^(\d+)\.(\d+)(?:\.(\d+))?`)
)

// IsImage reports whether a reference names itzg/minecraft-server, in any registry.
func IsImage(image string) bool { return imageName.MatchString(image) }

// Image returns the image with the Java that the type needs for a version of Minecraft.
func (t Type) Image(version string) string {
	return "docker.io/itzg/minecraft-server:" + ImageRelease + "-java" + strconv.Itoa(t.javaFor(version))
}

// javaFor follows PaperMC/docs 9bca0c0 from 1.17 on. Older Forge needs Java 8 (docs/versions/java.md).
func (t Type) javaFor(version string) int {
	switch {
	case t.java != 0:
		return t.java
	case IsBefore(version, "1.17"):
		return 8
	case IsBefore(version, "1.20.5"):
		return 17
	case IsBefore(version, "26.0"):
		return 21
	}
	return 25
}

// tag returns the image's tag, or "" if it has only a digest.
func (c Container) tag() string {
	name, _, hasDigest := strings.Cut(c.Image, "@")
	_, tag, _ := strings.Cut(name[strings.LastIndex(name, "/")+1:], ":")
	if hasDigest {
		return tag
	}
	return cmp.Or(tag, "latest")
}

// hasOldJava reports whether the container may have Java 8 or 11. If the tag does not tell, as with an
// image that is built on itzg's, the version of Minecraft decides.
func (c Container) hasOldJava() bool {
	if java := c.java(); java != 0 {
		return java <= 11
	}
	return (!IsImage(c.Image) || c.tag() == "") && IsBefore(c.Env.Version(), "1.17")
}

// javaFixSince is the first release whose Java has the fix of CVE-2026-114938, which affects Java 17 and later
// (docs/configuration/jvm-options.md).
const javaFixSince = "2026.11.1"

// FixedImage returns the current release of the container's image, if the tag names a release from before the fix
// of CVE-2026-114938. Otherwise it returns "".
func (c Container) FixedImage() string {
	tag := c.tag()
	if !IsImage(c.Image) || !IsBefore(tag, javaFixSince) || c.java() != 0 && c.java() < 17 {
		return ""
	}
	name, _, _ := strings.Cut(c.Image, "@")
	return strings.TrimSuffix(name, tag) + numbers.ReplaceAllString(tag, ImageRelease)
}

// java returns the Java version in the image's tag, or 0.
func (c Container) java() int {
	if match := javaTag.FindStringSubmatch(c.tag()); match != nil {
		// The pattern allows only digits.
		version, _ := strconv.Atoi(match[1])
		return version
	}
	return 0
}

// IsBefore compares two versions of Minecraft or of the image. It is false for a name without numbers, such as LATEST.
func IsBefore(version, other string) bool {
	parsed := parseVersion(version)
	return parsed != nil && slices.Compare(parsed, parseVersion(other)) < 0
}

func parseVersion(version string) []int {
	match := numbers.FindStringSubmatch(version)
	if match == nil {
		return nil
	}
	parsed := make([]int, 3)
	for i := range parsed {
		parsed[i], _ = strconv.Atoi(match[i+1])
	}
	return parsed
}
