# Permissions of the control plane on a workload cluster. The deployment's kubeconfig for this cluster uses this ServiceAccount.
# Its name and namespace are examples. Deployments that share a cluster need one ServiceAccount each.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-control-plane
  namespace: site-recovery
  annotations:
    # Deleting this account would invalidate the token in the deployment's kubeconfig.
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
  # The start guard: one label and three annotations on each namespace that has groups. Also the Pod Security level
  # of a test's namespace.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, patch]
  # Marks, stops and starts VMs, and syncs VMs and their storage resources to the other site. delete: used only on its own
  # copies, when a VM leaves its group or a copy has to be replaced.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachines]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  # Objects that VMs refer to are synced too. Content is read only if a protected VM refers to the object; otherwise only
  # metadata is read. Without the rule for Secrets everything else works, and the Synced condition lists the missing Secrets.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch, create, patch, delete]
  # Also creates the isolated networks of a test with keepNetworks.
  - apiGroups: [k8s.cni.cncf.io]
    resources: [network-attachment-definitions]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [instancetype.kubevirt.io]
    resources: [virtualmachineinstancetypes, virtualmachinepreferences]
    verbs: [get, list, watch, create, patch, delete]
  # Never synced, because all namespaces share them. A VM starts from its revision of them, which is synced.
  - apiGroups: [instancetype.kubevirt.io]
    resources: [virtualmachineclusterinstancetypes, virtualmachineclusterpreferences]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, list, watch, create, patch, delete]
  # Never synced. Read to check that the class a VM refers to exists.
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [get, list, watch]
  - apiGroups: [kubevirt.io]
    resources: [virtualmachineinstances]
    verbs: [list, watch]
  # Read before a stopped VM is restarted, because it may have been migrated to another cluster.
  - apiGroups: [kubevirt.io]
    resources: [virtualmachineinstancemigrations]
    verbs: [list]
  # Read before a stopped VM is restarted, because it may have been stopped for a restore.
  - apiGroups: [snapshot.kubevirt.io]
    resources: [virtualmachinerestores]
    verbs: [list]
  # The groups' spec.snapshots. delete: used only on the snapshots of a schedule.
  - apiGroups: [snapshot.kubevirt.io]
    resources: [virtualmachinesnapshots]
    verbs: [get, list, create, delete]
  # Compared with VM sizes before a failover and during a test, to check that the VMs will be allowed to start.
  - apiGroups: [""]
    resources: [resourcequotas, limitranges]
    verbs: [list]
  # delete: powers off the VMs of a group with shutdown: Quiesce. Without it, they shut down gracefully.
  # patch: annotates the pods of protected VMs, so that LINBIT's HA controller does not evict them.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, patch, delete]
  - apiGroups: [subresources.kubevirt.io]
    resources: [virtualmachineinstances/freeze, virtualmachineinstances/unfreeze]
    verbs: [update]
  # Starts VMs with runStrategy: Manual. Without it, they are set to Always until they are running.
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
  # Read before a planned failover, to check that the target's nodes have LINSTOR's CSI driver.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [list]
  # patch: removes DRBD's taints from target nodes (taintPolicy: Remove), and releases disks from the start-up taint.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch, patch]
  # ConfigMaps that VMs refer to, and the fence. get cannot be limited by name, because the API server rejects an admission
  # policy binding whose author cannot read its parameters.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [get, list, watch, create, patch, delete]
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
  # For the LINSTOR storage model: the preflight checks the satellites' connections and placement properties.
  - apiGroups: [piraeus.io]
    resources: [linstorsatellites]
    verbs: [list]
  # For the DRBD Operator storage model: the desired state of each disk.
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch, create, patch, delete]
  # With the DRBD Operator storage model, test failovers copy disks through VolumeSnapshots.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, list, create, delete]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, create, delete]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [list]
  # Those tests, and the scheduled snapshots of LINSTOR's consistency groups, take several disks at one instant.
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshots]
    verbs: [get, list, create, delete]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotclasses]
    verbs: [list]
  # Leases show which operation has a group's lock.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  # list: used only in the namespace of a failed test failover, to keep its cause.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, list]
  # Test failovers. The test VMs run in a namespace that is created for the test and deleted afterwards. The account can delete
  # only the namespaces listed here, so if you set a different testNamespace, add it.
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
  # list: finds other policies that would break the isolation of the test namespace.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, create]
  # Runs the isolation check and verification.probes[] next to the test VMs, and the hooks of RecoveryPlans.
  # patch: stops the hook of a run that is cancelled.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, create, patch]
  # Reads the template of a job hook.
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get]
  # Copies Services into the namespace of a plan's test.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, create]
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
