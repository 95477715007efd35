# SPDX-License-Identifier: Apache-2.0

##@ Bundle and catalog for the Operator Lifecycle Manager

# The file VERSION holds the version of all programs and of the bundle.
VERSION ?= $(shell cat VERSION)
IMAGE_TAG_BASE ?= ghcr.io/spawnery/spawnery-operator
RELEASE_IMG ?= $(IMAGE_TAG_BASE):v$(VERSION)
BUNDLE_IMG ?= $(IMAGE_TAG_BASE)-bundle:v$(VERSION)
CATALOG_IMG ?= $(IMAGE_TAG_BASE)-catalog:v$(VERSION)
SCORECARD_IMG ?= $(IMAGE_TAG_BASE)-scorecard:v$(VERSION)
# opm's semver template gives its channels these names.
CHANNELS ?= stable-v0,candidate-v0
DEFAULT_CHANNEL ?= stable-v0

OLM_BINARIES = operator-sdk scorecard-test opm render-catalog validate-bundle
OLM_OPERATORS = olm-operator catalog-operator
export BUNDLE_SETTINGS = BIN=$(BIN) VERSION=$(VERSION) IMAGE_TAG_BASE=$(IMAGE_TAG_BASE) RELEASE_IMG=$(RELEASE_IMG) \
	BUNDLE_IMG=$(BUNDLE_IMG) SCORECARD_IMG=$(SCORECARD_IMG) CHANNELS=$(CHANNELS) DEFAULT_CHANNEL=$(DEFAULT_CHANNEL)

.PHONY: olm-tools
olm-tools: ## Build operator-sdk, its scorecard and opm. The first build takes about two CPU minutes.
	@BIN=$(BIN) hack/binaries.sh $(OLM_BINARIES)

.PHONY: bundle
bundle: tools olm-tools ## Generate the bundle and bundle.Dockerfile.
	@hack/generate.sh manifests bundle

.PHONY: bundle-validate
bundle-validate: olm-tools ## Validate the bundle with every suite. A warning is a failure.
	@BIN=$(BIN) hack/bundle-validate.sh bundle

.PHONY: scorecard-image
scorecard-image: mkimage catalog ## Build the image of the custom scorecard tests, as bin/scorecard/image.tar.
	@BIN=$(BIN) hack/scorecard-image.sh $(SCORECARD_IMG) $(BIN)/catalog

.PHONY: scorecard-local
scorecard-local: tools olm-tools scorecard-image ## Run the scorecard's tests that need no cluster.
	@hack/run-tests.sh scorecard

.PHONY: catalog
catalog: olm-tools ## Render the catalog of the stored bundles. bin/catalog also gets the current bundle.
	@hack/generate.sh catalog
	@env $(BUNDLE_SETTINGS) hack/catalog.sh $(BIN)/catalog $(VERSION)

.PHONY: operatorhub
operatorhub: tools mkimage catalog ## Prepare a test copy of a pull request to OperatorHub, and check its rules.
	@hack/debian-packages.sh yamllint
	@env $(BUNDLE_SETTINGS) hack/operatorhub.sh
	@BIN=$(BIN) hack/bundle-validate.sh $(BIN)/operatorhub/operators/spawnery-operator/$(VERSION)
	@hack/run-tests.sh operatorhub

.PHONY: test-olm
test-olm: tools olm-tools kube-api-programs ## Test installation and upgrade with OLM, on an API server without nodes. It needs root.
	@hack/debian-packages.sh iproute2
	@BIN=$(BIN) hack/binaries.sh $(OLM_OPERATORS)
	@hack/run-tests.sh olm

.PHONY: e2e-olm
e2e-olm: test-tools olm-tools cluster-programs newest-containerd scorecard-image restic-image ## Test upgrades under players and the scorecard, with OLM on a real node (RUN=subscription or sdk; RUN=record records a new release's data). It needs root.
	@BIN=$(BIN) hack/binaries.sh $(OLM_OPERATORS) cpb grpc-health-probe
	@BIN=$(BIN) RUN='v0$(if $(RUN), && ($(RUN)))' hack/e2e-olm.sh

