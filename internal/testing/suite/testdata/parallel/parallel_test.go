// SPDX-License-Identifier: Apache-2.0

// Package parallel is a suite with two containers that pass only if they run at the same time.
package parallel

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/suite"
)

func TestParallel(t *testing.T) { suite.RunInParallel(t, "Parallel", 3) }

func meet(own, other string) {
	folder := os.Getenv("MEETING_FOLDER")
	Expect(os.Mkdir(filepath.Join(folder, own), 0o700)).To(Succeed())
	Eventually(filepath.Join(folder, other), time.Minute).Should(BeADirectory())
}

var _ = Describe("first", Ordered, func() {
	BeforeAll(func() { meet("first", "second") })
	It("passes", func() {})
	It("skips", func() { Skip("on purpose") })
	It("fails", func() { Fail("on purpose") })
})

var _ = It("second passes", func() { meet("second", "first") })
