#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Runs Maven with the given arguments. Installs Maven and a JDK if they are
# missing. Runs wait for each other, because Maven's local repository has no
# lock of its own.
#
#   hack/mvn.sh -f sdk/java package
set -euo pipefail
cache=${XDG_CACHE_HOME:-$HOME/.cache}/spawnery

hack=$(dirname "${BASH_SOURCE[0]}")
"$hack/programs.sh" mvn
mvn=$(cd "$hack/.." && realpath "${BIN:-bin}/mvn")
JAVA_HOME=$("$hack/jdk.sh" 17)
export JAVA_HOME
mkdir -p "$cache"
# Maven's own runs are short, so the optimizing compiler only costs time.
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djansi.noreset=true ${MAVEN_OPTS:-}"
exec flock "$cache/maven.lock" "$mvn" --batch-mode --quiet --strict-checksums "$@"
