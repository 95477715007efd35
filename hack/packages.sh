#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Lists the Go packages of a kind of test.
#
#   hack/packages.sh race     the concurrent ones without client-go, which would
#                             take minutes to compile again
#   hack/packages.sh norace   of these, the ones with a test named TestNoRace...
#   hack/packages.sh unit     the others that need nothing but Go
#   hack/packages.sh env      those that start an API server, and need no more
#   hack/packages.sh changed  those with changes since the main branch
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# tested lists packages with tests, each with what they import. Those in test/
# that need more than an API server have targets of their own.
tested() {
	go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} {{join .Imports " "}} | {{join .Deps " "}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}' ./...
}
elsewhere='^github.com/spawnery/spawnery-operator/(test/|hack/imports |internal/backup/runner )'
needs_more='^github.com/spawnery/spawnery-operator/test/(packaging/e2eolm|packaging/olm|packaging/install|integration/worlds|browser) '
needs_api_server=' github.com/spawnery/spawnery-operator/internal/testing/testenv( |$)'
concurrent='^[^|]* (sync|net|net/http|google.golang.org/grpc)( |\|)'
clients=' (k8s.io/client-go|sigs.k8s.io/controller-runtime)[ /]'

race() { tested | { grep -vE "$needs_api_server|$elsewhere|$clients" || true; } | { grep -E "$concurrent" || true; } | cut -d' ' -f1; }

# changed lists the directories of changed Go files that still exist.
changed() {
	local base
	base=$(git merge-base HEAD origin/main 2>/dev/null || git merge-base HEAD main 2>/dev/null || git rev-parse HEAD)
	{
		git diff --name-only "$base"
		git ls-files -o --exclude-standard
	} | grep '\.go$' | grep -v '^tools/' | xargs -r -n1 dirname | sort -u |
		while read -r directory; do
			if compgen -G "$directory/*.go" >/dev/null; then go list "./$directory"; fi
		done
}

case $1 in
unit)
	# The longest starts first. It mostly waits, and would leave the cores idle at the end.
	go list ./internal/proxy
	tested | { grep -vE "$needs_api_server|$elsewhere|^[^ ]*/internal/proxy " || true; } | cut -d' ' -f1 | grep -vxFf <(race)
	# Those of its tests that need a cluster skip themselves.
	go list ./test/cluster
	go list ./test/proxybench
	;;
race) race ;;
norace) grep -rl --include='*_test.go' '^func TestNoRace' internal cmd | xargs dirname | sort -u | sed 's|^|./|' ;;
env)
	# The longest suites start first.
	go list ./test/integration/{reconcilers,operator,doctor,manager}
	tested | { grep -E "$needs_api_server" || true; } | { grep -vE "$needs_more|^[^ ]*/integration/(reconcilers|operator|doctor|manager) " || true; } | cut -d' ' -f1
	;;
changed) changed ;;
*)
	echo "packages: no kind $1" >&2
	exit 1
	;;
esac
