# What the control plane may do on the quorum cluster. Name and namespace of the ServiceAccount are examples.
# Grant write access to GroupOwnerships to no other account: they decide on which site VMs run.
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
  # Kubeconfigs of the sites. list, watch: of these names only, to notice changes.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [primary-kubeconfig, dr-kubeconfig]
    verbs: [get, list, watch]
  # Credentials for spec.linstor.url of the ProtectionZone.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [linstor-credentials]
    verbs: [get]
  # delete: when a group that never moved is deleted, or when the deployment is removed.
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
  # The storage model DRBD Operator.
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
  # LINSTOR's controller, for test failovers. Another name or port of its service has to be added here, as the ProtectionZone
  # names it in spec.linstor.
  - apiGroups: [""]
    resources: [services/proxy]
    resourceNames: ["linstor-controller:3370"]
    verbs: [get, create, update, delete]
  # Leases show which operation has a group's lock.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
  # Whether the API server refuses a Failover that names another user than its author.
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
