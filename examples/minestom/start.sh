#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts the server that the variable GAME names: Lobby, Sumo, Guestbook or Island.
# With exec, Java receives the container's SIGTERM.
case ${GAME:=Lobby} in
Lobby | Sumo | Guestbook | Island) ;;
*)
	echo "GAME is \"$GAME\". Set it to Lobby, Sumo, Guestbook or Island." >&2
	exit 1
	;;
esac
exec java -XX:MaxRAMPercentage=60 -cp '/app/*' "cloud.spawnery.examples.$GAME"
