apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionRequest
metadata: {name: protect-web-server, namespace: dr-operator}
spec: {vmName: web-server, vmNamespace: ledger, sourceCluster: cluster1}
