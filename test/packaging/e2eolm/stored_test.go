// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// storedData is what an old version has stored before an upgrade.
type storedData struct {
	old, current version
	network      runningNetwork
	snapshot     worldSnapshot
}

// This commit is the oldest supported version that stores backups and bans.
var _ = Describe("A Subscription to commit 12d35fd, with players, a backup and a ban", Ordered, Label("stored"), func() {
	var stored storedData

	BeforeAll(func(ctx SpecContext) {
		startCluster(ctx)
		stored.create(ctx, publishCommit12d35fd(ctx))
	})

	itUpgrades(&stored)
	itRestoresAndBans(&stored)
})

// create installs a version, and lets it store a network, a backup and a ban.
func (s *storedData) create(ctx context.Context, old version) {
	GinkgoHelper()
	s.subscribe(ctx, old)
	s.network.start(ctx)
	s.backUpAndBan(ctx)
}

// subscribe installs a version with OLM v0.
func (s *storedData) subscribe(ctx context.Context, old version) {
	GinkgoHelper()
	s.old, s.current = old, publishWorkingTree(ctx)
	install(ctx, olmtest.Catalog{Stable: entries(old)})
	waitUntilInstalled(ctx, old)
}

func (s *storedData) backUpAndBan(ctx context.Context) {
	GinkgoHelper()
	addRepository(ctx)
	s.snapshot = s.network.backUp(ctx, "before-upgrade")
	s.network.ban(ctx)
}

// itUpgrades adds the upgrade, and the specs that need the old pods.
func itUpgrades(s *storedData) {
	itReplacesTheManager(s, upgradeSubscription)
	itKeepsTheNetwork(&s.network, &s.current)
}

// upgradeFunc upgrades the operator, and waits until the new manager is the leader.
type upgradeFunc func(ctx context.Context, old, current version)

// itReplacesTheManager adds the upgrade. All old servers and proxies still run after these specs.
func itReplacesTheManager(s *storedData, upgrade upgradeFunc) {
	It("upgrades, and keeps the ban in the old proxy", func(ctx SpecContext) {
		s.network.remember(ctx)
		upgrade(ctx, s.old, s.current)
		Consistently(ctx, s.network.joinAsBanned).WithTimeout(threeResyncs / 3).WithPolling(time.Second).Should(beRefusedByBan())
	})

	It("backs up through the old agent into the old repository", func(ctx SpecContext) {
		s.network.expectUnchanged(ctx)
		Expect(s.network.backUp(ctx, "after-upgrade").id).NotTo(Equal(s.snapshot.id))
		s.network.remember(ctx)
	})
}

// itRestoresAndBans adds the specs after which the first players are gone.
func itRestoresAndBans(s *storedData) {
	It("restores the old snapshot", func(ctx SpecContext) {
		s.network.restore(ctx, s.snapshot)
	})

	It("keeps the ban in a new proxy", func(ctx SpecContext) {
		s.network.replaceProxy(ctx)
		Expect(s.network.joinAsBanned(ctx)).To(beRefusedByBan())
	})
}

// itAddsBackupsAndBans adds the specs that follow an upgrade from a version without these features.
// The world must have the new agent.
func itAddsBackupsAndBans(network *runningNetwork) {
	It("backs up the old world, and restores it", func(ctx SpecContext) {
		addRepository(ctx)
		network.restore(ctx, network.backUp(ctx, "after-upgrade"))
	})

	It("enforces a ban in a new proxy", func(ctx SpecContext) {
		network.replaceProxy(ctx)
		network.ban(ctx)
	})
}
