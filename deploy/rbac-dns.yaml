# Optional permissions of the control plane on the quorum cluster, for groups that set spec.dns.
# Do not give tenants write access to DNSEndpoints: external-dns publishes any name that they contain.
# For a dedicated control plane, bind this role with a RoleBinding in the deployment's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-dns
rules:
  - apiGroups: [externaldns.k8s.io]
    resources: [dnsendpoints]
    verbs: [list, watch, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-control-plane-dns
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-control-plane-dns
subjects:
  - kind: ServiceAccount
    name: siterecovery-control-plane
    namespace: site-recovery
