# The namespace is left out, because deleting it would delete the worlds' claims.
resources:
- network.yaml
- proxygroup.yaml
- servergroup_hub.yaml
- servergroup_survival.yaml
- scaleboost.yaml
- scaleboost_exact.yaml
# +kubebuilder:scaffold:manifestskustomizesamples
