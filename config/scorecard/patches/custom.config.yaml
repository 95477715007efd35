# The tests in test/scorecard. `make bundle` replaces the image with SCORECARD_IMG.
- op: add
  path: /stages/-
  value:
    parallel: true
    tests:
    - entrypoint: [/spawnery-scorecard, descriptors]
      image: spawnery-scorecard
      labels: {suite: custom, test: descriptors}
    - entrypoint: [/spawnery-scorecard, related-images]
      image: spawnery-scorecard
      labels: {suite: custom, test: related-images}
    - entrypoint: [/spawnery-scorecard, permissions]
      image: spawnery-scorecard
      labels: {suite: custom, test: permissions}
    - entrypoint: [/spawnery-scorecard, upgrade-edges]
      image: spawnery-scorecard
      labels: {suite: custom, test: upgrade-edges}
    - entrypoint: [/spawnery-scorecard, live]
      image: spawnery-scorecard
      labels: {suite: custom, test: live}
