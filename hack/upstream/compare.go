// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

type state string

const (
	upToDate state = "up to date"
	behind   state = "behind"
	// ahead: the tree names a version that the publisher has not released, or has withdrawn.
	ahead state = "ahead"
	// unreachable: no response arrived.
	unreachable state = "not checked"
	// unreadable: the response is an HTTP error, or has an unknown format.
	unreadable state = "error"
)

// A comparison relates the tree to one publisher's list.
type comparison struct {
	state  state
	detail string
	// ours and theirs fill the placeholders of the steps.
	ours, theirs string
}

// compareReleases requires each release from our oldest on by its exact name, because a patch can
// have a protocol of its own. A name that cannot be ordered counts as new.
func compareReleases(ours, released []string) comparison {
	missing := slices.DeleteFunc(slices.Clone(released), func(name string) bool {
		return slices.Contains(ours, name) || itzg.IsBefore(name, ours[0])
	})
	if len(missing) > 0 {
		names := strings.Join(missing, ", ")
		return comparison{state: behind, detail: "No row lists " + names + ".", theirs: names}
	}
	unreleased := slices.DeleteFunc(slices.Clone(ours), func(name string) bool { return slices.Contains(released, name) })
	if len(unreleased) > 0 {
		return comparison{state: ahead, detail: "Mojang has not released " + strings.Join(unreleased, ", ") + "."}
	}
	return comparison{state: upToDate, detail: fmt.Sprintf("The rows list all releases from %s to %s.", ours[0], ours[len(ours)-1])}
}

func compareNewest(ours, newest string) comparison {
	if ours == newest {
		return comparison{state: upToDate, detail: ours + " is the newest stable release."}
	}
	found := comparison{state: ahead, detail: fmt.Sprintf("We use %s, and the newest stable release is %s.", ours, newest), ours: ours, theirs: newest}
	if itzg.IsBefore(ours, newest) {
		found.state = behind
	}
	return found
}

// A result is one entry of the report.
type result struct {
	name   string
	state  state
	detail string
	steps  []string
}

// result adds the steps to a comparison. It discards the comparison if the publisher's list could not be read.
func (s subject) result(found comparison, err error) result {
	switch {
	case errors.Is(err, errUnreachable):
		return result{s.name, unreachable, err.Error(), nil}
	case err != nil:
		return result{s.name, unreadable, err.Error(), []string{"Try again later. If the publisher has changed its API, update hack/upstream/publishers.go."}}
	case found.state == ahead:
		return result{s.name, ahead, found.detail, []string{"Correct the version in " + s.file + "."}}
	case found.state == behind:
		fill := strings.NewReplacer("{file}", s.file, "{ours}", found.ours, "{theirs}", found.theirs)
		var steps []string
		for _, step := range s.steps {
			steps = append(steps, fill.Replace(step))
		}
		return result{s.name, behind, found.detail, steps}
	}
	return result{s.name, found.state, found.detail, nil}
}
