# Rights of the control plane on a workload cluster. The deployment's kubeconfig for this cluster uses this ServiceAccount.
# Its name and namespace are examples. Deployments that share a cluster need one ServiceAccount each.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-control-plane
  namespace: site-recovery
  annotations:
    # A deployment's kubeconfig has a token of this account, which would end with it.
    helm.sh/resource-policy: keep
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-workload
rules:
  # Identifies the physical cluster.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  # Marks, stops and starts VMs, and copies VMs and their disks' definitions to the other site. delete: only of its own
  # copies, when a VM leaves its group or a copy has to be replaced.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachines]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  # Objects that VMs refer to are copied, too. The content is read only if a protected VM refers to the object; of all others
  # only metadata is read. Without the rule for Secrets everything else works, and the condition Synced names the missing ones.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [k8s.cni.cncf.io]
    resources: [network-attachment-definitions]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [instancetype.kubevirt.io]
    resources:
      - virtualmachineinstancetypes
      - virtualmachineclusterinstancetypes
      - virtualmachinepreferences
      - virtualmachineclusterpreferences
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, list, watch, create, patch, delete]
  # Never copied. Read to check whether the class that a VM names exists.
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [get, list, watch]
  - apiGroups: [kubevirt.io]
    resources: [virtualmachineinstances]
    verbs: [list, watch]
  # Read before a VM that was switched off is started again: it may have been migrated to another cluster.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachineinstancemigrations]
    verbs: [list]
  # Compared with the sizes of VMs, so that it is known before a move whether they may start.
  - apiGroups: [""]
    resources: [resourcequotas, limitranges]
    verbs: [list]
  # delete: powers off VMs of a group with shutdown: Quiesce. Without it they shut down.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  - apiGroups: [subresources.kubevirt.io]
    resources: [virtualmachineinstances/freeze, virtualmachineinstances/unfreeze]
    verbs: [update]
  # Starts VMs with runStrategy: Manual. Without it they have Always until they run.
  - apiGroups: [subresources.kubevirt.io]
    resources: [virtualmachines/start]
    verbs: [update]
  # Cancels a pending start request before a VM is halted. Without it KubeVirt starts that VM again.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachines/status]
    verbs: [patch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, volumeattachments]
    verbs: [list, watch]
  # patch: removes DRBD's taints from nodes of the target (taintPolicy: Remove), and lets nodes of a site that returned open.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch, patch]
  # ConfigMaps that VMs refer to, and the fence. get is needed for all, because an API server refuses a binding of an
  # admission policy to parameters that its author may not read.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [get, list, create, patch, delete]
  # Groups and Failovers, their copies, and their aliases.
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups/status, failovers/status]
    verbs: [patch]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups/status, drlinstorfailovers/status]
    verbs: [patch]
  # The storage model DRBD Operator: what the operator has to do with each disk.
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch, create, patch, delete]
  # Test failovers with the storage model DRBD Operator copy disks by VolumeSnapshots.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, list, create, delete]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, create, delete]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [list]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshots]
    verbs: [get, create, delete]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotclasses]
    verbs: [list]
  # Leases show which operation has a group's lock.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
  # Test failovers. Copies of VMs live in a namespace that is made for the test and deleted with it. The account can delete
  # namespaces of these names only: add yours, if you name another one as testNamespace.
  - apiGroups: [siterecovery.trilio.io]
    resources: [testfailovers]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [testfailovers/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [create]
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [dr-test-isolated]
    verbs: [get, delete]
  # list: finds other policies that would open the test's namespace.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, create]
  # Runs the isolation check, and verification.probes[] beside the copies.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, create]
  # Asks guest agents for mounted file systems.
  - apiGroups: [subresources.kubevirt.io]
    resources: [virtualmachineinstances/filesystemlist]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-control-plane-workload
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-control-plane-workload
subjects:
  - kind: ServiceAccount
    name: siterecovery-control-plane
    namespace: site-recovery
