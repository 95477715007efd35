# SPDX-License-Identifier: Apache-2.0
#
# The documentation site. `make site` builds it. Its navigation is the index in docs/README.md.
site_name: Spawnery
site_description: A Kubernetes operator for Minecraft networks
site_url: !ENV [SITE_URL, ""]
repo_url: !ENV [REPOSITORY_URL, https://github.com/spawnery/spawnery-operator]
edit_uri: edit/main/docs/
docs_dir: ../../docs
site_dir: ../../bin/site
hooks: [hooks.py]

# Installed alert rules link to this page.
not_in_nav: how-to/answer-alerts.md

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  icon:
    logo: material/cube-outline
  features:
  - content.action.edit
  - content.code.copy
  - navigation.footer
  - navigation.sections
  - navigation.tabs
  - search.highlight
  palette:
  - media: "(prefers-color-scheme: light)"
    scheme: default
    primary: teal
    toggle: {icon: material/weather-night, name: Switch to the dark theme}
  - media: "(prefers-color-scheme: dark)"
    scheme: slate
    primary: teal
    toggle: {icon: material/weather-sunny, name: Switch to the light theme}

# These make lists, anchors and diagrams work as on GitHub.
markdown_extensions:
- mdx_truly_sane_lists
- pymdownx.highlight
- pymdownx.superfences:
    custom_fences:
    - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format }
- toc:
    permalink: true
    toc_depth: 3
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
