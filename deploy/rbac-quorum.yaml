# Permissions of the control plane on the quorum cluster. The ServiceAccount's name and namespace are examples.
# Do not give any other account write access to GroupOwnerships: they determine the site where VMs run.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-control-plane
  namespace: site-recovery
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-quorum
rules:
  # get: identifies the physical cluster. list, watch: finds deployments.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  # The sites' kubeconfigs. list, watch: limited to these names, to detect changes.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [primary-kubeconfig, dr-kubeconfig]
    verbs: [get, list, watch]
  # Credentials for spec.linstor.url of the ProtectionZone.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [linstor-credentials]
    verbs: [get]
  # delete: when a group that has never failed over is deleted, or when the deployment is removed.
  - apiGroups: [siterecovery.trilio.io]
    resources: [groupownerships]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones]
    verbs: [list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups, failovers]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectiongroups/status, failovers/status, protectionzones/status]
    verbs: [patch]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups/status, drlinstorfailovers/status]
    verbs: [patch]
  # create, delete: for the testSchedule of groups.
  - apiGroups: [siterecovery.trilio.io]
    resources: [testfailovers]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [testfailovers/status]
    verbs: [patch]
  # Recovery plans. patch: the finalizer of a run.
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans, recoverydecisions]
    verbs: [get, list, watch]
  # create, delete: for the testSchedule of plans.
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryruns]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [recoveryplans/status, recoveryruns/status, recoverydecisions/status]
    verbs: [patch]
  # For the DRBD Operator storage model.
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionrequests, drbdreplicationpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionrequests/status, drbdreplicationpolicies/status]
    verbs: [patch]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [drbd.io]
    resources: [drbdioprotectionrequests, drbdioreplicationpolicies]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [drbd.io]
    resources: [drbdvolumes/status, drbdioprotectionrequests/status, drbdioreplicationpolicies/status]
    verbs: [patch]
  # The LINSTOR controller, for test failovers. If spec.linstor of the ProtectionZone specifies a different service name or
  # port, add it here.
  - apiGroups: [""]
    resources: [services/proxy]
    resourceNames: ["linstor-controller:3370"]
    verbs: [get, create, update, delete]
  # If the controller requires a client certificate: its address, and the certificate.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [linstor-controller]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [linstor-client-tls]
    verbs: [get]
  # Leases show which operation has a group's lock.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
  # Checks whether the API server rejects a Failover that names another user as its requester.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [ordered-by.siterecovery.trilio.io]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-control-plane-quorum
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-control-plane-quorum
subjects:
  - kind: ServiceAccount
    name: siterecovery-control-plane
    namespace: site-recovery
