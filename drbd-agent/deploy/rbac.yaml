# Permissions of the node agent in its own cluster. The namespace is an example.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: drbd-agent
  namespace: site-recovery
---
# get: reads its own Node, checks whether an unreachable agent's Node still exists, and finds the peers in this cluster.
# patch: sets the taint and annotations of its own Node. RBAC cannot limit this to one Node; own-node.yaml does.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-drbd-agent
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, patch]
  # Finds the PVC of a DRBD resource that is in use at both sites, so that no guest boots on it.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-drbd-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-drbd-agent
subjects:
  - kind: ServiceAccount
    name: drbd-agent
    namespace: site-recovery
---
# Events about Nodes live in the namespace default.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: siterecovery-drbd-agent
  namespace: default
rules:
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: siterecovery-drbd-agent
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: siterecovery-drbd-agent
subjects:
  - kind: ServiceAccount
    name: drbd-agent
    namespace: site-recovery
