apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# IPVS is missing from many kernels of virtual machines.
mode: nftables
clientConnection: {kubeconfig: /run/cluster/pki/proxy.kubeconfig}
clusterCIDR: {{.Pods}}
hostnameOverride: {{.Node}}
oomScoreAdj: 0
# Zeros leave the machine's settings alone. The size of the table cannot be set in a network namespace.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
