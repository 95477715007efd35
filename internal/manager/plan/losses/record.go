// SPDX-License-Identifier: Apache-2.0

package losses

import (
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Record is what is remembered about a world. During a loss, it describes the world that was lost. Claim is
// empty until the ordinal has had a world.
type Record struct {
	// Title, Place and Claim are those of World.
	Title, Place, Claim string
	// ID, Folder and Edit are those of the last measurement. Folder is empty before the first.
	ID, Folder, Edit string
	// Terrain is the largest size since the owner's last change.
	Terrain int64
	// MeasuredAt is zero while a Server reports. Only a later backup has newer information.
	MeasuredAt time.Time

	// Loss is a reason of the condition WorldsIntact, or empty.
	Loss   string
	LostAt time.Time
	// Regrown is true once a new world has half the size of the lost one, so that size proves nothing any more.
	Regrown bool

	// Unchecked is true from the group's first status until a backup has compared the world with the repository.
	Unchecked bool
	// Left is the Claim with an intact world that the ordinal has left for a chosen one, or empty.
	Left string

	// LastReady and WatchedSince are those of serverspec.Safeguard. Mods is the first World.Mods that was not empty.
	LastReady, WatchedSince int64
	Mods                    string

	// OffClaim is the World.Pod that has the only copy of the world, or empty.
	OffClaim string
	// Stored is true if the repository has the world of an ordinal without a claim. Afresh is true if that ordinal
	// may get an empty world, because the repository has none or the owner has said so.
	Stored, Afresh bool
}

// The fields of a packed record are in the order of Record. A later release may only append fields.
const (
	separator      = "."
	packedFields   = 9
	appendedFields = 5
	numberBase     = 36
	regrownFlag    = "r"
	uncheckedFlag  = "u"
	storedFlag     = "s"
	afreshFlag     = "a"
)

func (r *Record) pack() string {
	flags := r.flags()
	if r.Claim == "" && flags == "" && r.Loss == "" {
		return ""
	}
	var measuredAt string
	if !r.MeasuredAt.IsZero() {
		measuredAt = strconv.FormatInt(r.MeasuredAt.Unix(), numberBase)
	}
	fields := []string{r.Title, r.Place, r.Claim, r.ID, r.Folder, r.Edit, strconv.FormatInt(r.Terrain, numberBase), measuredAt, flags}
	fields = append(fields, r.Left, packTime(r.LastReady), packTime(r.WatchedSince), r.Mods, r.OffClaim)
	for len(fields) > packedFields && fields[len(fields)-1] == "" {
		fields = fields[:len(fields)-1]
	}
	return strings.Join(fields, separator)
}

func (r *Record) flags() string {
	flag := func(isSet bool, letter string) string {
		if isSet {
			return letter
		}
		return ""
	}
	return flag(r.Regrown, regrownFlag) + flag(r.Unchecked, uncheckedFlag) + flag(r.Stored, storedFlag) + flag(r.Afresh, afreshFlag)
}

func packTime(seconds int64) string {
	if seconds == 0 {
		return ""
	}
	return strconv.FormatInt(seconds, numberBase)
}

// unpack returns zero for a record that it cannot read.
func unpack(packed string) Record {
	f := strings.Split(packed, separator)
	if len(f) < packedFields {
		return Record{}
	}
	r := Record{Title: f[0], Place: f[1], Claim: f[2], ID: f[3], Folder: f[4], Edit: f[5]}
	r.Regrown, r.Unchecked = strings.Contains(f[8], regrownFlag), strings.Contains(f[8], uncheckedFlag)
	r.Stored, r.Afresh = strings.Contains(f[8], storedFlag), strings.Contains(f[8], afreshFlag)
	r.Terrain, _ = strconv.ParseInt(f[6], numberBase, 64)
	if seconds, err := strconv.ParseInt(f[7], numberBase, 64); err == nil {
		r.MeasuredAt = time.Unix(seconds, 0)
	}
	appended := append(f[packedFields:], make([]string, appendedFields)...)
	r.Left, r.Mods, r.OffClaim = appended[0], appended[3], appended[4]
	r.LastReady, _ = strconv.ParseInt(appended[1], numberBase, 64)
	r.WatchedSince, _ = strconv.ParseInt(appended[2], numberBase, 64)
	return r
}

// RecordOf returns the record of one ordinal from a group's status, without its loss.
func RecordOf(group *v1alpha1.ServerGroup, ordinal int32) Record {
	switch status := &group.Status.Integrity; {
	case status.GroupUID != string(group.UID):
		return Record{Unchecked: true}
	case int(ordinal) < len(status.Records):
		return unpack(status.Records[ordinal])
	}
	return Record{}
}

// Load returns a record for each of a number of ordinals. Of the higher ordinals, only lost worlds keep
// theirs. It discards the status of another group.
func Load(status v1alpha1.WorldIntegrity, groupUID string, ordinals int) []Record {
	if status.GroupUID != groupUID {
		return slices.Repeat([]Record{{Unchecked: true}}, ordinals)
	}
	records := make([]Record, ordinals)
	for i := range min(ordinals, len(status.Records)) {
		records[i] = unpack(status.Records[i])
	}
	for _, loss := range status.Losses {
		if loss.Ordinal == nil || int(*loss.Ordinal) >= len(status.Records) {
			continue
		}
		i := int(*loss.Ordinal)
		records = append(records, make([]Record, max(0, i+1-len(records)))...)
		records[i] = unpack(status.Records[i])
		records[i].Loss, records[i].LostAt = loss.Reason, loss.Time.Time
	}
	return records
}

// Status is the reverse of Load.
func Status(records []Record, groupUID string) v1alpha1.WorldIntegrity {
	status := v1alpha1.WorldIntegrity{GroupUID: groupUID}
	for i := range records {
		if packed := records[i].pack(); packed != "" {
			status.Records = append(append(status.Records, make([]string, i-len(status.Records))...), packed)
		}
		if records[i].Loss != "" {
			status.Losses = append(status.Losses, records[i].loss(i))
		}
	}
	return status
}

func (r *Record) loss(ordinal int) v1alpha1.WorldLoss {
	return v1alpha1.WorldLoss{Ordinal: new(int32(ordinal)), Reason: r.Loss, Time: metav1.NewTime(r.LostAt)}
}

// IsAcknowledged reports whether a group's annotations accept a loss.
func IsAcknowledged(annotations map[string]string, loss v1alpha1.WorldLoss) bool {
	return slices.Contains(strings.Split(annotations[v1alpha1.AnnotationAcknowledgeLoss], ","), loss.ID())
}

// Open returns the losses of a group that its owner has not acknowledged.
func Open(group *v1alpha1.ServerGroup) []v1alpha1.WorldLoss {
	return slices.DeleteFunc(slices.Clone(group.Status.Integrity.Losses), func(loss v1alpha1.WorldLoss) bool {
		return loss.Ordinal == nil || IsAcknowledged(group.Annotations, loss)
	})
}

// Reported returns the losses that are an Error. The others wait until replicas includes their ordinal again.
func Reported(group *v1alpha1.ServerGroup, all []v1alpha1.WorldLoss) []v1alpha1.WorldLoss {
	return slices.DeleteFunc(slices.Clone(all), func(loss v1alpha1.WorldLoss) bool {
		return loss.Ordinal == nil || group.Spec.Replicas == nil || *loss.Ordinal >= *group.Spec.Replicas
	})
}
