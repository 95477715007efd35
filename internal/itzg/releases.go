// SPDX-License-Identifier: Apache-2.0

package itzg

// make upstream compares these with the lists of their publishers.
const (
	// ImageRelease is the release of the image that this package was compared with.
	ImageRelease = "2026.12.2"
	// NewestStablePaper is the newest Minecraft release that has a stable Paper build. The builds of 26.4.1 are
	// in the channel BETA (PaperMC/Paper 83ba4d0e86, gradle.properties).
	NewestStablePaper = "26.3"
)
