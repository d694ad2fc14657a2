# Permissions of the DRBD Operator's controller. The namespace is an example.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: drbd-operator
  namespace: site-recovery
---
# RBAC cannot limit these rules to the operator's own objects; own-objects.yaml does.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-drbd-operator
rules:
  # patch: the finalizer.
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch, patch]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes/status]
    verbs: [update]
  # update: the labels and owners of backing PVCs, and the annotations of frontend PVs.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, update, delete]
  # A backing PVC gets its Namespace as a second owner, so that it outlives its VM.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # Holder pods. list also finds the node where a VM runs.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, create, delete]
  # They keep a drain from evicting the holder pod of a running VM.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, delete]
  # A node's labels, and whether it is cordoned or has restarted.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # The binding mode and the topology of a class.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get]
  # Why a PVC gets no volume.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-drbd-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-drbd-operator
subjects:
  - kind: ServiceAccount
    name: drbd-operator
    namespace: site-recovery
