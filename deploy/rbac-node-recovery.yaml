# For both sites: the role of a user who restarts the VMs of a dead node, with pgctl node recover or Site Manager.
# Bind it with a ClusterRoleBinding, and only to administrators: the out-of-service taint evicts the pods of all tenants.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-node-recovery
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch, update]
  # The taint restarts the VMs of all namespaces, so all groups are checked first.
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers]
    verbs: [get, list, watch]
  # A status can be stale or absent, so the VMs themselves show which groups the taint affects.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachines, virtualmachineinstances]
    verbs: [list]
  # Piraeus applies the satellite's deletionPolicy when its node gets the taint.
  - apiGroups: [piraeus.io]
    resources: [linstorsatellites]
    verbs: [get]
