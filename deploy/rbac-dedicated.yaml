# Rights of a dedicated control plane, which runs one deployment, on the quorum cluster. The tenant-manager binds this role
# in the deployment's namespace to the ServiceAccount siterecovery-control-plane. It also closes that namespace to the
# network: only pods with the label app.kubernetes.io/component: control-plane may open connections.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-dedicated
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [primary-kubeconfig, dr-kubeconfig]
    verbs: [get, list, watch]
  # Credentials for spec.linstor.url of the ProtectionZone.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [linstor-credentials]
    verbs: [get]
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
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# Cluster-wide it may only read which deployments exist and which namespaces each has, because no two deployments may have
# the same namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-dedicated-neighbours
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones]
    verbs: [list, watch]
  # Whether the API server refuses a Failover that names another user than its author.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [ordered-by.siterecovery.trilio.io]
    verbs: [get]
  # LINSTOR's controller, for test failovers. Another name or port of its service has to be added here, as the ProtectionZone
  # names it in spec.linstor.
  - apiGroups: [""]
    resources: [services/proxy]
    resourceNames: ["linstor-controller:3370"]
    verbs: [get, create, update, delete]
---
# Create one of these for each deployment with a dedicated control plane. This one is for dr-prod.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-control-plane-dr-prod
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-control-plane-dedicated-neighbours
subjects:
  - kind: ServiceAccount
    name: siterecovery-control-plane
    namespace: dr-prod
