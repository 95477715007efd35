#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs a command of MkDocs, such as build or serve, for the documentation site.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
venv=$(realpath -m "${BIN:-bin}")/site-venv

if ! cmp -s tools/site/requirements.txt "$venv/requirements.txt"; then
	python3 -c 'import ensurepip' 2>/dev/null || hack/debian-packages.sh python3-venv=python3
	python3 -m venv --clear "$venv"
	"$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile --requirement tools/site/requirements.txt
	cp tools/site/requirements.txt "$venv"
fi
NO_MKDOCS_2_WARNING=1 PYTHONPYCACHEPREFIX=$venv/cache exec "$venv/bin/mkdocs" "$@" --config-file tools/site/mkdocs.yml
