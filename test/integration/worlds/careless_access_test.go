// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const friend, stranger = "Ada", "Stranger"

// closeNetwork turns on the allowlist, and bans a player.
func (c *carelessOwner) closeNetwork() {
	c.withProxy(func(*corev1.Pod) {
		c.mustRun("allowlist", "add", friend)
		c.mustRun("allowlist", "on")
	})
	c.banAnother()
}

// banAnother bans a player who is on the allowlist, and lifts the last ban.
func (c *carelessOwner) banAnother() {
	c.withProxy(func(*corev1.Pod) {
		c.pardoned, c.banned = c.banned, c.newName("Mallory")
		c.mustRun("allowlist", "add", c.banned)
		c.mustRun("ban", c.banned)
		if c.pardoned != "" {
			c.mustRun("unban", c.pardoned)
		}
	})
}

func (c *carelessOwner) mustRun(args ...string) {
	_, err := c.plugin(args...)
	c.Expect(err).NotTo(HaveOccurred())
}

// withProxy gives the network a proxy's pod for a while. The other steps need none.
func (c *carelessOwner) withProxy(do func(*corev1.Pod)) {
	var pods corev1.PodList
	awaitPods := func(want int) {
		c.eventually(func() error {
			err := c.userClient.List(c.ctx, &pods, client.InNamespace(c.namespace), client.MatchingLabels{naming.LabelRole: string(naming.RoleProxy)})
			if len(pods.Items) != want {
				return errors.Join(err, fmt.Errorf("there are %d proxies, want %d", len(pods.Items), want))
			}
			return err
		}).Should(Succeed())
	}
	createProxies(c.trial)
	awaitPods(1)
	do(&pods.Items[0])
	group := &v1alpha1.ProxyGroup{ObjectMeta: c.user.objectMeta(proxyGroupName)}
	c.user.delete("ProxyGroup", group, metav1.DeletePropagationBackground)
	c.awaitDeletion(group)
	awaitPods(0)
}

// checkAccess applies the rules that a new proxy has at the moment at which it begins to admit players.
func (c *carelessOwner) checkAccess() {
	c.withProxy(func(pod *corev1.Pod) {
		rules := joinrules.New(c.firstRules(pod))
		for name, admitted := range map[string]bool{friend: true, stranger: false, c.banned: false, c.pardoned: c.pardoned != ""} {
			refusal := rules.Decide(joinrules.Client{Player: permissions.Player{Name: name}}, nil, c.clock.Now()).Refusal
			if (refusal == nil) != admitted {
				c.fail("wrong access", "player %q is admitted: %t", name, !admitted)
			}
		}
	})
}

// firstRules connects as a proxy, and returns the rules that come before the first directory.
func (c *carelessOwner) firstRules(pod *corev1.Pod) *agentv1alpha1.JoinRules {
	directory, err := os.MkdirTemp(c.dir, "proxy-")
	c.Expect(err).NotTo(HaveOccurred())
	c.eventually(func() error { return kubelet.MountChannel(c.ctx, c.userClient, pod, c.operatorNamespace, directory) }).Should(Succeed())
	opened := errors.New("the proxy has a directory")
	ctx, cancel := context.WithTimeout(c.ctx, *patience)
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var rules *agentv1alpha1.JoinRules
	_ = channel.RunProxy(ctx, channel.Config{
		Directory: directory, TokenFile: filepath.Join(directory, "token"), Version: "test", Clock: c.clock,
		Capabilities: agentv1alpha1.RequiredProxyCapabilities(),
	}, channel.ProxyPeer{
		Report: func() *agentv1alpha1.ProxyMessage { return nil },
		OnOrder: func(_ context.Context, order *agentv1alpha1.ProxyOrder, _ func(*agentv1alpha1.ProxyMessage)) {
			if order.GetJoinRules() != nil && ctx.Err() == nil {
				rules = order.GetJoinRules()
			} else if order.GetDirectory() != nil {
				stop(opened)
			}
		},
	})
	c.Expect(context.Cause(ctx)).To(MatchError(opened))
	return rules
}