.PHONY: e2e-olm-v1
e2e-olm-v1: test-tools olm-tools cluster-programs newest-containerd mkimage restic-image ## Test installation and upgrades under players with OLM v1, on a real node. It needs root.
	@BIN=$(BIN) hack/binaries.sh catalogd operator-controller grpc-health-probe
	@BIN=$(BIN) RUN='v1' hack/e2e-olm.sh

.PHONY: e2e-dockerfiles
e2e-dockerfiles: tools olm-tools cluster-programs newest-containerd mkimage ## Build every Dockerfile of HEAD with buildah, and install as the README says. It needs root.
	@hack/debian-packages.sh buildah
	@BIN=$(BIN) hack/binaries.sh grpc-health-probe
	@BIN=$(BIN) RUN='dockerfiles' hack/e2e-olm.sh

.PHONY: bundle-build
bundle-build: ## Build the bundle's image with Docker, as BUNDLE_IMG.
	@$(CONTAINER_BUILD) -f bundle.Dockerfile -t $(BUNDLE_IMG) .

.PHONY: bundle-push
bundle-push: ## Push BUNDLE_IMG with Docker.
	@$(CONTAINER_TOOL) push $(BUNDLE_IMG)

.PHONY: catalog-build
catalog-build: catalog ## Build the catalog's image with Docker, as CATALOG_IMG.
	@$(CONTAINER_BUILD) -f $(BIN)/catalog.Dockerfile -t $(CATALOG_IMG) $(BIN)

.PHONY: catalog-push
catalog-push: ## Push CATALOG_IMG with Docker.
	@$(CONTAINER_TOOL) push $(CATALOG_IMG)

##@ Release

named_version = [[ '$(origin VERSION)' = 'command line' ]] || { echo 'make $@ VERSION=x.y.z: say which version' >&2; exit 1; }

RELEASE_TESTS = nightly

.PHONY: release
release: tools protoc olm-tools test-crd-upgrade ## Prepare the release VERSION=x.y.z in the working tree, after make upstream (unless SKIP_UPSTREAM=1) and make nightly PART=changed (PASSED='a b' leaves out parts). It commits nothing.
	@$(named_version)
	@go run ./hack/release check $(VERSION)
	@$(if $(filter 1,$(SKIP_UPSTREAM)),echo 'Skipping the comparison with the publishers.',$(MAKE) --no-print-directory upstream)
	@for test in $(RELEASE_TESTS); do $(MAKE) --no-print-directory $$test RUN= PART=changed VERSION=$$(cat VERSION); done
	@env $(BUNDLE_SETTINGS) hack/release.sh $(VERSION)

.PHONY: release-bundle
release-bundle: tools olm-tools ## Store the bundle of the release at COMMIT (default HEAD). It commits nothing.
	@env $(BUNDLE_SETTINGS) hack/release-bundle.sh $(or $(COMMIT),HEAD)

.PHONY: next-version
next-version: tools protoc olm-tools ## Start work on VERSION=x.y.z. It commits nothing.
	@$(named_version)
	@go run ./hack/release open $(VERSION)
	@hack/generate.sh java plugin bundle docs

.PHONY: released
released: ## Rebuild the last stored version, or RELEASED=x.y.z, in bin/released (IMAGE_PLATFORMS=all: not only for this machine).
	@BIN=$(BIN) hack/released.sh $(RELEASED)

.PHONY: test-compat
test-compat: tools ## Check that nothing that the last release documented was removed or changed.
	@hack/run-tests.sh compat

.PHONY: test-crd-upgrade
test-crd-upgrade: ## Run OLM v1's CRD upgrade check from each stored bundle to the current one.
	@go test -C tools/crdify -vet=off -count=1 ./...
