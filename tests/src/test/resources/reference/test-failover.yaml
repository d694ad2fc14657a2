apiVersion: siterecovery.trilio.io/v1alpha1
kind: TestFailover
metadata: {name: validate-web-tier, namespace: default}
spec:
  protectionGroupRef: {name: web-tier, namespace: default}
  testNamespace: dr-test-isolated
  snapshotClassName: linstor-csi-snapshot-class
  verification: {dataConsistency: true}
  cleanupPolicy: Manual
  retentionTime: 2h
