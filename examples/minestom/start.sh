#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts the server that the variable GAME names: Lobby or Sumo. With exec, Java
# receives the container's SIGTERM.
exec java -XX:MaxRAMPercentage=60 -cp '/app/*' "cloud.spawnery.examples.${GAME:-Lobby}"
