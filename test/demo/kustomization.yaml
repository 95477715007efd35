# The demo's network. Its lobby is Minestom, so all clients speak Minecraft 26.1.
resources:
- double
patches:
- path: servergroup_hub.yaml
