# SPDX-License-Identifier: Apache-2.0

##@ GitHub workflows

.PHONY: lint-workflows
lint-workflows: ## Check the GitHub workflows with actionlint and ShellCheck.
	@hack/debian-packages.sh shellcheck
	@go build -C tools/workflows -o $(abspath $(BIN))/ github.com/rhysd/actionlint/cmd/actionlint
	@$(BIN)/actionlint .github/workflows/*.yaml

.PHONY: vulncheck
vulncheck: ## Look for known vulnerabilities in the shipped programs. It reads Go's online database, or VULNDB.
	@go build -C tools/workflows -o $(abspath $(BIN))/ golang.org/x/vuln/cmd/govulncheck
	@$(BIN)/govulncheck $(if $(VULNDB),-db '$(VULNDB)') . ./cmd/...

PLUGIN_PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
# The GitHub repository that gets the release. The krew manifest points to its files.
REPOSITORY_URL ?= https://$(shell go list -m)

.PHONY: upstream
upstream: ## Compare our versions of Minecraft, Paper, itzg's image and restic with their publishers' (STRICT=1: also fail without a network).
	@go run ./hack/upstream -contact '$(REPOSITORY_URL)' $(if $(filter 1,$(STRICT)),-strict)

.PHONY: plugin-platforms
plugin-platforms: ## Build the kubectl plugin for each platform of a release, in bin/plugin.
	@rm -rf $(BIN)/plugin
	@for platform in $(PLUGIN_PLATFORMS); do \
		hack/plugin-build.sh $(CURDIR) $$platform $(abspath $(BIN))/plugin/$$platform; echo "built the plugin for $$platform"; \
	done

.PHONY: release-files
release-files: kubectl ## Build what is published for the last stored version, or RELEASED=x.y.z, in bin/release-files.
	@BIN=$(BIN) KUBECTL=$(abspath $(KUBE))/kubectl IMAGE_TAG_BASE='$(IMAGE_TAG_BASE)' PLUGIN_PLATFORMS='$(PLUGIN_PLATFORMS)' REPOSITORY_URL='$(REPOSITORY_URL)' hack/release-files.sh $(RELEASED)
