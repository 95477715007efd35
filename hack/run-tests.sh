#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs one kind of test and leaves go test's own report in bin/reports. A kind
# of which no test ran fails: it would prove nothing.
#
#   hack/run-tests.sh KIND...
#
# A kind is short, unit, long, rules, edits, race, race-manager, crowd, soak, mkimage, retention, or the
# build tag of a suite.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$PWD/${BIN:-bin}
mkdir -p "$bin/reports"
if (($# > 1)); then
	status=0
	for kind; do hack/run-tests.sh "$kind" || status=1; done
	exit $status
fi
kind=$1
# The linter vets everything; to do it here again means to read all of
# Kubernetes' libraries for it, with the race detector once more.
flags=(-timeout 25m -vet=off)
format=pkgname
directory=. failed=0

# need TESTS COMMAND... runs a command that installs what some tests need. If it fails, need
# records that the tests are skipped, and returns 1. With CI=true it ends the run instead.
need() {
	local tests=$1 said
	shift
	said=$("$@" 2>&1) && return
	said=$(grep -v '^exit status' <<<"$said")
	if [[ ${CI:-} = true ]]; then
		printf 'cannot run %s, and CI=true skips nothing\n%s\n' "$tests" "$said" >&2
		exit 1
	fi
	printf 'SKIPPED: %s\n%s\n' "$tests" "$said" | tee -a "$bin/reports/skipped.txt"
	return 1
}

# select_packages KIND sets the packages to those that hack/packages.sh lists.
select_packages() {
	local listed
	listed=$(hack/packages.sh "$1") || { echo "no test has the build tag $1" >&2 && exit 1; }
	mapfile -t packages <<<"$listed"
}

# use_newest_restic puts the restic version of the default image into the PATH.
use_newest_restic() {
	BIN=$bin/newest hack/binaries.sh restic
	export PATH=$bin/newest:$PATH
}

# run_with_ginkgo SUITE PROCESSES runs a long suite of test/integration, and takes it out of the packages.
run_with_ginkgo() {
	local suite=./test/integration/$1
	mapfile -t packages < <(printf '%s\n' "${packages[@]}" | grep -vxF "$suite")
	GOMAXPROCS=1 go tool ginkgo --procs "$2" --tags envtest --vet off --timeout 25m --no-color --fail-on-empty \
		--output-dir "$bin/reports" --gojson-report "$1.json" "$suite" || failed=1
}

case $kind in
short | unit | long | race | crowd | soak | mkimage) ;;
rules | edits | race-manager) flags+=(-tags envtest) ;;
retention) flags+=(-tags restic) ;;
*)
	flags+=(-tags "$kind")
	select_packages "$kind"
	;;
esac

case $kind in
envtest | rules | edits | race-manager | worlds | olm | install | browser)
	# API servers make much garbage and keep little.
	export GOGC=300 KUBEBUILDER_ASSETS=$bin/kube
	;;&
short | unit | long | race)
	# These tests make much garbage and keep little.
	export GOGC=400
	;;&
race | race-manager)
	need "the tests with the race detector ($kind)" hack/debian-packages.sh gcc libc6-dev=gcc || exit 0
	# Kubernetes' libraries must be compiled again, which is faster without inlining and debug data.
	flags+=(-race '-gcflags='{k8s.io,sigs.k8s.io}'/...=-l -dwarf=false')
	# By default, every program that is built with the detector sleeps a second at its exit.
	export CGO_ENABLED=1 GORACE=atexit_sleep_ms=0
	;;&
short)
	flags+=(-short)
	;;&
short | unit | long)
	# The tests of a package mostly wait, so run more packages than cores. The longest starts first.
	flags+=(-p 4)
	packages=(./...)
	if [[ $kind = long ]]; then select_packages shortened; fi
	packages=(./internal/proxy "${packages[@]}")
	;;
rules)
	flags+=(-count=1)
	packages=(./test/integration/reconcilers -ginkgo.label-filter=rules -ginkgo.fail-on-empty)
	;;
edits)
	flags+=(-count=1)
	packages=(./test/integration/reconcilers -all-edits -ginkgo.label-filter=comparison -ginkgo.fail-on-empty)
	;;
race)
	packages=(./internal/{proxy,agent,channel,manager/rpc,manager/sessions,backup/runner,cli/ui,cli/mirror,cli/console}/...)
	if [[ ${WHOLE:-} ]]; then packages=(./...); fi
	if need 'the tests of backups' hack/programs.sh restic; then flags+=(-tags restic); fi
	packages=(./internal/proxy "${packages[@]}")
	flags+=(-p 3)
	;;
race-manager)
	flags+=(-count=1 -cpu 4)
	packages=(./test/integration/operator -ginkgo.fail-on-empty)
	if [[ -z ${WHOLE:-} ]]; then packages+=(-ginkgo.label-filter=lifecycle); fi
	;;
