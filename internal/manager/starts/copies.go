// SPDX-License-Identifier: Apache-2.0

package starts

import (
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// These are the limits of v1alpha1.WorldCopy.
const (
	maxFolderBytes = 128
	maxUnixSeconds = 1 << 37
)

var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// CopiesToAPI converts what a pod has reported. It drops an entry that no agent would send, because a message offers to remove each.
func CopiesToAPI(copies []preflight.KeptCopy) []v1alpha1.WorldCopy {
	var converted []v1alpha1.WorldCopy
	for _, kept := range copies[:min(len(copies), preflight.MaxCopies)] {
		name, found := strings.CutPrefix(kept.Folder, datadir.ReplacedDir+"/")
		isOdd := strings.ContainsFunc(name, func(r rune) bool { return r == '/' || !unicode.IsPrint(r) })
		if found && !isOdd && strings.Trim(name, ".") != "" && len(kept.Folder) <= maxFolderBytes {
			madeAt := time.Unix(min(max(kept.MadeAt, 1), maxUnixSeconds), 0)
			converted = append(converted, v1alpha1.WorldCopy{Folder: kept.Folder, Bytes: max(kept.Bytes, 0), MadeAt: model.ToAPITime(madeAt)})
		}
	}
	return converted
}

// CopyOf is the reverse of CopiesToAPI.
func CopyOf(copied v1alpha1.WorldCopy) preflight.KeptCopy {
	return preflight.KeptCopy{Folder: copied.Folder, Bytes: copied.Bytes, MadeAt: model.FromAPITime(copied.MadeAt).Unix()}
}

// DescribeCopies returns a sentence for each copy on a Server's claim, with the command that removes it. Each begins with ". ".
func DescribeCopies(server *v1alpha1.Server, copies []v1alpha1.WorldCopy, now time.Time) string {
	var sentences strings.Builder
	for _, copied := range copies {
		folder := copied.Folder
		if !plainWord.MatchString(folder) {
			folder = itzg.Quote(folder)
		}
		_, _ = fmt.Fprintf(&sentences, ". To remove the copy %s, run: kubectl spawnery files rm -r %s %s -n %s",
			CopyOf(copied).Describe(now), server.Name, folder, server.Namespace)
	}
	return sentences.String()
}
