// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// Whether a copy is good is known only after restic has written its snapshot. Tagging it then would
// need an exclusive lock, which any other backup and any killed pod would block. So a good copy gets
// a receipt: a second, tiny snapshot with the same value of the tag copy.
const (
	ownTag        = "spawnery"
	receiptTag    = "spawnery-receipt"
	receiptPrefix = "receipt:"
	receiptFile   = "receipt"
	copyKey       = "copy"
	claimUIDKey   = "claim-uid"
	titleKey      = "title"
	// memberKey names a player of a private world. It may repeat. Its value is escaped as in a URL,
	// because restic splits tags at commas.
	memberKey = "member"
	// imageChangeTag marks a copy that was made before another image started on the world.
	imageChangeTag = "before-image-change"
	// keptAsKey holds the name under which the owner keeps a copy.
	keptAsKey = "kept-as"
	// keepsKey on a copy or a receipt names a copy that stays until the owner removes it. It may repeat.
	keepsKey = "keeps"
	// rewriteTag marks a snapshot that restic rewrite has added beside the original. Both have the same
	// time and our tags (restic/restic v0.18.1, cmd/restic/cmd_rewrite.go).
	rewriteTag = "rewrite"
)

// snapshot is an entry of restic's list.
type snapshot struct {
	ID       string    `json:"id"`
	Time     time.Time `json:"time"`
	Hostname string    `json:"hostname"`
	Paths    []string  `json:"paths"`
	Tags     []string  `json:"tags"`

	// receipt is set if the snapshot is a good copy.
	receipt *snapshot
	// incomplete is true if the repository records that the snapshot is no good copy.
	incomplete bool
}

// tag returns the value of a tag of the form key=value.
func (s snapshot) tag(key string) string {
	for _, tag := range s.Tags {
		if value, ok := strings.CutPrefix(tag, key+"="); ok {
			return value
		}
	}
	return ""
}

// tagValues returns the values of a tag that may repeat, from all snapshots.
func (c catalog) tagValues(key string) map[string]bool {
	values := map[string]bool{}
	for _, s := range c {
		for _, tag := range s.Tags {
			if value, ok := strings.CutPrefix(tag, key+"="); ok && value != "" {
				values[value] = true
			}
		}
	}
	return values
}

// repeatedTag returns a tag for each distinct value.
func repeatedTag(key string, values []string) []string {
	var tags []string
	for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
		tags = append(tags, key+"="+value)
	}
	return tags
}

// copyIDs returns the value of the tag copy of each snapshot. Unlike the ID of a snapshot, it outlasts
// restic's copy, tag, rewrite and repair.
func (c catalog) copyIDs() []string {
	ids := make([]string, len(c))
	for i, s := range c {
		ids[i] = s.tag(copyKey)
	}
	return ids
}

func (s snapshot) isOwn() bool     { return slices.Contains(s.Tags, ownTag) }
func (s snapshot) isReceipt() bool { return slices.Contains(s.Tags, receiptTag) }

func (s snapshot) String() string {
	return fmt.Sprintf("%.8s of %s", s.ID, s.Time.UTC().Format(time.RFC3339))
}

// catalog lists snapshots, the newest first.
type catalog []snapshot

// linked sorts the snapshots, links each good copy to its receipt, and marks the incomplete ones. An
// original comes before its rewritten form, so that a restore prefers it.
func (c catalog) linked() catalog {
	slices.SortStableFunc(c, func(a, b snapshot) int {
		return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(slices.Index(a.Tags, rewriteTag), slices.Index(b.Tags, rewriteTag)))
	})
	receipts, incomplete := map[string]*snapshot{}, c.tagValues(incompleteKey)
	for i, s := range c {
		if s.isReceipt() && s.tag(copyKey) != "" {
			receipts[s.tag(copyKey)] = &c[i]
		}
	}
	for i, s := range c {
		if s.isOwn() {
			c[i].receipt = receipts[s.tag(copyKey)]
			c[i].incomplete = c[i].receipt == nil && incomplete[s.tag(copyKey)]
		}
	}
	return c
}

func (c catalog) filter(keep func(snapshot) bool) catalog {
	return slices.DeleteFunc(slices.Clone(c), func(s snapshot) bool { return !keep(s) })
}

// until leaves out the snapshots after a time, unless that is zero. Kubernetes stores times in whole
// seconds, and the time may be one that a Backup shows.
func (c catalog) until(last time.Time) catalog {
	return c.filter(func(s snapshot) bool { return last.IsZero() || !s.Time.Truncate(time.Second).After(last) })
}

// good returns the good copies of a world.
func (c catalog) good(host string) catalog {
	return c.filter(func(s snapshot) bool { return s.receipt != nil && s.Hostname == host })
}

// distinct leaves one snapshot of each copy. restic's copy, rewrite and repair can add more.
func (c catalog) distinct() catalog {
	seen := map[string]bool{}
	var first catalog
	for _, s := range c {
		if id := s.tag(copyKey); !seen[id] {
			seen[id], first = true, append(first, s)
		}
	}
	return first
}

// hostOf returns the host name of a world's snapshots. restic finds a snapshot's parent by it.
func hostOf(world job.World) string {
	if world.Ordinal != nil {
		return fmt.Sprintf("%s/%s/%d", world.Namespace, world.Group, *world.Ordinal)
	}
	return fmt.Sprintf("%s/%s/claim/%s", world.Namespace, world.Group, world.Claim)
}

// tagsOf returns the tags of a copy, as restic's flag takes them.
func tagsOf(spec job.Spec, copyID string) string {
	tags := []string{ownTag, copyKey + "=" + copyID}
	add := func(key, value string) {
		if value != "" {
			tags = append(tags, key+"="+value)
		}
	}
	add("namespace", spec.World.Namespace)
	add("group", spec.World.Group)
	if spec.World.Ordinal != nil {
		add("ordinal", strconv.Itoa(int(*spec.World.Ordinal)))
	}
	add(titleKey, spec.World.Title)
	for _, member := range spec.Members {
		add(memberKey, url.QueryEscape(member))
	}
	add("claim", spec.World.Claim)
	add(claimUIDKey, spec.ClaimUID)
	add("backup", spec.Name)
	add(backupUIDKey, spec.UID)
	add(keptAsKey, spec.KeepAs)
	add(softwareKey, softwareTag(spec.Software))
	if spec.BeforeImageChange {
		tags = append(tags, imageChangeTag)
	}
	return strings.Join(tags, ",")
}
