apiVersion: dr.linstor.io/v1alpha1
kind: ProtectionGroup
metadata: {name: web-tier, namespace: production}
spec:
  desiredState: running
  virtualMachines:
    - {name: web-vm-1, namespace: production}
    - {name: web-vm-2, namespace: production}
