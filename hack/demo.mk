# SPDX-License-Identifier: Apache-2.0

##@ Demo

DEMO_IMAGES = $(BIN)/demo-images
# The tags of hack/image.sh. With other tags, every package that imports gRPC is compiled twice.
DEMO_TAGS = -tags grpcnotrace
DEMO_BUILD = hack/compile.sh $(DEMO_TAGS) -ldflags=-s -o $(BIN)/

# Only a kubeconfig from the command line is used. An exported one may belong
# to a production cluster.
ifeq ($(origin KUBECONFIG),command line)
DEMO_CLUSTER = -given -kubeconfig $(abspath $(KUBECONFIG)) -load "$(LOAD)"
demo: demo-check-system
demo-parts: kubectl
else
DEMO_CLUSTER = -kubeconfig $(abspath $(BIN))/cluster/kubeconfig -load "$(BIN)/testcluster $(CLUSTER_FLAGS) load"
demo: demo-check
demo-parts: demo-cluster
endif
DEMO = $(BIN)/demo -kubectl $(KUBE)/kubectl -plugin $(BIN)/kubectl-spawnery -images $(DEMO_IMAGES) $(DEMO_CLUSTER)

.PHONY: kubectl
kubectl:
	@$(KUBE_PROGRAMS) kubectl

.PHONY: demo-program
demo-program:
	@$(DEMO_BUILD) ./test/demo

.PHONY: test-images
test-images: image ## Build the images of the game servers that run on test clusters.
	@BIN=$(BIN) hack/programs.sh node busybox
	@BIN=$(BIN) hack/test-images.sh $(IMAGES)

.PHONY: demo
demo: ## Run the demo on a local cluster (KUBECONFIG=... LOAD=...: on an existing cluster).
	@echo 'Preparing the cluster and the images. On two cores, the first player joins after about seven minutes. Later runs are much faster.'
	@hack/progress.sh 'preparing the cluster and the images' $(MAKE) --no-print-directory --jobs=4 demo-parts
	@$(DEMO) -build-plugin 'nice -n 19 $(DEMO_BUILD) ./cmd/kubectl-spawnery'

.PHONY: demo-check
demo-check:
	@hack/demo-check.sh
	@echo 'Checking that this machine can run a cluster.'
	@hack/progress.sh 'checking this machine' $(MAKE) --no-print-directory demo-tools cluster-check

.PHONY: demo-tools
demo-tools:
	@hack/demo-compile.sh 'the cluster tools' ./hack/programs ./test/cluster

.PHONY: demo-check-system
demo-check-system:
	@hack/demo-check.sh --given-cluster

.PHONY: demo-parts
demo-parts: demo-go demo-others

# The operator and the cluster's add-ons share these libraries. Two builds at once would both compile them.
.PHONY: demo-libraries
demo-libraries:
	@hack/demo-compile.sh 'the Kubernetes libraries' $(DEMO_TAGS) google.golang.org/grpc sigs.k8s.io/controller-runtime/pkg/manager

.PHONY: demo-cluster
demo-cluster: demo-libraries kube-programs
	@$(MAKE) --no-print-directory --assume-old=cluster-check --assume-old=kube-programs cluster

# One build keeps all cores busy. The targets that depend on it only link, side by side.
.PHONY: demo-packages
demo-packages: demo-libraries
	@hack/demo-compile.sh 'the operator and the demo' $(DEMO_TAGS) . ./cmd/agent ./cmd/proxy ./test/double ./test/demo

.PHONY: demo-go
demo-go: demo-operator demo-test-programs

.PHONY: demo-operator
demo-operator: demo-packages mkimage
	@echo "building the operator's image"
	@BIN=$(BIN) hack/image.sh $(DEMO_IMAGES)/operator.tar spawnery.test/operator:dev >/dev/null

.PHONY: demo-test-programs
demo-test-programs: demo-packages mkimage
	@$(DEMO_BUILD) ./test/double ./test/demo
	@mkdir -p $(DEMO_IMAGES)
	@$(BIN)/mkimage -o $(DEMO_IMAGES)/double.tar -t spawnery.test/double:dev -entrypoint /double \
		-workdir /data -user 1000:1000 $(BIN)/double=/double >/dev/null

.PHONY: demo-others
demo-others: mkimage
	@BIN=$(BIN) hack/demo-images.sh $(DEMO_IMAGES)

.PHONY: demo-down
ifeq ($(origin KUBECONFIG),command line)
demo-down: kubectl demo-program ## Remove everything that the demo created (KUBECONFIG=...: only its namespace).
	@$(DEMO) -down
else
demo-down: cluster-down
endif

