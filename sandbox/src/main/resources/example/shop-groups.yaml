# The three tiers of the example plan, which are also the groups of the tutorial. Apply them to cluster1.
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: crm, namespace: default}
spec:
  virtualMachines: [{name: vm-web-server}, {name: vm-database}]
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: shop, namespace: default}
spec:
  virtualMachines: [{name: prod-vm-1}, {name: prod-vm-2}]
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata:
  name: front
  namespace: production
  labels: {tier: web}
spec:
  virtualMachines: [{name: web-vm-1}, {name: web-vm-2}]
