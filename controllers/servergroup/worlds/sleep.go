// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
)

// observeSleep reads what wants the group's worlds, and how long the proxies hold their players.
func (r Observer) observeSleep(ctx context.Context, s *State) error {
	group := s.Group
	sleep := &s.sleep
	for _, pod := range s.Pods {
		sleep.Pods = append(sleep.Pods, pod.Name)
	}
	if !group.Sleeps() {
		return nil
	}
	sleep.Awaited = r.Sessions.AwaitedWorlds(client.ObjectKeyFromObject(group))
	for i := range s.Objects {
		s.Servers[i].AwakeUntil = r.Sessions.Server(types.UID(s.Objects[i].Status.PodUID)).AwakeUntil
	}
	var err error
	s.proxyGroups, err = kube.ListProxyGroups(ctx, r.Client, group.Namespace, group.Spec.NetworkRef.Name)
	return err
}
