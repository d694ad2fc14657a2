# Permissions on the quorum cluster for a dedicated control plane, which runs one deployment. The tenant-manager binds this role
# to the siterecovery-control-plane ServiceAccount in the deployment's namespace. It also isolates that namespace on the
# network: only pods labeled app.kubernetes.io/component: control-plane can open connections.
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
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# Cluster-wide, it can only read which deployments exist and which namespaces each protects, because two deployments must not
# protect the same namespace.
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
  # Checks whether the API server rejects a Failover that names another user as its requester.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [ordered-by.siterecovery.trilio.io]
    verbs: [get]
---
# Access to one LINSTOR controller. Bind it with a RoleBinding in the controller's namespace, and only for a deployment whose
# disks are there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-linstor
rules:
  # If spec.linstor of the ProtectionZone specifies a different service name or port, add it here.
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
