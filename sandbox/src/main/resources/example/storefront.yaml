# A group that takes its Service, its policy and its DNS name along. Apply it to cluster1. See docs/guides/reachability.md.
apiVersion: v1
kind: Service
metadata: {name: storefront, namespace: production}
spec:
  selector: {kubevirt.io/vm: web-vm-1}
  ports: [{port: 80}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: only-http, namespace: production}
spec:
  podSelector:
    matchExpressions: [{key: kubevirt.io/vm, operator: In, values: [web-vm-1, web-vm-2]}]
  ingress: [{ports: [{port: 80}]}]
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: storefront, namespace: production}
spec:
  selector: {matchLabels: {app: storefront}}
  include: [Services, Routes, NetworkPolicies]
  dns:
    - name: shop.apps.example.com
      targets: {primary: [127.0.0.11], dr: [127.0.0.12]}
