// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// noticeTime is the time within which all servers notice an edit of a ConfigMap. By default, the
// kubelet updates the volumes of each pod every 60 to 90 seconds (kubernetes/kubernetes v1.37.2,
// pkg/kubelet/pod_workers.go and pkg/kubelet/apis/config/v1beta1/defaults.go).
const noticeTime = 2 * time.Minute

// noticeDeadline returns until when the rollout waits for more servers to notice an edit of a
// ConfigMap, or the zero time. A server that has not noticed it yet would pass for one that has started
// with the new content, and a broken edit could then retire working servers.
func (g *group) noticeDeadline() time.Time {
	var first time.Time
	for i := range g.Servers {
		first = model.Earliest(first, g.Servers[i].ConfigChange.NoticedAt)
	}
	deadline := first.Add(noticeTime)
	if !g.Now.Before(deadline) || !slices.ContainsFunc(g.current, func(s *model.Server) bool { return s.CreatedAt.Before(first) }) {
		return time.Time{}
	}
	return deadline
}
