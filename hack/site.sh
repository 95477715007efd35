#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs a command of MkDocs, such as build or serve, for the documentation site.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bin=$(realpath -m "${BIN:-bin}")
venv=$bin/site-venv

# Keep Mermaid's major version at the one that Material for MkDocs would load itself.
mermaid_version=11.17.2
mermaid_sha256=6ad2f42c3fc26bbf9e45cbb6d11898972573ea52b33a5f4ff51952899f950ffd
export SITE_MERMAID=$bin/site-mermaid/$mermaid_sha256

# fetch_mermaid unpacks two files of the npm package. It installs no dependency and runs no script.
fetch_mermaid() {
	local work=$SITE_MERMAID.part archive=mermaid-$mermaid_version.tgz
	PATH=$PATH:$bin
	command -v npm >/dev/null || hack/programs.sh node
	rm -rf "$work"
	mkdir -p "$work"
	(
		cd "$work"
		npm pack --ignore-scripts --loglevel=error "mermaid@$mermaid_version" >/dev/null </dev/null
		sha256sum --check --quiet <<<"$mermaid_sha256  $archive"
		tar -xzf "$archive" --strip-components=1 package/dist/mermaid.min.js package/LICENSE
		rm "$archive"
	)
	mv "$work" "$SITE_MERMAID"
}

[[ -d $SITE_MERMAID ]] || fetch_mermaid
if ! cmp -s tools/site/requirements.txt "$venv/requirements.txt"; then
	python3 -c 'import ensurepip' 2>/dev/null || hack/debian-packages.sh python3-venv=python3
	python3 -m venv --clear "$venv"
	"$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile --requirement tools/site/requirements.txt
	cp tools/site/requirements.txt "$venv"
fi
NO_MKDOCS_2_WARNING=1 PYTHONPYCACHEPREFIX=$venv/cache exec "$venv/bin/mkdocs" "$@" --config-file tools/site/mkdocs.yml
