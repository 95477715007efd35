# The demo's network. Its lobby is Minestom, so all clients speak Minecraft 26.1.
resources:
- base
patches:
- path: servergroup_hub.yaml
- target:
    kind: ServerGroup
    name: npm
  patch: |
    - op: add
      path: /spec/env/-
      value: {name: VERSION, value: "26.1"}
