#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Starts and stops Paper once, in the working directory, while the image is built. Paper then generates or
# converts the map, and downloads the plugins' libraries into ./libraries (PaperMC/Paper 6c8d413, LibraryLoader).
set -euo pipefail

if [[ ${ACCEPT_EULA:-} != 1 ]]; then
	echo 'The build starts the game. Read https://aka.ms/MinecraftEULA, then add --build-arg ACCEPT_EULA=1.' >&2
	exit 1
fi

work=$(mktemp -d)
touch server.properties
cp server.properties "$work"
echo eula=true >eula.txt
mkfifo "$work/console"
exec 3<>"$work/console"

timeout --kill-after=60 900 java -DbundlerRepoDir=/paper -jar /paper/paper.jar --nogui --host 127.0.0.1 <&3 |
	while IFS= read -r line; do
		echo "$line"
		if [[ $line = *'Done ('*'For help'* ]]; then
			touch "$work/started"
			echo stop >&3
		fi
	done
if [[ ! -e $work/started ]]; then
	echo 'Paper exited before it had started. Its log is above.' >&2
	exit 1
fi

# The game has written its defaults into server.properties, where they would hide those of the operator.
cp "$work/server.properties" .
rm -rf eula.txt logs "$work"
chmod -R a+rX .
