# SPDX-License-Identifier: Apache-2.0

##@ Installation without a clone

DIST ?= dist
# The files for users name the release's image, unless IMG is set.
INSTALL_IMG = $(if $(filter file,$(origin IMG)),$(RELEASE_IMG),$(IMG))

.PHONY: installer
installer: ## Write dist/install.yaml, for the image IMG (default: the image of the release).
	@KUBECTL='$(KUBECTL)' hack/installer.sh '$(INSTALL_IMG)' '$(DIST)'

.PHONY: helm
helm:
	@BIN=$(BIN) hack/programs.sh helm

.PHONY: chart
chart: ## Package the Helm chart into dist/, for the image IMG (default: the image of the release).
	@command -v helm >/dev/null || { echo 'helm is not in PATH. Installing it needs Go and micromamba.'; $(MAKE) --no-print-directory helm; }
	@KUBECTL='$(KUBECTL)' hack/chart.sh '$(INSTALL_IMG)' '$(DIST)'
