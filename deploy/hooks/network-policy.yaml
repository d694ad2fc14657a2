# Lets hooks work in a namespace that denies ingress and egress by default. Apply it at both sites.
# Do not apply it in any other namespace: it would block all traffic to VMs that it does not list.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: from-recovery-hooks
  namespace: production
spec:
  podSelector:
    matchExpressions: [{key: siterecovery.trilio.io/hook, operator: Exists}]
  policyTypes: [Egress]
  egress:
    - to: [{podSelector: {matchLabels: {kubevirt.io: virt-launcher}}}]
    # Replace this range with the deployment's hook-cidrs, and add what job hooks call.
    - to: [{ipBlock: {cidr: 10.20.0.0/16}}]
    # DNS. OpenShift's servers listen on 5353.
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: recovery-hooks-to-vms
  namespace: production
spec:
  podSelector:
    matchLabels: {kubevirt.io: virt-launcher}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions: [{key: siterecovery.trilio.io/hook, operator: In, values: [probe, job]}]
