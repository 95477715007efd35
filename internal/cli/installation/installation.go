// SPDX-License-Identifier: Apache-2.0

// Package installation finds the managers of a cluster, however they were installed.
package installation

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// DefaultNamespace is where the manifests install the manager.
	DefaultNamespace = "spawnery-system"
	// ChannelService is the Service through which agents and proxies reach the manager.
	ChannelService = "spawnery-agent"

	// connectTimeout limits the first request, which shows whether the cluster can be reached.
	connectTimeout = 30 * time.Second
)

// ManagerLabels selects the Deployments and the pods of managers.
func ManagerLabels() client.MatchingLabels {
	return client.MatchingLabels{"app.kubernetes.io/name": "spawnery-operator", "app.kubernetes.io/component": "manager"}
}

// Installation is what the caller can see of the operator.
type Installation struct {
	// Kubernetes is the version of the API server.
	Kubernetes string
	// Now is the API server's time. The clock of the caller's computer may be wrong.
	Now      time.Time
	Managers []*Manager
	// Gap is set if only some namespaces could be searched for managers.
	Gap Gap
}

// Find reads the installation. It fails only if the cluster cannot be reached.
func Find(ctx context.Context, c *cluster.Client) (*Installation, error) {
	found := &Installation{}
	if err := found.askServer(ctx, c); err != nil {
		return nil, fmt.Errorf("reaching the cluster: %w", err)
	}
	list := func(namespace string) Many[appsv1.Deployment] {
		return List[appsv1.Deployment, appsv1.DeploymentList](ctx, c, "deployments", namespace, ManagerLabels())
	}
	deployments := list("")
	if deployments.Gap != "" {
		found.Gap = deployments.Gap + " in all namespaces"
		for _, namespace := range likelyNamespaces(ctx, c) {
			deployments.Items = append(deployments.Items, list(namespace).Items...)
		}
	}
	for i := range deployments.Items {
		manager := NewManager(&deployments.Items[i])
		manager.Lease = Get[coordinationv1.Lease](ctx, c, "leases", client.ObjectKey{Namespace: manager.Namespace, Name: leaderversion.LeaseName})
		found.Managers = append(found.Managers, manager)
	}
	return found, ctx.Err()
}

// askServer reads the version and the time with one request, which is not retried.
func (i *Installation) askServer(ctx context.Context, c *cluster.Client) error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	httpClient, err := rest.HTTPClientFor(c.Config)
	if err != nil {
		return err
	}
	url := c.Kube.Discovery().RESTClient().Get().AbsPath("/version").URL()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url.String(), nil)
	if err != nil {
		return err
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the API server answered %s; check your credentials and --context", response.Status)
	}
	var info version.Info
	if err := json.NewDecoder(response.Body).Decode(&info); err != nil {
		return fmt.Errorf("decoding the API server's version: %w", err)
	}
	i.Kubernetes, i.Now = info.GitVersion, c.Clock.Now()
	return nil
}

// likelyNamespaces returns where to look for the manager of the selected namespace.
func likelyNamespaces(ctx context.Context, c *cluster.Client) []string {
	namespaces := []string{c.Namespace, DefaultNamespace}
	channel := Get[corev1.ConfigMap](ctx, c, "configmaps", client.ObjectKey{Namespace: c.Namespace, Name: naming.ChannelConfigMap})
	if channel.Object != nil {
		if host := strings.Split(channel.Object.Data[naming.ChannelEndpointKey], "."); len(host) > 2 && host[0] == ChannelService {
			namespaces = append(namespaces, host[1])
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// Watching returns the managers that watch a namespace, or may watch it.
func (i *Installation) Watching(namespace string) []*Manager {
	return slices.DeleteFunc(slices.Clone(i.Managers), func(manager *Manager) bool { return !manager.Watches(namespace) })
}
