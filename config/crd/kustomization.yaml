# Only the CRDs. `make install` applies this.
resources:
- bases/spawnery.cloud_networks.yaml
- bases/spawnery.cloud_proxygroups.yaml
- bases/spawnery.cloud_servergroups.yaml
- bases/spawnery.cloud_servers.yaml
- bases/spawnery.cloud_scaleboosts.yaml
- bases/spawnery.cloud_backups.yaml
- bases/spawnery.cloud_restores.yaml
- bases/spawnery.cloud_joinrules.yaml
- bases/spawnery.cloud_externalservers.yaml
- bases/spawnery.cloud_worldassignments.yaml
# +kubebuilder:scaffold:crdkustomizeresource
