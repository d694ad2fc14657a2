apiVersion: dr.linstor.io/v1alpha1
kind: ProtectionGroup
metadata: {name: invalid-pg, namespace: staging}
spec:
  desiredState: running
  virtualMachines:
    - {name: local-only-vm, namespace: staging}
