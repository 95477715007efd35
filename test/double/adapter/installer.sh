#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Comes before the installer in the PATH of itzg's image, and sends its requests for PaperMC to DOWNLOADS_URL.
# In itzg/mc-image-helper 1.84.0, no variable sets that address.
if [[ $1 == install-paper ]]; then set -- "$@" "--base-url=$DOWNLOADS_URL"; fi
exec /usr/bin/mc-image-helper "${@/#https:\/\/fill.papermc.io/$DOWNLOADS_URL}"
