# SPDX-License-Identifier: Apache-2.0

##@ Kubernetes

BIN ?= bin

# The demo, `make cluster` and most tests use the first Kubernetes that hack/programs finds.
# FROM=source chooses the newest. The targets that need cluster-tool always build that one, into bin/.
KUBE = $(BIN)/kube
KUBE_PROGRAMS = hack/programs.sh -into $(KUBE) $(if $(FROM),-from $(FROM))

KUBE_API_BINARIES = etcd kube-apiserver kube-controller-manager kubectl
KUBE_NODE_BINARIES = kube-scheduler kubelet kube-proxy coredns local-path-provisioner \
	containerd containerd-shim-runc-v2 ctr ptp host-local portmap mkimage pause

.PHONY: kube-api-programs
kube-api-programs:
	@$(KUBE_PROGRAMS) $(KUBE_API_BINARIES)

.PHONY: kube-programs
kube-programs:
	@$(KUBE_PROGRAMS) $(KUBE_API_BINARIES) kube-scheduler kubelet kube-proxy containerd cni

# These are small, and they run in images that have no shared libraries.
.PHONY: kube-addons
kube-addons:
	@BIN=$(KUBE) hack/binaries.sh mkimage pause coredns local-path-provisioner

# With Debian 12's containerd 1.6, a pod now and then takes its whole grace period to stop, after the
# error "ttrpc: closed". containerd v2.4.2 tries again (internal/cri/server/container_stop.go).
# The tests with OLM also need it, because Debian's ignores their registry settings.
.PHONY: newest-containerd
newest-containerd: kube-programs
	@BIN=$(KUBE) hack/binaries.sh containerd containerd-shim-runc-v2 ctr

.PHONY: kube-api-binaries
kube-api-binaries: ## Build the newest etcd, API server, controllers and kubectl from source.
	@BIN=$(BIN) hack/binaries.sh $(KUBE_API_BINARIES)

.PHONY: kube-binaries
kube-binaries: ## Build all programs of a cluster from source. The first build takes about 12 CPU minutes.
	@BIN=$(BIN) hack/binaries.sh $(KUBE_API_BINARIES) $(KUBE_NODE_BINARIES)

.PHONY: test-oldest-kubernetes
test-oldest-kubernetes: test-tools kube-api-programs ## Run the tests of test-env against Kubernetes 1.33. It needs micromamba.
	@BIN=$(BIN) hack/oldest-kubernetes.sh

##@ Test cluster

# NODES, NETID (0 to 9) and GRACE (for example 10s) choose what `make cluster` starts.
CLUSTER_FLAGS = -bin $(KUBE) -folder $(BIN)/cluster
CLUSTER_UP_FLAGS = $(CLUSTER_FLAGS) $(if $(NODES),-nodes $(NODES)) $(if $(NETID),-network $(NETID)) $(if $(GRACE),-grace $(GRACE))

.PHONY: cluster-check
cluster-check:
	@hack/debian-packages.sh iptables nftables=nft conntrack runc iproute2=ip util-linux=nsenter
	@go build -o $(BIN)/testcluster ./test/cluster
	@$(BIN)/testcluster check
	@BIN=$(BIN) hack/programs.sh busybox

.PHONY: cluster-tool
cluster-tool: cluster-check kube-binaries
	@BIN=$(BIN) hack/kube-images.sh

.PHONY: cluster-programs
cluster-programs: cluster-check kube-programs kube-addons
	@BIN=$(KUBE) hack/kube-images.sh
	@ln -sf ../testcluster $(KUBE)/testcluster
	@[ -e $(BIN)/kubectl ] || ln -sf kube/kubectl $(BIN)/kubectl

.PHONY: cluster
cluster: cluster-programs ## Start a Kubernetes cluster on this machine (NODES=1), unless a healthy one runs.
	@$(BIN)/testcluster $(CLUSTER_UP_FLAGS) up

.PHONY: cluster-down
cluster-down: ## Stop the cluster and remove its processes, namespaces, bridges, routes, cgroups and mounts.
	@if [ -x $(BIN)/testcluster ]; then $(BIN)/testcluster $(CLUSTER_FLAGS) down; else echo "no cluster was started here"; fi

.PHONY: cluster-status
cluster-status: ## Show the cluster's nodes and components.
	@$(BIN)/testcluster $(CLUSTER_FLAGS) status

.PHONY: test-cluster
test-cluster: cluster-tool ## Test the test cluster itself: restarts, refusals and failing nodes. It takes minutes.
	@SPAWNERY_TEST_CLUSTER_BIN=$(abspath $(BIN)) CGO_ENABLED=0 go test -trimpath -buildvcs=false -count=1 -timeout 20m -v -tags cluster ./test/cluster

##@ Images

# `make load` imports every archive in this folder, including those that tests add.
IMAGES = $(BIN)/image
IMG ?= spawnery.test/operator:dev

.PHONY: mkimage
mkimage:
	@BIN=$(BIN) hack/binaries.sh mkimage >/dev/null

.PHONY: image
image: mkimage ## Build the operator's image without Docker, as bin/image/operator.tar.
	@digest=$$(BIN=$(BIN) hack/image.sh $(IMAGES)/operator.tar $(IMG)) && echo "$(IMG) $$digest"

.PHONY: image-index
image-index: mkimage ## Build the image for amd64 and arm64, and its SBOMs, in bin/image-index.
	@rm -rf $(BIN)/image-index
	@digest=$$(BIN=$(BIN) hack/image.sh $(BIN)/image-index/operator.tar $(IMG) all) && echo "$(IMG) $$digest"
	@go run ./hack/release sbom $(BIN)/image-index/operator.tar $(BIN)/image-index

.PHONY: image-check
image-check: mkimage ## Check that two builds of the image have the same digest (IMAGE_PLATFORMS=all: of the index).
	@BIN=$(BIN) hack/image-check.sh $(IMAGE_PLATFORMS)

.PHONY: test-arm64
test-arm64: image-index kube-api-binaries ## Test the image's arm64 manager, agent and proxy under qemu-user.
	@hack/debian-packages.sh qemu-user
	@BIN=$(BIN) hack/test-arm64.sh

.PHONY: load
load: ## Load the images in bin/image into every running node of the test cluster.
	@$(BIN)/testcluster $(CLUSTER_FLAGS) load $(IMAGES)/*.tar
