apiVersion: dr.linstor.io/v1alpha1
kind: Failover
metadata: {name: web-tier-planned-failover, namespace: production}
spec: {protectionGroup: web-tier, targetCluster: dr-cluster, failoverType: planned, force: false}
