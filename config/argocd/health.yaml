# Health checks for Argo CD, as a patch for its ConfigMap argocd-cm. See docs/operations/gitops.md.
data:
  resource.customizations.health.spawnery.cloud_Network: &check |
    -- These kinds follow kstatus: Reconciling and Stalled are present only while they are True.
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator to observe the spec" }
    end
    for _, condition in ipairs(obj.status.conditions or {}) do
      if condition.type == "Stalled" and condition.status == "True" then
        return { status = "Degraded", message = condition.message }
      end
      if condition.type == "Reconciling" and condition.status == "True" then
        return { status = "Progressing", message = condition.message }
      end
    end
    return { status = "Healthy" }
  resource.customizations.health.spawnery.cloud_ProxyGroup: *check
  resource.customizations.health.spawnery.cloud_ServerGroup: *check
  resource.customizations.health.spawnery.cloud_ExternalServer: *check
  resource.customizations.health.spawnery.cloud_Backup: *check
  resource.customizations.health.spawnery.cloud_Restore: *check
