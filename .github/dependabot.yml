# SPDX-License-Identifier: Apache-2.0
#
# docs/development/ci.md says which updates need a manual step.
# The options follow github/docs 00605c1, dependabot-options-reference.md.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      # A dependency joins the first group that matches.
      kubernetes: {patterns: ['k8s.io/*', 'sigs.k8s.io/*']}
      go: {patterns: ['*']}

  # Most tools are indirect requirements, so they must be named.
  - package-ecosystem: gomod
    directories: [/tools, /tools/workflows]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      go-tools: {patterns: ['*']}
    allow:
      - dependency-type: direct
      - {dependency-name: github.com/elastic/crd-ref-docs, dependency-type: all}
      - {dependency-name: github.com/rhysd/actionlint, dependency-type: all}
      - {dependency-name: golang.org/x/vuln, dependency-type: all}
      - {dependency-name: google.golang.org/grpc/cmd/protoc-gen-go-grpc, dependency-type: all}
      - {dependency-name: google.golang.org/protobuf, dependency-type: all}
      - {dependency-name: gotest.tools/gotestsum, dependency-type: all}
      - {dependency-name: sigs.k8s.io/controller-tools, dependency-type: all}
      - {dependency-name: sigs.k8s.io/kustomize/kustomize/v5, dependency-type: all}

  # These modules build the versions of Kubernetes, containerd and OLM that the tests run. Most must also
  # share the operator's libraries (hack/pins). The limit of 0 allows only security updates.
  - package-ecosystem: gomod
    directories: [/tools/crdify, /tools/kube, /tools/kube-router, /tools/node, /tools/olm, /tools/olm-v1,
      /tools/operator-sdk, /tools/operator-sdk/ansible-stub, /tools/restic]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    open-pull-requests-limit: 0

  - package-ecosystem: maven
    directories: [/sdk/java, /examples/minestom, /test/javareaders, /test/peers/minimessage, /tools/checkstyle]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      maven: {patterns: ['*']}
    ignore:
      # The Java API is built from this repository.
      - dependency-name: 'cloud.spawnery:*'
      # Each release supports one Minecraft version, which the test clients must support too.
      - dependency-name: 'net.minestom:minestom'
      # The tests read files with the game's versions of these libraries.
      - dependency-name: 'org.yaml:snakeyaml'
      - dependency-name: 'com.google.code.gson:gson'

  - package-ecosystem: npm
    directories: [/test/browser, /tools/eslint]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      npm: {patterns: ['*']}

  - package-ecosystem: npm
    directories: [/test/peers]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      minecraft-peers: {patterns: ['*']}

  - package-ecosystem: pip
    directories: [/tools/site]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      site: {patterns: ['*']}

  - package-ecosystem: github-actions
    directories: [/]
    schedule: {interval: monthly}
    commit-message: {prefix: deps}
    groups:
      actions: {patterns: ['*']}
