# SPDX-License-Identifier: Apache-2.0

##@ Tools

BIN ?= bin

TOOL_BINARIES = controller-gen crd-ref-docs gotestsum kustomize lint protoc-gen-go protoc-gen-go-grpc

.PHONY: tools
tools: ## Build the pinned tools. The first build takes about two CPU minutes.
	@BIN=$(BIN) hack/binaries.sh $(TOOL_BINARIES)

.PHONY: test-tools
test-tools:
	@BIN=$(BIN) hack/binaries.sh gotestsum controller-gen kustomize

.PHONY: protoc
protoc: ## Install Debian's protobuf compiler when it is missing.
	@hack/debian-packages.sh protobuf-compiler libprotobuf-dev
