# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034
#
# itzg/minecraft-server sources this file at each start, before it installs a modpack. It runs under
# set -aeu, so each assignment is exported. The container prepare writes it, and appends the calls.

# The functions are not for the game.
set +a

# The owner's own file comes first. The kubelet leaves a reference to an unset variable as it is.
spawnery_load_own_file() {
	LOAD_ENV_FROM_FILE=${SPAWNERY_OWN_ENV_FILE:-}
	if [[ $LOAD_ENV_FROM_FILE == "\$(LOAD_ENV_FROM_FILE)" ]]; then LOAD_ENV_FROM_FILE=; fi
	if [[ $LOAD_ENV_FROM_FILE ]]; then loadEnvFromFile "$LOAD_ENV_FROM_FILE" || exit 1; fi
	set -a
}

spawnery_is_server_pack() {
	local platform=${MODPACK_PLATFORM:-${MOD_PLATFORM:-}}
	[[ ${TYPE^^} =~ ^(CURSEFORGE|FTB)$ || ${platform^^} =~ ^(CURSEFORGE|FTB)$ ]]
}

# spawnery_heap DERIVED MEGABYTES INITIAL sets a size where a percentage fails. The owner's flag wins.
spawnery_heap() {
	local flags=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${JVM_XX_OPTS:-} ${JVM_OPTS:-}"
	[[ $MAX_MEMORY == "$1" ]] || return 0
	if [[ $1 != *M ]]; then
		spawnery_is_server_pack || return 0
		isTrue "${USE_MODPACK_START_SCRIPT:-true}" || return 0
	fi
	if [[ $flags =~ .*[[:space:]](-Xmx|-XX:MaxHeapSize=)([0-9]+[kKmMgG]?) ]]; then
		MAX_MEMORY=${BASH_REMATCH[2]}
	elif [[ $flags == *[[:space:]]-XX:MaxRAM* ]]; then
		if [[ $1 == *M ]]; then MAX_MEMORY=; fi
		return 0
	else
		MAX_MEMORY=$2
	fi
	if [[ $flags =~ .*[[:space:]]-Xms([0-9]+[kKmMgG]?) ]]; then
		INIT_MEMORY=${BASH_REMATCH[1]}
	elif [[ ${INIT_MEMORY:-%} == *% ]]; then
		INIT_MEMORY=$3
	fi
}

# spawnery_property KEY VALUE VARIABLE... sets a property after the pack, unless the owner has set one
# of the variables. A later line wins, so the owner's lines and earlier calls take precedence.
spawnery_property() {
	local name
	for name in "${@:3}"; do
		if [[ ${!name:-} ]]; then return 0; fi
	done
	CUSTOM_SERVER_PROPERTIES="$1=$2${CUSTOM_SERVER_PROPERTIES:+$'\n'$CUSTOM_SERVER_PROPERTIES}"
}

# spawnery_keep_configs PATTERNS keeps REMOVE_OLD_CONFIGS from deleting the prepared files.
spawnery_keep_configs() {
	REMOVE_OLD_CONFIGS_EXCLUDE=$1${REMOVE_OLD_CONFIGS_EXCLUDE:+,$REMOVE_OLD_CONFIGS_EXCLUDE}
}

# Prints the directory in which the game has run, or nothing.
spawnery_game_dir() {
	local file=./server.properties
	if spawnery_is_server_pack; then
		for file in "${FTB_BASE_DIR:-${CF_BASE_DIR:-FeedTheBeast}}"/{,*/,*/*/}eula.txt; do
			if [[ -f $file && -d ${file%/*}/mods ]]; then break; fi
		done
	fi
	if [[ -f $file ]]; then echo "${file%/*}"; fi
}

# spawnery_current KEY prints a property as it is before the pack is installed.
spawnery_current() {
	tr '\r\t' '\n ' 2>/dev/null <"$(spawnery_game_dir)/server.properties" | sed -n "s/^ *$1 *[=:] *//p" | tail -n 1
}

# spawnery_level is spawnery_property for level-name. A server pack with its own directory keeps its world.
spawnery_level() {
	local base=${FTB_BASE_DIR:-${CF_BASE_DIR:-FeedTheBeast}}
	if spawnery_is_server_pack && [[ $(find -L "$base" -maxdepth 4 -name level.dat 2>/dev/null) ]]; then return 0; fi
	spawnery_property "$@"
}

# spawnery_keep_world KEY VARIABLE... keeps an update of the pack from opening another world.
spawnery_keep_world() {
	local name
	name=$(spawnery_current "$1")
	if [[ -f $(spawnery_game_dir)/$(printf %b "${name:-world}")/level.dat ]]; then spawnery_property "$1" "${name:-world}" "${@:2}"; fi
}

# spawnery_keep_on KEY VARIABLE... keeps an update of the pack from turning a setting off.
spawnery_keep_on() {
	if [[ $(spawnery_current "$1") == [Tt][Rr][Uu][Ee] ]]; then spawnery_property "$1" true "${@:2}"; fi
}

# spawnery_keep_software DIRECTORY lets the agent set the variables that keep the installed software. If the node
# lets no program run from a volume, those of the pod's first start apply. Packwiz loads this file a second time.
spawnery_keep_software() {
	if [[ $PATH == "$1":* ]]; then return 0; fi
	eval "$("$1/agent" variables || cat "$1/variables")"
}
