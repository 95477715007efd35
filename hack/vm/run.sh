#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Boots a stock Debian 12 under QEMU, without a network device, and runs guest.sh in it.
# The programs and images come from bin/. The guest's logs are left in bin/vm.
#
#   CGROUP=v1   boots systemd with cgroup v1 instead of Debian's default, v2
#   KEEP=1      keeps the disk, and keeps the guest running after the test
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
bin=$(realpath "${BIN:-bin}")
out=$bin/vm
cgroup=${CGROUP:-v2}
# The guest has this checkout's files in this folder.
project=/srv/spawnery

fail() {
	echo "test-vm: $*" >&2
	exit 1
}

# The mitigations of processor flaws only slow emulation down. Without tsc=reliable, the
# kernel reads the time from the emulated HPET, which is far slower.
kernel_options='root=/dev/vda rw console=ttyS0 quiet panic=-1 mitigations=off tsc=reliable systemd.debug_shell=ttyS2'
case $cgroup in
v1) kernel_options+=' systemd.unified_cgroup_hierarchy=0' ;;
v2) ;;
*) fail "CGROUP is $cgroup; use v1 or v2" ;;
esac
((EUID == 0)) || fail 'debootstrap needs root; run it with sudo'
[[ $(uname -m) = x86_64 ]] || fail "the guest runs this machine's programs, so it needs an x86_64 host"

# add_project copies the checkout, the programs and the images into the guest's files.
add_project() {
	local target=$stage$project
	mkdir -p "$target/bin/demo-images"
	git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -cT - | tar -xC "$target"
	cp -RL "$bin"/{kube,testcluster,demo} "$target/bin"
	cp "$bin"/demo-images/{operator,double}.tar "$target/bin/demo-images"
}

# add_service makes the guest run the test at boot. Its output goes to the second serial port.
add_service() {
	local units=$stage/etc/systemd/system
	cat >"$units/test-vm.service" <<-END
		[Unit]
		After=multi-user.target
		$([[ -n ${KEEP:-} ]] || printf '%s\n' SuccessAction=poweroff FailureAction=poweroff)
		[Service]
		Type=oneshot
		ExecStart=$project/hack/vm/guest.sh $cgroup
		StandardOutput=file:/dev/ttyS1
	END
	ln -s ../test-vm.service "$units/multi-user.target.wants/"
}

# make_disk builds the guest's disk. Hard links avoid a second copy of Debian, so nothing
# may change an existing file in the stage.
make_disk() {
	cp -al "$root/." "$stage"
	add_project
	add_service
	mke2fs -q -t ext4 -d "$stage" "$out/disk.img" 8G >/dev/null
	rm -rf "$stage"
}

# boot runs the guest until it powers off, and prints the output of the test.
boot() {
	timeout --foreground 2h qemu-system-x86_64 -accel tcg,thread=multi -machine q35 -smp 2 -m 4G \
		-nodefaults -nic none -display none -no-reboot -device virtio-rng-pci \
		-kernel "$root/vmlinuz" -initrd "$root/initrd.img" -append "$kernel_options" \
		-drive "file=$out/disk.img,format=raw,if=virtio,cache=unsafe" \
		-serial "file:$out/console.log" -serial stdio -serial "unix:$out/shell.sock,server=on,wait=off" </dev/null
}

root=$(hack/vm/root.sh)
stage=$(mktemp -d "$root.stage.XXXX")
trap 'rm -rf "$stage"' EXIT
rm -rf "$out"
mkdir -p "$out"
chmod 700 "$out"
make_disk

echo "Booting Debian 12 with cgroup $cgroup under emulation. $out/shell.sock is a root shell in the guest."
boot | tee "$out/test.log" || echo 'QEMU failed or ran out of time.' >&2
debugfs -R "rdump $project/bin/cluster $out" "$out/disk.img" 2>/dev/null
grep -q '^test-vm: passed' "$out/test.log" || fail "failed; the logs and the disk are in $out"
[[ -n ${KEEP:-} ]] || rm "$out/disk.img"
