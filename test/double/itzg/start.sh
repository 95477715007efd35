#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs Paper or Folia from the services at DOWNLOADS_URL, and starts the double. The order of the steps, the
# shell's options and the installer's arguments are those of itzg/docker-minecraft-server 2026.12.2.

log() { echo "[init] $*"; }
fail() {
	log "[ERROR] $*"
	exit 1
}
isTrue() { [[ ${1,,} =~ ^(true|yes|on|1)$ ]]; }

export_from() {
	set -a
	# shellcheck source=/dev/null
	source "$1"
	set +a
}

loadEnvFromFile() {
	[[ -f $1 ]] || fail "Env file not found: $1"
	log "Loading env vars from $1"
	export_from "$1"
}

# scripts/start-configuration
configure() {
	set -euo pipefail
	shopt -s nullglob
	IFS=$'\n\t'
	umask "${UMASK:-0002}"
	export HOME=/data MEMORY=${MEMORY-1G}
	export INIT_MEMORY=${INIT_MEMORY-$MEMORY} MAX_MEMORY=${MAX_MEMORY-$MEMORY}
	# Spawnery also asks Modrinth, and must not reach the real one.
	export MODRINTH_API_BASE_URL=${DOWNLOADS_URL:?must be the address of the download services}
	cd /data
	if [[ ! -e eula.txt ]]; then
		isTrue "${EULA:-}" || fail 'Please accept the Minecraft EULA'
		echo eula=true >eula.txt
	fi
	if [[ ${LOAD_ENV_FROM_FILE:-} ]]; then loadEnvFromFile "$LOAD_ENV_FROM_FILE" || exit 1; fi
	export DECLARED_TYPE=${TYPE^^} DECLARED_VERSION=$VERSION
}

# scripts/start-deployPaper and scripts/start-deployFolia
install_server() {
	local project=${PAPER_PROJECT:-paper} channel=${PAPER_CHANNEL:-default} build=${PAPER_BUILD:-${PAPERBUILD:-}}
	case ${TYPE^^} in
	PAPER) ;;
	FOLIA) project=folia channel=${FOLIA_CHANNEL:-default} build=${PAPER_BUILD:-${FOLIABUILD:-$build}} ;;
	*) fail "Invalid TYPE: '$TYPE'" ;;
	esac
	export FAMILY=SPIGOT
	if [[ $PAPER_CUSTOM_JAR ]]; then
		export SERVER=$PAPER_CUSTOM_JAR
		return
	fi
	local args=(--output-directory=/data --results-file=/data/.paper.env "--project=$project" "--version=$VERSION" "--channel=$channel")
	if [[ $build ]]; then args+=("--build=$build"); fi
	if isTrue "${CLEAN_SERVER_LIBRARIES:-true}"; then args+=(--clean-libraries); fi
	mc-image-helper install-paper "${args[@]}" || fail "Failed to download $project"
	export_from /data/.paper.env
}

# scripts/start-setupModpack, which ends with the installer's exit code and no line of its own
install_plugins() {
	mkdir -p /data/plugins
	if [[ -v MODS || -v PLUGINS ]]; then
		mc-image-helper mcopy '--glob=*.jar' --scope=var-list --to=/data/plugins "${MODS:-}" "${PLUGINS:-}" || exit
	fi
	if [[ -v MODRINTH_PROJECTS ]]; then
		mc-image-helper modrinth --output-directory=/data "--world-directory=${LEVEL:-world}" "--projects=$MODRINTH_PROJECTS" \
			"--game-version=$VERSION" "--loader=${TYPE,,}" "--download-dependencies=${MODRINTH_DOWNLOAD_DEPENDENCIES:-none}" \
			"--allowed-version-type=${MODRINTH_PROJECTS_DEFAULT_VERSION_TYPE:-release}" || exit
	fi
	mc-image-helper curseforge-files --use-http2=false --default-category bukkit-plugins "${CURSEFORGE_FILES:-}" || exit
}

# download_defaults DIRECTORY FILE FILE follows scripts/start-setupEnvVariables, in which a failure is only a warning.
download_defaults() {
	local base=${PAPER_CONFIG_REPO:-$DOWNLOADS_URL/Shonz1/minecraft-default-configs/main}/$VERSION
	mc-image-helper mcopy --to "$1" --skip-existing --skip-up-to-date=false --quiet-when-skipped --ignore-missing-sources "$base/$2,$base/$3" ||
		log "[WARN] One or more default files were not available from $base/$2,$base/$3"
}

if [[ $1 != --configured ]]; then
	configure
	# The image's scripts replace each other, so only what the env file has exported has an effect.
	exec "$0" --configured "$@"
fi
shift
install_server
install_plugins
if ! isTrue "$SKIP_DOWNLOAD_DEFAULTS"; then
	download_defaults /data/config paper-global.yml paper-world-defaults.yml
	download_defaults /data bukkit.yml spigot.yml
fi
if isTrue "$SETUP_ONLY"; then
	echo "SETUP_ONLY: java -jar $SERVER"
	exit
fi
# scripts/start-finalExec
exec "${SERVER_RUNNER:-mc-server-runner}" --stop-duration "${STOP_DURATION:-60}s" -- java -jar "$SERVER" "$@"
