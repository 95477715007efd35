// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// trial reports whether the new servers have yet to show that they stay up, because of MinReady or a
// crash. It also returns the end of that trial, which is zero while none of them is Ready.
func (g *group) trial() (bool, time.Time) {
	if len(g.old) == 0 || (g.Update.MinReady == 0 && g.Crashes == 0) {
		return false, time.Time{}
	}
	if end := g.TrustedAt; end.IsZero() || g.Now.Before(end) {
		return true, end
	}
	return false, time.Time{}
}

func (g *group) trialNote() string {
	until := model.FormatTime(g.trialEnd)
	switch {
	case g.Crashes > 1:
		return fmt.Sprintf("servers with the new spec have crashed %d times, so no old server is retired before %s; "+
			"undo the change, or change the %s annotation to continue", g.Crashes, until, v1alpha1.AnnotationRetry)
	case g.Crashes > 0:
		return "a server with the new spec has crashed; waiting for another new server to stay Ready until " + until
	}
	return "waiting for a server with the new spec to stay Ready until " + until + " (minReadySeconds)"
}

// preferred returns the servers that new players get first. It does not depend on player counts, so that
// a new leader routes like the previous one.
func (g *group) preferred() v1alpha1.ServerPreference {
	switch {
	case g.Update.Strategy == v1alpha1.UpdateWhenEmpty:
	case g.onTrial && g.Crashes > 0:
		return v1alpha1.PreferOutdated
	case !g.onTrial && slices.ContainsFunc(g.current, func(s *model.Server) bool { return s.Phase == v1alpha1.ServerReady }):
		return v1alpha1.PreferCurrent
	}
	return ""
}
