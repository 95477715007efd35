// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

func backUpAndBan(ctx context.Context, u *upgrade) {
	GinkgoHelper()
	addRepository(ctx)
	u.snapshot = u.network.backUp(ctx, "before-upgrade")
	u.network.ban(ctx)
}

func itKeepsBansAndBackups(u *upgrade) {
	It("keeps the ban in the old proxy", func(ctx SpecContext) {
		Consistently(ctx, u.network.joinAsBanned).WithTimeout(threeResyncs / 3).WithPolling(time.Second).Should(beRefusedByBan())
	})

	It("backs up through the old agent into the old repository", func(ctx SpecContext) {
		u.network.expectUnchanged(ctx)
		Expect(u.network.backUp(ctx, "after-upgrade").id).NotTo(Equal(u.snapshot.id))
		u.network.remember(ctx)
	})
}

func itRestoresAndBans(u *upgrade) {
	It("restores the old snapshot", func(ctx SpecContext) {
		u.network.restore(ctx, u.snapshot)
	})

	It("keeps the ban in a new proxy", func(ctx SpecContext) {
		u.network.replaceProxy(ctx)
		Expect(u.network.joinAsBanned(ctx)).To(beRefusedByBan())
	})
}
