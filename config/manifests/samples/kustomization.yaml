# The bundle's examples: config/samples with typical statuses, and a Server,
# which only the operator creates.
resources:
- ../../samples
- server.yaml
- operations.yaml
patches:
- path: status.yaml
# The examples are JSON, which drops the comment that links to the EULA.
- target:
    kind: ServerGroup
  patch: |
    - op: add
      path: /metadata/annotations/kubernetes.io~1description
      value: "acceptEula: true means that you accept the Minecraft EULA: https://aka.ms/MinecraftEULA"
