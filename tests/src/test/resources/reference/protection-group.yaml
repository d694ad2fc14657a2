apiVersion: dr.linstor.io/v1alpha1
kind: ProtectionGroup
metadata: {name: production-app, namespace: production}
spec:
  desiredState: running
  virtualMachines:
    - {name: app-server-1, namespace: production}
    - {name: app-server-2, namespace: production}
    - {name: database-primary, namespace: production}
