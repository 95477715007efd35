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
	if match := javaTag.FindStringSubmatch(c.tag()); match != nil {
		return match[1] == "8" || match[1] == "11"
	}
	return (!IsImage(c.Image) || c.tag() == "") && IsBefore(c.Env.Version(), "1.17")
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