.PHONY: ui-screenshots
ui-screenshots: ## After make demo: use the web console on its cluster, save each page in bin/screenshots, and update the guide's pictures.
	@hack/browser.sh fonts-inter
	@$(DEMO_BUILD) ./cmd/kubectl-spawnery
	@mkdir -p $(BIN)/screenshots
	@go test -vet=off -count=1 -tags browser ./test/browser -run TestDemoTour -demo $(abspath $(BIN)) -screenshots $(abspath $(BIN))/screenshots
	@for picture in docs/guides/web-console/*.png; do cp "$(BIN)/screenshots/$${picture##*/}" "$$picture"; done

##@ End-to-end tests

.PHONY: restic-image
restic-image: mkimage
	@BIN=$(BIN) hack/programs.sh restic
	@BIN=$(BIN) hack/image-restic.sh $(IMAGES)/restic.tar

.PHONY: e2e
e2e: cluster-programs newest-containerd test-images restic-image ## Run the end-to-end tests on a new cluster (RUN=smoke, proxy, persistent, sleep, sizing, agent, content, slow or a regexp; KEEP=1 keeps the cluster).
	@BIN=$(BIN) RUN='$(RUN)' LABELS='$(LABELS)' SAVE='$(SAVE)' KEEP='$(KEEP)' RACES='$(RACES)' SEED='$(SEED)' ROUNDS='$(ROUNDS)' hack/e2e.sh

.PHONY: e2e-smoke
e2e-smoke:
	@$(MAKE) --no-print-directory e2e RUN=smoke

.PHONY: e2e-policies
e2e-policies: ## Test a network on a cluster in which kube-router enforces NetworkPolicies (RUN=…: other specs). It needs root.
	@hack/debian-packages.sh ipset
	@cd tools/kube-router && ../../hack/compile.sh -o $(abspath $(KUBE))/ tool
	@POLICIES=1 $(MAKE) --no-print-directory e2e RUN='$(or $(RUN),Enforced NetworkPolicies)'

.PHONY: e2e-races
e2e-races: ## Race logins against worlds that fall asleep (RACES=200, SEED=…). It needs root.
	@$(MAKE) --no-print-directory e2e RUN='Many logins'

.PHONY: e2e-single-node
e2e-single-node: ## Evict, drain, reboot, stall and overload one node, beside a plain Deployment. It needs root and an idle machine.
	@E2E_NODES=1 $(MAKE) --no-print-directory e2e RUN='A single node'

.PHONY: e2e-small-disk
e2e-small-disk: ## Update a world on a small disk, with the kubelet's default eviction thresholds. It needs root and a loop device.
	@hack/debian-packages.sh e2fsprogs=mkfs.ext4
	@E2E_NODES=1 DISK=6144 $(MAKE) --no-print-directory e2e RUN='A small disk'

.PHONY: bench-restore
bench-restore: ## Compare the downtime of restore --restart with that of restic. It needs root, a loop device and 35 GiB.
	@hack/debian-packages.sh e2fsprogs=mkfs.ext4
	@E2E_NODES=1 DISK=43008 $(MAKE) --no-print-directory e2e RUN='The downtime of a restore'

.PHONY: e2e-outages
e2e-outages: ## Lock a bot out in many ways, and check status, Prometheus and the notifier. It needs root, micromamba and an idle machine.
	@E2E_NODES=1 $(MAKE) --no-print-directory e2e-policies RUN='Outages that a bot sees'

.PHONY: e2e-games
e2e-games: ## Test real games on a cluster (KUBECONFIG=… ACCEPT_EULA=1, GAME=…, LOAD=…), or local ones on a new cluster.
	@BIN=$(BIN) hack/e2e-games.sh '$(if $(findstring command line,$(origin KUBECONFIG)),$(abspath $(KUBECONFIG)))'

.PHONY: bench-wake
bench-wake: ## Compare the wake of a world with the start of its pod alone (ROUNDS=10). It needs root and an idle machine.
	@$(MAKE) --no-print-directory e2e RUN='The time to wake'

.PHONY: bench-update
bench-update: ## Compare the downtime for a new image with and without its trial. It needs root and an idle machine.
	@E2E_NODES=1 $(MAKE) --no-print-directory e2e RUN='The downtime of an update'

.PHONY: bench-crashes
bench-crashes: ## Compare how fast a world and a plain Deployment recover from crashes. It needs root and an idle machine.
	@$(MAKE) --no-print-directory e2e RUN='The time to recover'

.PHONY: bench-files
bench-files: ## Compare kubectl spawnery files with kubectl cp. It needs root, an idle machine and 6 GB of disk.
	@$(MAKE) --no-print-directory e2e RUN='The speed of files'

.PHONY: chaos
chaos: cluster-programs newest-containerd test-images restic-image ## Break a two-node cluster at random while 100 bots play (MINUTES=30, SEED=…). It needs root.
	@hack/compile.sh -o $(BIN)/ ./cmd/kubectl-spawnery
	@CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $(BIN)/chaos-test ./test/chaos
	@$(BIN)/chaos-test -bin $(BIN) $(if $(MINUTES),-minutes $(MINUTES)) $(if $(filter-out 0,$(SEED)),-seed $(SEED))