envtest)
	run_with_ginkgo reconcilers 2
	run_with_ginkgo operator 3
	# go test's cache does not notice what the suites' own processes read.
	flags+=(-count=1 -p 4)
	# Many processes share the cores. With one thread each, they waste less time on waking threads.
	export GOMAXPROCS=1
	;;
crowd)
	export SPAWNERY_EVIDENCE=1
	flags+=(-count=1)
	packages=(./internal/proxy -run 'DrainOverFiveLobbies|HeldPlayersSurvive')
	;;
mkimage) directory=tools/node packages=(./mkimage) ;;
restic) use_newest_restic ;;
retention)
	use_newest_restic
	# A trial mostly waits for restic's locks.
	flags+=(-timeout "$((10 + ${REPOSITORIES:-40}))m" -count=1 -parallel 4)
	format=testname
	packages=(./internal/backup/runner -run '^TestRetentionTrials$' -trials "${REPOSITORIES:-40}" -seed "${SEED:-0}")
	;;
worlds)
	# Two seconds of two loaded cores for a fault trial, four for an owner or crash trial, seven for a careless owner, and time to build.
	timeout=$((20 + ${TRIALS:-50} / 15 + (${OWNERS:-12} + ${CRASHES:-7}) / 7 + ${CARELESS:-6} / 4))m
	flags+=(-timeout "$timeout" -count=1)
	format=testname
	packages+=(-trials "${TRIALS:-50}" -owners "${OWNERS:-12}" -careless "${CARELESS:-6}" -crashes "${CRASHES:-7}" -seed "${SEED:-0}" -ginkgo.timeout "$timeout")
	if [[ ${REAL_RESTIC:-} ]]; then
		use_newest_restic
		packages+=(-real-restic -patience 5m)
	fi
	;;
soak)
	flags=(-timeout 2h -vet=off -count=1 -v)
	format=standard-verbose
	packages=(./internal/proxy -run '^TestSoak$' -soak "${TIME:-60s}" -seed "${SEED:-0}")
	;;
peers)
	need 'the tests with third-party clients and servers' hack/programs.sh node promtool jdk-25 mvn || exit 0
	hack/peers.sh
	hack/minestom.sh "$bin/minestom/app"
	# The examples use the newest Minestom that npm's client can join. This one is newer.
	hack/minestom.sh "$bin/minestom/newest" -Dminestom.version=2026.08.28-26.2
	export SPAWNERY_TEST_BIN=$bin
	;;
browser)
	need 'the tests of the web console' hack/browser.sh || exit 0
	flags+=(-count=1 -run TestConsole)
	;;
java)
	need 'the Java tests' hack/programs.sh jdk-25 mvn || exit 0
	JAVA_HOME=$(hack/jdk.sh)
	export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
	flags+=(-count=1)
	;;
sftp)
	need 'the tests with SFTP clients' hack/debian-packages.sh openssh-client=ssh lftp filezilla=fzsftp sshfs rclone || exit 0
	packages+=(-seeds 200)
	flags+=(-count=1)
	;;
jvms)
	need 'the tests of the heap' hack/programs.sh -into "$bin/jvms" -from conda-forge java-{8,17,21,25} || exit 0
	export SPAWNERY_TEST_BIN=$bin
	flags+=(-count=1)
	;;
scorecard | operatorhub | released | newkind | install)
	# These read what lies in bin/: the result of an earlier run proves nothing.
	export SPAWNERY_TEST_BIN=$bin
	flags+=(-count=1)
	;;
compat | tiers)
	if [[ $kind = compat ]]; then PATH=$(hack/jdk.sh)/bin:$PATH; fi
	# It builds and runs the programs, which go test's cache does not notice.
	flags+=(-count=1)
	;;
olm)
	# Both managers are built as for an image. Without the commit of the release
	# there is nothing to upgrade from, and the test says why it skips that.
	export SPAWNERY_TEST_BIN=$bin
	mkdir -p "$bin/olm"
	go build -ldflags "-s -w -X main.version=$(<VERSION)" -o "$bin/olm/manager" .
	status=0
	said=$(hack/released.sh 2>&1) || status=$?
	echo "$said"
	case $status in
	0) SPAWNERY_TEST_RELEASED=$bin/released/$(go run ./hack/release last) && export SPAWNERY_TEST_RELEASED ;;
	3) export SPAWNERY_TEST_NO_RELEASE=$said ;;
	*) exit $status ;;
	esac
	flags+=(-count=1)
	format=testname
	;;
esac

report=$bin/reports/$kind.json
# What a failed test printed is shown once: as it happens, or at the end.
hide=skipped
if [[ $format = testname ]]; then hide+=,output; fi
"$bin/gotestsum" --format $format --format-hide-empty-pkg --hide-summary=$hide \
	--jsonfile "$report" --raw-command -- go test -C $directory -json "${flags[@]}" "${packages[@]}"
go run ./hack/test-report -failed-parts $failed "$report"
