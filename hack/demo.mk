# SPDX-License-Identifier: Apache-2.0

##@ Demo

# Only a kubeconfig from the command line is used. An exported one may belong
# to a production cluster.
ifeq ($(origin KUBECONFIG),command line)
DEMO_CLUSTER = -given -kubeconfig $(abspath $(KUBECONFIG)) -load "$(LOAD)"
DEMO_NEEDS = kubectl
else
DEMO_CLUSTER = -kubeconfig $(abspath $(BIN))/cluster/kubeconfig
DEMO_NEEDS = cluster-tool
endif
DEMO = $(BIN)/demo -kubectl $(BIN)/kubectl -images $(IMAGES) $(DEMO_CLUSTER)

.PHONY: kubectl
kubectl:
	@BIN=$(BIN) hack/binaries.sh kubectl >/dev/null

.PHONY: demo-program
demo-program:
	@CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $(BIN)/demo ./test/demo

.PHONY: test-images
test-images: image ## Build the images of the game servers that run on test clusters.
	@hack/debian-packages.sh nodejs npm busybox-static
	@BIN=$(BIN) hack/test-images.sh $(IMAGES)

.PHONY: demo
demo: $(DEMO_NEEDS) test-images demo-program ## Run the demo on a local cluster (KUBECONFIG=... LOAD=...: on an existing cluster).
	@$(DEMO)

.PHONY: demo-down
ifeq ($(origin KUBECONFIG),command line)
demo-down: kubectl demo-program ## Remove everything that the demo created (KUBECONFIG=...: only its namespace).
	@$(DEMO) -down
else
demo-down: cluster-down
endif

##@ End-to-end tests

.PHONY: restic-image
restic-image: mkimage
	@hack/debian-packages.sh restic
	@BIN=$(BIN) hack/image-restic.sh $(IMAGES)/restic.tar

.PHONY: e2e
e2e: cluster-tool test-images restic-image ## Run the end-to-end tests on a new cluster (RUN=proxy, persistent, sizing, agent, content, slow or a regexp; KEEP=1 keeps the cluster).
	@BIN=$(BIN) RUN='$(RUN)' SAVE='$(SAVE)' KEEP='$(KEEP)' hack/e2e.sh

.PHONY: e2e-backup
e2e-backup: ## Run all end-to-end tests of backups, with restic and an S3 server. It needs root and micromamba.
	@$(MAKE) --no-print-directory e2e RUN='Backups of worlds|ServiceAccount'

.PHONY: chaos
chaos: cluster-tool test-images ## Break a two-node cluster at random while 100 bots play (MINUTES=30, SEED=…). It needs root.
	@CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $(BIN)/chaos-test ./test/chaos
	@$(BIN)/chaos-test -bin $(BIN) $(if $(MINUTES),-minutes $(MINUTES)) $(if $(SEED),-seed $(SEED))
