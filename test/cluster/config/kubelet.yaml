apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: /run/cluster/pki/ca.crt}
authorization: {mode: Webhook}
clusterDNS: ["{{.DNS}}"]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
resolvConf: /run/config/resolv.conf
volumePluginDir: /run/kubelet-plugins
# Control groups: a folder of our own, no systemd, and version 1 where the
# machine has no other.
cgroupDriver: cgroupfs
cgroupRoot: /{{.Cgroup}}
failCgroupV1: false
enforceNodeAllocatable: []
# Lowering oom_score_adj needs CAP_SYS_RESOURCE, which root may lack in a sandbox.
oomScoreAdj: 0
failSwapOn: false
nodeStatusUpdateFrequency: {{.StatusSeconds}}s
nodeLeaseDurationSeconds: {{.LeaseSeconds}}
# The gate is off by default before Kubernetes 1.35.
featureGates: {KubeletCrashLoopBackOffMax: true}
crashLoopBackOff: {maxContainerRestartPeriod: {{.MaxRestartSeconds}}s}
{{- if not .HasOwnDisk}}
# The disk is the developer's: never delete images, never evict before it is full.
imageGCHighThresholdPercent: 100
evictionHard:
  memory.available: 50Mi
  nodefs.available: 1%
  imagefs.available: 1%
  nodefs.inodesFree: 1%
{{- end}}
