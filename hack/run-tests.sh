#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs one kind of test and leaves go test's own report in bin/reports. A kind
# of which no test ran fails: it would prove nothing.
#
#   hack/run-tests.sh KIND...
#
# The kinds are unit, race, norace, imports, restic, env, worlds, soak, peers, javasdk,
# browser, scorecard, operatorhub, released, compat, newkind, install and olm.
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
backups=./internal/backup/runner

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

case $kind in
env | worlds | olm | browser)
	# API servers make much garbage and keep little.
	export GOGC=300 KUBEBUILDER_ASSETS=$bin/kube
	;;&
olm | install) export KUBEBUILDER_ASSETS=$bin ;;&
unit | race | norace | env)
	listed=$(hack/packages.sh "$kind")
	mapfile -t packages <<<"$listed"
	# The tests of a package mostly wait, so run more packages than cores.
	flags+=(-p 4)
	;;&
unit | race)
	# These tests make much garbage and keep little.
	export GOGC=400
	;;&
unit)
	if need 'the tests of backups' hack/programs.sh restic; then packages=("$backups" "${packages[@]}"); fi
	;;
race)
	if need 'the race detector; its tests run without it' hack/debian-packages.sh gcc libc6-dev=gcc; then
		flags+=(-race)
		# By default, every program that is built with the detector sleeps a second at its exit.
		export CGO_ENABLED=1 GORACE=atexit_sleep_ms=0
	fi
	;;
env)
	# go test's cache does not notice what the suites' own processes read.
	flags+=(-count=1)
	# Some twenty processes share the cores. With one thread each, they waste less time on waking threads.
	export GOMAXPROCS=1
	;;
norace) flags+=(-run '^TestNoRace') ;;
imports) packages=(./hack/imports) ;;
restic)
	hack/programs.sh -into "$bin/newest" -from conda-forge restic
	export PATH=$bin/newest:$PATH
	packages=("$backups")
	;;
worlds)
	# Two seconds of two loaded cores for a trial, and time to build.
	timeout=$((20 + ${TRIALS:-50} / 15))m
	flags=(-timeout "$timeout" -vet=off -count=1)
	format=testname
	packages=(./test/integration/worlds -trials "${TRIALS:-50}" -seed "${SEED:-0}" -ginkgo.timeout "$timeout")
	;;
soak)
	flags=(-timeout 2h -vet=off -count=1 -v)
	format=standard-verbose
	packages=(./internal/proxy -run '^TestSoak$' -soak "${TIME:-10m}" -seed "${SEED:-0}")
	;;
peers)
	need 'the tests with third-party clients and servers' hack/programs.sh node promtool jdk-25 mvn || exit 0
	hack/peers.sh
	hack/minestom.sh "$bin/minestom/app"
	# The examples use the newest Minestom that npm's client can join. This one is newer.
	hack/minestom.sh "$bin/minestom/newest" -Dminestom.version=2026.08.28-26.2
	export SPAWNERY_TEST_BIN=$bin
	packages=(./test/peers/...)
	;;
browser)
	need 'the tests of the web console' hack/browser.sh || exit 0
	flags+=(-count=1 -run TestConsole)
	packages=(./test/browser)
	;;
javasdk)
	need 'the Java tests' hack/programs.sh jdk-17 mvn || exit 0
	JAVA_HOME=$(hack/jdk.sh 17)
	export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
	flags+=(-count=1)
	packages=(./test/javasdk ./test/javareaders)
	;;
scorecard | operatorhub | released | newkind | install)
	# These read what lies in bin/: the result of an earlier run proves nothing.
	export SPAWNERY_TEST_BIN=$bin
	flags+=(-count=1)
	packages=("./test/packaging/$kind")
	if [[ $kind = newkind ]]; then packages=(./test/newkind); fi
	if [[ $kind = scorecard ]]; then packages+=(./test/scorecard/checks); fi
	;;
compat)
	# It builds and runs the programs, which go test's cache does not notice.
	flags+=(-count=1)
	packages=(./test/compat)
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
	packages=(./test/packaging/olm)
	;;
esac

report=$bin/reports/$kind.json
# What a failed test printed is shown once: as it happens, or at the end.
hide=skipped
if [[ $format = testname ]]; then hide+=,output; fi
"$bin/gotestsum" --format $format --format-hide-empty-pkg --hide-summary=$hide \
	--jsonfile "$report" --raw-command -- go test -json "${flags[@]}" "${packages[@]}"
go run ./hack/test-report "$report"
