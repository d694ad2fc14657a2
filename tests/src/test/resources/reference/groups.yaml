apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: web-tier, namespace: default}
spec:
  desiredState: running
  virtualMachines:
    - {name: vm-web-server}
    - {name: vm-database}
  replicationPolicy: {type: synchronous, remoteCluster: cluster2}
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: production-protection-group, namespace: dr-system}
spec:
  desiredState: running
  virtualMachines:
    - {name: prod-vm-1}
    - {name: prod-vm-2}
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: database-protection-group, namespace: dr-system}
spec:
  desiredState: running
  virtualMachines:
    - {name: database}
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: web-servers-protection-group, namespace: dr-system}
spec:
  desiredState: running
  virtualMachines:
    - {name: web}
