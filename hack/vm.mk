# SPDX-License-Identifier: Apache-2.0

##@ Virtual machine

.PHONY: test-vm
test-vm: kube-programs kube-addons demo-go ## Run the start of the demo on Debian 12 with systemd under QEMU (CGROUP=v1, KEEP=1). It needs root.
	@hack/debian-packages.sh debootstrap qemu-system-x86=qemu-system-x86_64 e2fsprogs=mke2fs
	@BIN=$(BIN) hack/programs.sh busybox
	@BIN=$(KUBE) hack/kube-images.sh
	@go build -o $(BIN)/testcluster ./test/cluster
	@BIN=$(BIN) CGROUP='$(CGROUP)' KEEP='$(KEEP)' hack/vm/run.sh
