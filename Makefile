# SPDX-License-Identifier: Apache-2.0
#
# `make help` lists the everyday targets, and `make help-all` every target. Tools,
# Kubernetes and the test cluster are in hack/*.mk. Nothing is downloaded but Go
# modules, Maven artifacts, and packages from Debian, npm and conda-forge.

# The options are not in .SHELLFLAGS, which GNU make 3.81 of macOS ignores.
SHELL = /usr/bin/env bash -euo pipefail
.DEFAULT_GOAL = help

BIN ?= bin
IMG ?= spawnery.test/operator:dev
CONTAINER_TOOL ?= docker
CONTAINER_BUILD = $(CONTAINER_TOOL) build $(if $(PLATFORM),--platform $(PLATFORM))
KUBECTL ?= $(firstword $(wildcard $(BIN)/kubectl) kubectl)

# The flags of every build and test: other flags would compile everything again.
export CGO_ENABLED = 0
export GOFLAGS = -trimpath -buildvcs=false

# hack/programs links third-party programs into bin/.
ifeq ($(findstring $(abspath $(BIN)):,$(PATH)),)
export PATH := $(abspath $(BIN)):$(PATH):/usr/sbin:/sbin
endif

# Check the version of Go now. An older one could fail with a syntax error in go.mod.
WITHOUT_GO = help help-all demo cluster-down cluster-status demo-down load docker-build docker-push \
	install uninstall deploy undeploy installer chart bundle-build bundle-push catalog-push
