#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Under the name mc-server-runner, this starts the double instead of Java, because the jars of the stand-in for the
# download services have no classes. PHASES has durations for the double's flag -paper.
exec "${0%/*}/double" "-paper=installing=0s${PHASES:+,$PHASES}" -jar "$SERVER"
