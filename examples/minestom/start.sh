#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts the server that the variable GAME names: Lobby, Sumo, Guestbook or Island.
# With exec, Java receives the container's SIGTERM.
# "start.sh train" instead makes the AOT cache, with which Java starts faster.
set -e
app=$(cd "$(dirname "$0")" && cd app && pwd)

# The cache needs the same order of jars on every machine. The shell sorts them, unlike Java's own wildcard.
classpath=
for jar in "$app"/*.jar; do classpath=${classpath:+$classpath:}$jar; done

# Java 25.0.3 does not notice a changed jar, and would run the cache's old classes. So the cache is
# named after the ends of the jars, which hold the checksums of their files.
sum=$(tail -q -c 2000000 "$app"/*.jar | md5sum)
cache=$app/${sum%% *}.aot

# Cached adapters are machine code, which crashes on a processor that lacks an instruction of the
# builder's (adoptium/adoptium-support, issue 1507).
run() { exec java -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -cp "$classpath" "$@"; }

if [ "${1:-}" = train ]; then
	world=$(mktemp -d "$app/training.XXXXXX")
	trap 'rm -rf "$world"' EXIT
	export FORWARDING_SECRET=training ONLINE_MODE=false SERVER_IP=127.0.0.1 SERVER_PORT=0
	(cd "$world" && run -Xmx512m -XX:AOTCacheOutput="$cache" -Dminestom.chunk-view-distance=1 cloud.spawnery.examples.Training)
	chmod a+r "$cache"
	exit
fi

case ${GAME:=Lobby} in
Lobby | Sumo | Guestbook | Island) ;;
*)
	echo "GAME is \"$GAME\". Set it to Lobby, Sumo, Guestbook or Island." >&2
	exit 1
	;;
esac

# Java starts without a cache that is missing or does not fit. It only refuses one beside these options.
case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
*-Xshare:* | *SharedArchiveFile* | *ClassList* | *-XX:AOTCache*) cache= ;;
esac
run -XX:MaxRAMPercentage=60 ${cache:+"-XX:AOTCache=$cache"} "cloud.spawnery.examples.$GAME"
