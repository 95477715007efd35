# The examples of the bundle: config/samples, with a status as the operator
# writes it, and one Server, which nobody creates by hand.
resources:
- ../../samples
- server.yaml
patches:
- path: status.yaml
# The examples are JSON, which drops the comment that links to the EULA.
- target:
    kind: ServerGroup
  patch: |
    - op: add
      path: /metadata/annotations/kubernetes.io~1description
      value: "acceptEula: true means that you accept the Minecraft EULA: https://aka.ms/MinecraftEULA"
