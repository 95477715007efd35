# SPDX-License-Identifier: Apache-2.0
#
# Fails when Minecraft, Paper, itzg's image or restic has a new release. See docs/development/release.md.
name: Upstream releases

on:
  schedule:
    - cron: '29 5 * * 3'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  compare:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.27'
          check-latest: true
      # With STRICT, an unreachable publisher also fails the job.
      - env:
          GITHUB_TOKEN: ${{ github.token }}
        run: make upstream STRICT=1 "REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
