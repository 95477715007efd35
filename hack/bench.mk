# SPDX-License-Identifier: Apache-2.0

##@ Backups of many files

.PHONY: bench-restic
bench-restic: ## Compare a backup and a drill with plain restic (FILES='50000 500000'). It needs an idle machine and 6 GB of disk.
	@BIN=$(BIN)/newest hack/binaries.sh restic
	@go build -tags grpcnotrace -ldflags '-s -w' -o $(BIN)/backupbench/ ./cmd/agent ./test/backupbench
	@PATH="$(abspath $(BIN))/newest:$$PATH" $(BIN)/backupbench/backupbench -agent $(abspath $(BIN))/backupbench/agent $(or $(FILES),50000 500000)

##@ The copy before an update

.PHONY: bench-copy
bench-copy: ## Compare the copy of a world with cp -a and sync (GIB='1 10'). It needs an idle machine and 21 GiB of disk.
	@for size in $(or $(GIB),1 10); do echo "$$size GiB:"; \
		go test ./internal/agent/prepare -run '^$$' -bench '^BenchmarkCopy$$' -benchtime $$((size > 1 ? 4 : 10))x -timeout 1h -world-gib $$size || exit; \
	done

##@ The manager at scale

# docs/development/benchmarks.md describes the variables. The results of another
# manager get their own folder, so that a table does not mix two managers.
SCALE_OUT = $(abspath $(or $(OUT),$(BIN)/scale$(if $(MANAGER),-other)))
SCALE_FLAGS = -out $(SCALE_OUT) $(if $(PHASES),-phases '$(PHASES)') $(if $(WINDOW),-window '$(WINDOW)') \
	$(if $(MEMORY),-memory '$(MEMORY)') $(if $(MANAGER),-manager $(abspath $(MANAGER))) $(if $(filter-out 0,$(PROFILE)),-profile)
SCALE_EXTRAS = $(if $(BANS),-bans '$(BANS)') $(if $(WORLDS),-asleep '$(WORLDS)') \
	$(if $(MILLICORES),-millicores '$(MILLICORES)')

# Each size runs in a new process, also after a failure. GOGC makes the API
# server and the benchmark cheaper. The manager does not inherit it.
.PHONY: bench-scale
bench-scale: kube-api-programs ## Measure the manager with N servers (N='100 300 1000', PHASES=…, WINDOW=20s, MEMORY=256Mi, BANS=…, WORLDS=…, PROFILE=1, MANAGER=…, FROM=source).
	@go test -c -vet=off -tags envtest -o $(BIN)/scale.test ./test/scale
	@trap 'exit 130' INT; status=0; \
	for servers in $(or $(N),100); do \
		GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) $(BIN)/scale.test -test.run '^$$' -test.bench Scale -test.benchtime 1x \
			-servers "$$servers" $(SCALE_FLAGS) $(SCALE_EXTRAS) || status=$$?; \
	done; \
	go run ./test/scale/report $(SCALE_OUT); \
	exit $$status

.PHONY: bench-sleep
bench-sleep: WINDOW ?= 10m
bench-sleep: OUT ?= $(BIN)/sleep
bench-sleep: kube-api-programs ## Measure the manager with sleeping worlds (WORLDS=1000, GROUPS=1, WINDOW=10m, PROFILE=1).
	@go test -c -vet=off -tags envtest -o $(BIN)/scale.test ./test/scale
	@GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) $(BIN)/scale.test -test.run '^$$' -test.bench Sleep -test.benchtime 1x \
		-worlds '$(or $(WORLDS),1000)' -groups '$(or $(GROUPS),1)' $(SCALE_FLAGS)

.PHONY: bench-assignments
bench-assignments: OUT ?= $(BIN)/assignments
bench-assignments: kube-api-programs ## Race requests for private worlds, and measure the manager (WORLDS=1000, WINDOW=20s).
	@go test -c -vet=off -tags envtest -o $(BIN)/scale.test ./test/scale
	@GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) $(BIN)/scale.test -test.run '^$$' -test.bench Assignments -test.benchtime 1x \
		-worlds '$(or $(WORLDS),1000)' $(SCALE_FLAGS)

.PHONY: bench-backups
bench-backups: OUT ?= $(BIN)/backups
bench-backups: kube-api-programs ## Time another tenant while all worlds of a pool are due for a backup (WORLDS=1000, PROFILE=1).
	@go test -c -vet=off -tags envtest -o $(BIN)/scale.test ./test/scale
	@GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) $(BIN)/scale.test -test.run '^$$' -test.bench Backups -test.benchtime 1x \
		-worlds '$(or $(WORLDS),1000)' $(SCALE_FLAGS)

.PHONY: bench-growth
bench-growth: OUT ?= $(BIN)/growth
bench-growth: kube-api-programs ## Measure the manager at a usual size and at ten times that (RUN=namespaces, groups, proxies, backups or queue).
	@go test -c -vet=off -tags envtest -o $(BIN)/scale.test ./test/scale
	@GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) $(BIN)/scale.test -test.run '^$$' -test.bench 'Growth/$(RUN)' -test.benchtime 1x $(SCALE_FLAGS)

# The packaged etcd may be too old for the API server to answer a list from its cache.
.PHONY: bench-commands
bench-commands: OUT ?= $(BIN)/commands
bench-commands: kube-api-programs ## Time each command and plugin route at two sizes (N='100 1000', OTHER=a second kubectl plugin).
	@BIN=$(BIN)/commands hack/binaries.sh etcd
	@go test -c -vet=off -tags envtest -o $(BIN)/commands/scale.test ./test/scale
	@GOGC=300 KUBEBUILDER_ASSETS=$(abspath $(KUBE)) TEST_ASSET_ETCD=$(abspath $(BIN))/commands/etcd $(BIN)/commands/scale.test -test.run '^$$' \
		-test.bench Commands -test.benchtime 1x $(if $(N),-sizes '$(N)') $(if $(OTHER),-other-plugin $(abspath $(OTHER))) $(SCALE_FLAGS)
