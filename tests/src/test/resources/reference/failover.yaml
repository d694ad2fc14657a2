apiVersion: dr.linstor.io/v1alpha1
kind: Failover
metadata: {name: production-app-failover-2025, namespace: production}
spec: {protectionGroup: production-app, targetCluster: dr-cluster, failoverType: planned}
