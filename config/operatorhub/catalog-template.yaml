# Lists the bundles of the file-based catalog and their channels. The template
# generates a channel for each major version, and the upgrade edges.
# The catalog in bin/ also contains the bundle of the working tree.
schema: olm.semver
generateMajorChannels: true
generateMinorChannels: false
candidate:
  bundles:
  - image: IMAGE_TAG_BASE-bundle:v0.8.0
  - image: WORKING_TREE
stable:
  bundles:
  - image: IMAGE_TAG_BASE-bundle:v0.8.0
  - image: WORKING_TREE
