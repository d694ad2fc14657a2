# Optional permissions of the control plane on a workload cluster, for groups that set spec.include or spec.keepAddresses.
# Apply it at both sites, in addition to rbac-workload.yaml. Bind the role to the ServiceAccount of each deployment that needs it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: siterecovery-control-plane-network
rules:
  # delete: used only on its own copies, when no group includes them any more or one has to be replaced.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies, ingresses]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [k8s.cni.cncf.io]
    resources: [multi-networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [get, list, watch, create, patch, delete]
  # OpenShift requires this to set the host or the certificate of a Route.
  - apiGroups: [route.openshift.io]
    resources: [routes/custom-host]
    verbs: [create, update]
  # Networks and namespaces are never deleted.
  - apiGroups: [k8s.ovn.org]
    resources: [userdefinednetworks]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, create]
  # For the Reachable condition.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # An address is requested only if the other site can assign it.
  - apiGroups: [kubeovn.io]
    resources: [subnets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: siterecovery-control-plane-network
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: siterecovery-control-plane-network
subjects:
  - kind: ServiceAccount
    name: siterecovery-control-plane
    namespace: site-recovery
