#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Generates what is generated.
#
#   hack/generate.sh code       deep copies, the channel
#   hack/generate.sh manifests  CRDs, roles and dashboards
#   hack/generate.sh docs       docs/reference, and the version in the examples of the manual
#   hack/generate.sh java       the version of the Java API in pom.xml files
#   hack/generate.sh plugin     the version of the kubectl plugin
#   hack/generate.sh bundle     bundle, with make's BUNDLE_SETTINGS
#   hack/generate.sh catalog    the catalog of the stored bundles
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export CGO_ENABLED=0 GOFLAGS='-trimpath -buildvcs=false'
bin=$PWD/${BIN:-bin}

code() {
	"$bin/controller-gen" object:headerFile=hack/boilerplate.go.txt paths=./api/v1alpha1

	local generated=(api/agent/v1alpha1/*.pb.go)
	PATH=$bin:$PATH protoc --go_out=. --go_opt=paths=source_relative \
		--go-grpc_out=. --go-grpc_opt=paths=source_relative api/agent/v1alpha1/*.proto
	# Debian's and Ubuntu's compilers differ in nothing but the version they print.
	sed -i -E '/^\/\/ [-\t ]*protoc +v[0-9.]+$/d' "${generated[@]}"
}

manifests() {
	"$bin/controller-gen" crd paths=./api/v1alpha1 output:crd:dir=config/crd/bases
	go run ./hack/trim-crds config/crd/bases/*.yaml
	"$bin/controller-gen" rbac:roleName=spawnery-manager-role paths=./controllers/... output:rbac:dir=config/rbac
	go run ./hack/split-roles config/rbac/role.yaml config/namespaced/cluster/roles.yaml
	go run ./hack/dashboards config/grafana
}

# pod_flags prints a page with the help of the programs that run in pods.
pod_flags() {
	local program
	printf '%s\n' '<!-- Generated from the help of cmd/agent and cmd/proxy by make docs. -->' '# Flags of agents and proxies' '' \
		'The manager sets these flags. Those of `agent run` also apply to `agent install`, `agent template` and `agent prepare`.' \
		'`agent rcon -- COMMAND` sends one game command, and prints JSON with the field `answer` or `error`.'
	for program in 'agent run' 'agent rcon' 'agent serve' proxy; do
		printf '\n## %s\n\n```text\n' "$program"
		# Other lines name the temporary binary, or come from go.
		go run ./cmd/$program --help 2>&1 | grep '^  ' | expand -t 4
		echo '```'
	done
}

docs() {
	local log
	log=$(mktemp)
	"$bin/crd-ref-docs" --source-path=api/v1alpha1 --config=hack/crd-ref-docs/config.yaml \
		--templates-dir=hack/crd-ref-docs/templates --renderer=markdown --max-depth=20 \
		--output-path=docs/reference/api.md >"$log" 2>&1 || { cat "$log" >&2; return 1; }
	rm -f "$log"
	go run ./hack/reference-docs docs/reference
	pod_flags >docs/reference/pod-flags.md
	grep -rl 'spawnery-operator, newTag: v' docs | xargs sed -i -E "s|(spawnery-operator, newTag: v)[0-9.]+|\1$(<VERSION)|"
	sed -i -E "s|(spawnery-operator-)[0-9.]+(\.tgz)|\1$(<VERSION)\2|" docs/getting-started/install.md
}

java() {
	sed -i -E "/<artifactId>spawnery-api</{n;s|<version>.*<|<version>$(<VERSION)<|}" sdk/java/pom.xml
	sed -i -E "s|<spawnery.version>.*</|<spawnery.version>$(<VERSION)</|" examples/minestom/pom.xml
}

plugin() { sed -i -E "s|^(const source = ).*|\1\"$(<VERSION)\"|" internal/cli/version/client.go; }

bundle() { env $BUNDLE_SETTINGS hack/bundle.sh; }

# Where the released bundles are is no setting.
catalog() { IMAGE_TAG_BASE=ghcr.io/spawnery/spawnery-operator hack/catalog.sh catalog >/dev/null; }

for part in "$@"; do "$part"; done
