resources:
- namespace.yaml
- network.yaml
- proxygroup.yaml
- servergroup_hub.yaml
- servergroup_survival.yaml
- scaleboost.yaml
- scaleboost_exact.yaml
# +kubebuilder:scaffold:manifestskustomizesamples
