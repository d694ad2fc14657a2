# Permissions of the tenant-manager on the quorum cluster. The ServiceAccount's name and namespace are examples. The namespace
# must match SITE_RECOVERY_NAMESPACE.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: siterecovery-tenant-manager
  namespace: site-recovery
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-tenant-manager
rules:
  # Deployments are namespaces dr-<name>.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch, create, patch, delete]
  # RBAC cannot restrict create to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [primary-kubeconfig, dr-kubeconfig, kafka-controller, kafka-reader]
    verbs: [get, patch, delete]
  # The preflight reads LINSTOR's nodes. If spec.linstor of the ProtectionZone specifies a different service name or port,
  # add it here.
  - apiGroups: [""]
    resources: [services/proxy]
    resourceNames: ["linstor-controller:3370"]
    verbs: [get]
  - apiGroups: [""]
    resources: [services]
    resourceNames: [linstor-controller]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [linstor-credentials, linstor-client-tls]
    verbs: [get]
  # Limited to these names, to detect changes.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [primary-kubeconfig, dr-kubeconfig]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [resourcequotas, serviceaccounts]
    verbs: [get, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, create, patch, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, create, patch, delete]
  # Binds this role for dedicated control planes without holding its permissions.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [siterecovery-control-plane-dedicated]
    verbs: [bind]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones]
    verbs: [get, list, watch, create, patch, delete]
  # policy-zones.yaml requires this for a change of the namespaces or the clusters.
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones/terms]
    verbs: [update]
  - apiGroups: [siterecovery.trilio.io]
    resources: [protectionzones/status]
    verbs: [patch]
  # list: checks whether a deployment is in use. patch: removes our finalizer when a deployment is removed.
  - apiGroups: [siterecovery.trilio.io]
    resources: [groupownerships, protectiongroups, failovers, testfailovers, protectionrequests, recoveryruns]
    verbs: [list, patch]
  - apiGroups: [dr.linstor.io]
    resources: [drlinstorprotectiongroups, drlinstorfailovers]
    verbs: [list, patch]
  # The preflight checks LINSTOR's tie-breakers and looks for its affinity controller.
  - apiGroups: [piraeus.io]
    resources: [linstorsatellites]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [linstor-affinity-controller]
    verbs: [list]
  # Authenticates and authorizes callers of the onboarding API.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-tenant-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-tenant-manager
subjects:
  - kind: ServiceAccount
    name: siterecovery-tenant-manager
    namespace: site-recovery
---
# Secrets for onboarding requests in progress, and the node agents' credentials.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: siterecovery-tenant-manager
  namespace: site-recovery
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch, delete]
  # Records each deletion.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: siterecovery-tenant-manager
  namespace: site-recovery
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: siterecovery-tenant-manager
subjects:
  - kind: ServiceAccount
    name: siterecovery-tenant-manager
    namespace: site-recovery
