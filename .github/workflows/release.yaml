# SPDX-License-Identifier: Apache-2.0
#
# Publishes the stored release that a tag names. See docs/development/release.md.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

concurrency: release

jobs:
  ci:
    uses: ./.github/workflows/ci.yaml

  publish:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    env:
      IMAGE_TAG_BASE: ${{ vars.IMAGE_TAG_BASE }}
      TAG: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Check the settings, and read the release's Go version
        id: record
        run: |
          if [[ $IMAGE_TAG_BASE != */* ]]; then
            echo "::error::Set the repository variable IMAGE_TAG_BASE, for example to registry.example.com/spawnery-operator."
            exit 1
          fi
          record=bundles/${TAG#v}.json
          if [[ ! -f $record ]]; then
            echo "::error::$record does not exist. Tag the commit that stores the bundle."
            exit 1
          fi
          echo "go=$(jq -r '.go | ltrimstr("go")' "$record")" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          # Another version of Go builds an image with another digest.
          go-version: ${{ steps.record.outputs.go }}
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: make release-files "RELEASED=${TAG#v}" "REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"

      # skopeo reads Docker's credentials too.
      - name: Log in to the registry
        env:
          USERNAME: ${{ vars.REGISTRY_USERNAME || github.actor }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          # GitHub's token must not be sent to another party's registry, so using it is a choice.
          TOKEN: ${{ vars.REGISTRY_USES_GITHUB_TOKEN == 'true' && github.token || '' }}
        run: |
          password=${PASSWORD:-$TOKEN}
          docker login "${IMAGE_TAG_BASE%%/*}" --username "$USERNAME" --password-stdin \
            <<<"${password:?Set the secret REGISTRY_PASSWORD or the variable REGISTRY_USES_GITHUB_TOKEN.}"
      - name: Push the images, the bundle and the catalog
        working-directory: bin/release-files
        run: |
          skopeo copy --all --preserve-digests oci-archive:operator.tar "docker://$IMAGE_TAG_BASE:$TAG"
          skopeo copy oci-archive:scorecard.tar "docker://$IMAGE_TAG_BASE-scorecard:$TAG"
          docker build -f bundle.Dockerfile -t "$IMAGE_TAG_BASE-bundle:$TAG" .
          docker push "$IMAGE_TAG_BASE-bundle:$TAG"
          # A bundle is only data, but a catalog runs opm on a node. BuildKit's own image has the emulator.
          docker buildx create --driver docker-container --use
          docker buildx build --platform linux/amd64,linux/arm64 --push -f catalog.Dockerfile \
            -t "$IMAGE_TAG_BASE-catalog:$TAG" -t "$IMAGE_TAG_BASE-catalog:latest" .
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$TAG" --verify-tag --title "$TAG" --notes-file bin/release-files/notes.md bin/release-files/assets/*
