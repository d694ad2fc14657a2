apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionRequest
metadata: {name: protect-vm-database, namespace: dr-prod}
spec: {vmName: vm-database, vmNamespace: default, sourceCluster: cluster1}
