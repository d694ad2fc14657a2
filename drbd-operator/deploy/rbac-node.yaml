# Permissions of the DRBD Operator's pod on each node. The namespace is an example.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: drbd-operator-node
  namespace: site-recovery
---
# It reads no Secret. The kubelet delivers each shared secret to the holder pod on the replica's node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-drbd-operator-node
rules:
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes/status]
    verbs: [update]
  # The annotations of a frontend PV say which node has the replica.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-drbd-operator-node
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-drbd-operator-node
subjects:
  - kind: ServiceAccount
    name: drbd-operator-node
    namespace: site-recovery