ifneq ($(filter-out $(WITHOUT_GO),$(MAKECMDGOALS)),)
ifneq ($(shell go list -m >/dev/null && echo ok),ok)
$(error Go $(shell sed -n 's/^go //p' go.mod) or newer must be in PATH; that of a distribution is usually older: https://go.dev/doc/install)
endif
endif

EVERYDAY = demo demo-down check test test-all e2e nightly lint generate manifests docs build docker-build deploy undeploy help-all

.PHONY: help
help: ## Show the everyday targets.
	@printf '\nmake TARGET\n\n'
	@for target in $(EVERYDAY); do \
		awk -F ':.*##' -v target=$$target '$$1 == target && NF > 1 {printf "  \033[36m%-14s\033[0m%s\n", $$1, $$2}' $(MAKEFILE_LIST); \
	done

.PHONY: help-all
help-all: ## Show all targets.
	@awk 'BEGIN {FS = ":.*##"; print "\nmake TARGET"} \
		/^[a-zA-Z0-9_%-]+:.*##/ {sub(/%/, "NAME", $$1); printf "  \033[36m%-22s\033[0m %s\n", $$1, $$2} \
		/^##- / {sub(/^##- /, ""); print "      " $$0} \
		/^##@/ {printf "\n\033[1m%s\033[0m\n", substr($$0, 5)}' $(MAKEFILE_LIST)

##@ Checks and tests

.PHONY: check
check: tools ## Format, build, vet, lint and unit-test the changed packages. Run it before every commit.
	@hack/check.sh

# docs/development/ci.md says which lane a new part belongs in.
# test-long completes the short form of make test, and test-env includes test-rules.
CI_PARTS = compile tools \
	--lane test-long test-markers test-env test-worlds test-install \
	--lane idle:{olm-tools,verify,bundle-validate,test-crd-upgrade,lint-scripts,site,newest-containerd,kube-addons} \
	--then --lane test-java test-restic test-compat test-tiers test-images \
	--lane idle:{lint,test-imports} \
	--then e2e-smoke
ALL_PARTS = compile test-unit \
	--lane test-env \
	--lane test-markers test-java \
	--then test-race test-peers test-crowd tools \
	--lane test-soak test-worlds test-compat test-install test-restic \
	--lane olm-tools test-olm test-browser \
	--lane idle:{lint,test-imports,test-tiers,test-crd-upgrade,lint-scripts,verify,site,bundle-validate,scorecard-local,catalog,operatorhub,test-released,test-mkimage,image-check}

.PHONY: test
test: ## Run the unit tests in their short form, like go test -short ./... does. It needs no root.
	@hack/stages.sh test-short
	@printf '\n%s\n%s\n' 'make test-unit runs their full form. make test-all adds the API server suites, the race detector, Java, third-party' \
		'peers, backups, crowds, the world trials, the soak test, the browser, linters, generated files, packaging and OLM.'

.PHONY: test-all
test-all: ## Run the full unit tests, the other suites, the race detector and all checks. It needs root.
	@hack/stages.sh $(ALL_PARTS)

.PHONY: test-ci
test-ci: ## Run what CI runs after make test. It needs root.
	@hack/stages.sh $(CI_PARTS)

.PHONY: nightly
nightly: ## Run the tests that CI leaves out, for hours (PART=NAME: one part of hack/nightly.txt; PART=changed: those that are out of date). It needs root.
	@hack/nightly.sh

.PHONY: verify
verify: tools protoc olm-tools ## Check that the generated files are up to date.
	@hack/verify.sh

.PHONY: lint
lint: tools ## Lint the whole tree.
	@GOGC=300 GOMEMLIMIT=4GiB $(BIN)/lint run --allow-serial-runners ./...
	@BIN=$(BIN) hack/lint-lines.sh ./...
	@# Only the fast linters run in tools/. Type information would compile all linters again.
	@cd tools && ../$(BIN)/lint run --fast-only --disable logcheck --allow-serial-runners --config ../.golangci.yml ./...

.PHONY: lint-scripts
lint-scripts: ## Check shell with ShellCheck, JavaScript with ESLint and Java with Checkstyle.
	@BIN=$(BIN) hack/lint-scripts.sh

.PHONY: coverage
coverage: PACKAGES ?= . ./cmd/... ./controllers/... ./internal/...
coverage: ## Write the unit tests' coverage to bin/reports/coverage.html (PACKAGES=./internal/manager/...).
	@mkdir -p $(BIN)/reports
	@go test -vet=off -timeout 25m -coverprofile $(BIN)/reports/coverage.out $(PACKAGES)
	@go tool cover -html $(BIN)/reports/coverage.out -o $(BIN)/reports/coverage.html
	@go tool cover -func $(BIN)/reports/coverage.out | awk '$$1 == "total:" {print $$1, $$3, "of statements"}'

# With 0, most random tests choose their own seed.
SEED ?= 0

test-env: kube-api-programs ## Run the integration tests against a real API server (FROM=source: the newest).
test-java: ## Build the Java API and test it against an agent.
test-jvms: ## Start Java 8, 17, 21 and 25 with the heap settings of a pod.
test-peers: ## Test against third-party clients and servers.

SUITES := env java jvms peers $(shell sed -n 's/^..- \([a-z-]*\) .*/\1/p' Makefile)

test-%: test-tools ## Run one of these suites:
	@hack/run-tests.sh $(if $(filter $*,$(SUITES)),$(or $(KINDS.$*),$*),$(error There is no target $@. The suites are: $(sort $(SUITES))))
##- short      The unit tests with -short.
##- unit       The unit tests in full, like go test ./... does.
##- long       The unit tests in full, but only the packages in which -short changes something.
##- rules      Sizing, boosts, pins, claims, the failure clock and permissions, on one API server.
##- markers    The RBAC markers of each controller.
##- edits      Edit and undo every spec field, and compare the network. make test-env runs a sample.
##- worlds     Random trials that must not lose a world (TRIALS=50, OWNERS=12, CARELESS=6, CRASHES=7, SEED=…, REAL_RESTIC=1).
##- restic     Backups, with the restic version of the default image.
##- retention  Random trials in which an owner uses restic between backups (REPOSITORIES=40, SEED=…).
##- race       The proxy, the agent, the channel, backups, the console and the manager's lifecycle with the race detector (WHOLE=1: all).
##- soak       Leaks in the proxy while 200 players join and leave (TIME=60s, SEED=…).
##- crowd      The proxy's largest crowds at full size. It needs an idle machine.
##- sftp       Uploads with lftp, FileZilla, sshfs and rclone. It needs FUSE.
##- browser    The web console in Chromium.
##- install    install.yaml and the chart on an API server, and the roles of all installation methods.
##- released   Rebuild the last stored version, and compare it with the stored files.
##- mkimage    The program that builds the images.
##- new-kind   Add a kind to a copy of the tree, and check the result.
##- imports    The linter's rules for imports.
##- tiers      That CI or make nightly runs every test, and that each package belongs to a part.

# The kinds of hack/run-tests.sh, where they differ from the suite's name, and what else a suite needs.
KINDS.env = envtest
KINDS.new-kind = newkind
KINDS.race = race race-manager
KINDS.rules = rules markers
test-browser test-edits test-install test-race test-rules test-worlds: kube-api-programs
test-imports test-install test-new-kind test-released: tools
test-install: helm
test-new-kind: protoc olm-tools

.PHONY: bench-ui
bench-ui: kube-api-programs ## Measure the web console with 1,000 servers and 50,000 players.
	@hack/browser.sh
	@go test -vet=off -tags browser ./test/browser -run '^$$' -bench Console -benchtime 20x

.PHONY: simulate
simulate: ## Simulate 100 weeks of a network, 10,000 hours of resizing and 200 years of growing worlds (make test-unit simulates 25, 200 and 8).
	@go test ./internal/simulator -run TestInvariantsHold -seeds 100 -resizings 10000
	@go test ./internal/agent/prepare -run TestWorldIsDownForSpace -years 200

# TIME is for each target; RUN chooses targets by package and name.
.PHONY: fuzz
fuzz: TIME ?= 30s
fuzz: ## Fuzz the parsers of untrusted input (TIME=30s, RUN=minecraft/protocol).
	@hack/fuzz.sh $(TIME) '$(RUN)'

.PHONY: bench
bench: ## Run all benchmarks. RUN=proxy measures the proxy, and includes bench-relay (twelve minutes on an idle machine).
	@if [ '$(RUN)' = proxy ]; then $(MAKE) --no-print-directory bench-relay; fi
	@if [ '$(RUN)' = proxy ]; then \
		go test -run '^$$' -bench . -benchmem ./internal/proxy/... ./internal/minecraft/protocol && \
		SPAWNERY_EVIDENCE=1 go test -count=1 -v -timeout 20m ./internal/proxy \
			-run 'ThousandPlayers|RushThroughTwoProxies|TwoProxiesSpread|OverFiveLobbies|HeldPlayersSurvive|OnSlowLink|RolloutByTransfer' | grep --line-buffered -v '"level"'; \
	else go test -run '^$$' -bench . -benchmem ./internal/...; fi

.PHONY: bench-relay
bench-relay: ## Compare the proxy with haproxy or a given proxy (six minutes on an idle machine; ARGS=-help lists the options).
	@hack/debian-packages.sh haproxy $(if $(findstring -profile,$(ARGS)),linux-perf)
	@go build -tags grpcnotrace -o $(BIN)/proxybench/ ./cmd/proxy ./test/proxybench
	@PATH=$$PATH:/usr/sbin $(BIN)/proxybench/proxybench -proxy $(BIN)/proxybench/proxy -out $(BIN)/proxybench $(ARGS)

.PHONY: bench-agent
bench-agent: ## Measure the agent's memory, idle and with 100 players (ARGS=-help lists the options).
	@go build -tags grpcnotrace -ldflags '-s -w' -o $(BIN)/agentbench/ ./cmd/agent ./test/agentbench
	@$(BIN)/agentbench/agentbench -agent $(BIN)/agentbench/agent $(ARGS)

##@ Generated code

.PHONY: generate
generate: tools protoc ## Generate deep copies, the channel's code and the Java API's version.
	@hack/generate.sh code java plugin

.PHONY: manifests
manifests: tools ## Generate CRDs, roles and Grafana dashboards.
	@hack/generate.sh manifests

.PHONY: docs
docs: tools ## Generate the reference in docs/reference.
	@hack/generate.sh docs

.PHONY: site
site: ## Build the documentation site in bin/site. A broken link or an unlisted page fails it.
	@BIN=$(BIN) hack/site.sh build

.PHONY: site-serve
site-serve: ## Serve the documentation site on loopback, and follow your edits.
	@BIN=$(BIN) hack/site.sh serve

.PHONY: new-kind
new-kind: tools protoc olm-tools ## Add a kind with its controller, CRD and sample (KIND=Arena).
	@BIN=$(BIN) hack/new-kind.sh "$${KIND:-}"

##@ Build and run

.PHONY: fmt
fmt: tools ## Format the code.
	@$(BIN)/lint fmt ./...

.PHONY: vet
vet: ## Run go vet, with the build tags of all suites.
	@go vet -tags "$$(hack/packages.sh tags)" ./...

.PHONY: compile
compile: ## Fill Go's build cache with the project and its libraries.
	@echo 'compiling the project and its libraries; about five CPU minutes at first'
	@hack/compile.sh ./...

.PHONY: build
build: ## Build manager, agent, proxy and kubectl plugin to bin/.
	@go build -o $(BIN)/manager .
	@go build -o $(BIN)/ ./cmd/...

.PHONY: java-api
java-api: ## Build the Java API's jar, sources and Javadoc to sdk/java/target.
	@hack/mvn.sh -f sdk/java package
	@ls sdk/java/target/*.jar

.PHONY: run
run: manifests install ## Run the manager locally, against the cluster of the current kubeconfig.
	@go run .

HOST_PLATFORM = linux/$(subst x86_64,amd64,$(subst aarch64,arm64,$(shell uname -m)))

.PHONY: docker-build
docker-build: ## Build the image with Docker, as IMG (PLATFORM=linux/amd64: for nodes that differ from this machine).
	@$(CONTAINER_BUILD) $(if $(PLATFORM),--build-arg HOST_PLATFORM=$(HOST_PLATFORM)) -t $(IMG) .

.PHONY: docker-push
docker-push: ## Push IMG with Docker.
	@$(CONTAINER_TOOL) push $(IMG)

##@ Deploy to the cluster of the current kubeconfig

# These targets use the committed manifests. They need only kubectl, bash 3.2 and POSIX tools.

.PHONY: install
install: ## Install the CRDs.
	@$(KUBECTL) apply -k config/crd

.PHONY: uninstall
uninstall: ## Drain all servers and remove the CRDs, which deletes every Network. Claims are kept.
	@KUBECTL='$(KUBECTL)' hack/remove-servers.sh
	@$(KUBECTL) delete --ignore-not-found -k config/crd

.PHONY: deploy
deploy: ## Install the operator, from the image IMG.
	@KUBECTL='$(KUBECTL)' hack/render-deploy.sh '$(IMG)' | $(KUBECTL) apply -f -

.PHONY: undeploy
undeploy: ## Drain all servers, and remove the operator and the CRDs. Claims are kept (SKIP_DRAIN=1: without a manager).
	@KUBECTL='$(KUBECTL)' hack/remove-servers.sh
	@$(KUBECTL) delete --ignore-not-found -k config/default

include hack/tools.mk hack/olm.mk hack/install.mk
-include hack/kube.mk hack/demo.mk hack/vm.mk hack/bench.mk hack/workflows.mk
