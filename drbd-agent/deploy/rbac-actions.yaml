# Additional permissions for a node agent with DRBD_ACTIONS=on. The namespace is an example.
# Before it runs a command, the agent confirms that the volume belongs to the deployment that requested it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-drbd-agent-actions
rules:
  # The deployment that protects the VMs in the namespace of the volume's PVC. Only metadata is read.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachines]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-drbd-agent-actions
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-drbd-agent-actions
subjects:
  - kind: ServiceAccount
    name: drbd-agent
    namespace: site-recovery
