# SPDX-License-Identifier: Apache-2.0

##@ Installation without a clone

DIST ?= dist
# The files for users name the release's image, unless IMG is set.
INSTALL_IMG = $(if $(filter file,$(origin IMG)),$(RELEASE_IMG),$(IMG))

.PHONY: installer
installer: tools ## Write dist/install.yaml, for the image IMG (default: the image of the release).
	@BIN=$(BIN) hack/installer.sh '$(INSTALL_IMG)' '$(DIST)'

.PHONY: helm
helm:
	@BIN=$(BIN) hack/programs.sh helm

.PHONY: chart
chart: tools helm ## Package the Helm chart into dist/, for the image IMG (default: the image of the release).
	@BIN=$(BIN) hack/chart.sh '$(INSTALL_IMG)' '$(DIST)'

.PHONY: test-install
test-install: tools helm kube-api-binaries ## Test install.yaml and the chart on an API server, and compare the roles of all installation methods.
	@hack/run-tests.sh install
