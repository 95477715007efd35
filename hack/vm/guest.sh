#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs in the virtual machine of run.sh. It starts the cluster, runs the demo until the
# first player has joined, and checks that `make demo-down` leaves nothing behind.
#
#   hack/vm/guest.sh v1|v2
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export HOME=/root KUBECONFIG=$PWD/bin/cluster/kubeconfig
cgroup=$1
cluster=(bin/testcluster -bin bin/kube -folder bin/cluster)

step() { printf '\n== %d s: %s\n' $SECONDS "$*"; }

fail() {
	echo "test-vm: $*"
	exit 1
}

# machine_state prints everything that the cluster must leave as it was.
machine_state() {
	# Kernel threads and the workers of udev come and go. A service that waits to start has
	# its name in parentheses.
	ps --no-headers -o comm,pidns,netns,mntns --deselect --ppid 2 -p 2 |
		sed -E 's/[()]//g; s/ +/ /g; /^(udev-worker|ps|sed|sort|guest\.sh) /d; s/^/process /' | sort -u
	ip netns list | sed 's/^/namespace /'
	ip -brief link | sed 's/^/link /'
	ip route show table all | sed 's/^/route /'
	nft list ruleset | sed 's/^/firewall /'
	findmnt --raw --noheadings --output TARGET,FSTYPE | sed 's/^/mount /'
	sysctl vm.overcommit_memory kernel.panic kernel.panic_on_oops net.ipv4.ip_forward
	# With cgroup v1, systemd creates and removes groups for its units in each controller as it likes.
	find /sys/fs/cgroup -type d -not -regex '.*\.\(slice\|service\|scope\|mount\|socket\)' | sort
	if [[ $cgroup = v2 ]]; then echo "controllers $(</sys/fs/cgroup/cgroup.subtree_control)"; fi
}

check_machine() {
	local -A types=([v1]=tmpfs [v2]=cgroup2fs)
	echo "Debian $(</etc/debian_version), Linux $(uname -r), $(systemctl --version | sed -n 1p)"
	[[ $(stat -fc %T /sys/fs/cgroup) = "${types[$cgroup]}" ]] || fail "the guest does not use cgroup $cgroup"
	[[ $(ls /sys/class/net) = lo ]] || fail 'the guest has a network device'
	echo "cgroup $cgroup, and no network device"
	"${cluster[@]}" check
}

run_demo() {
	step 'Start the cluster'
	"${cluster[@]}" up || return
	# Installing a package does this, too. The pods of the demo need the controllers afterwards.
	step 'Reload systemd, which resets the cgroup controllers'
	systemctl daemon-reload || return
	if [[ $cgroup = v2 ]]; then grep -w cpuset /sys/fs/cgroup/spawnery-0-n1/cgroup.controllers || return; fi
	step 'Install the operator and connect a player'
	# The emulated API server can stall for longer than the 10 seconds in which a leader must
	# renew its lease. The demo has one manager, so this copy of the manifest needs no election.
	sed -i '/- --leader-elect$/d' config/manager/manager.yaml
	bin/demo -short -patience 10 -load "${cluster[*]} load" || return
	"${cluster[@]}" status
}

step 'Check the machine'
# A timer would start processes that the comparison takes for leftovers.
systemctl stop '*.timer' cron.service
before=$(machine_state)
check_machine

demo=passed
if ! run_demo; then
	demo=failed
	bin/kube/kubectl get pods,events --all-namespaces || true
fi
during=$(machine_state)

step 'Run make demo-down'
env -u KUBECONFIG make demo-down
after=$(machine_state)
diff <(echo "$before") <(echo "$after") || fail 'make demo-down did not restore the lines above'
[[ $demo = passed ]] || fail 'the demo failed'
for kind in process namespace link route mount /sys/fs/cgroup; do
	added=$(grep -vxFf <(echo "$before") <<<"$during" | grep -c "^$kind") || fail "the comparison did not see the cluster's $kind"
	echo "$kind: $added added by the cluster, and none left"
done
echo "test-vm: passed in $SECONDS s"
