# For all three clusters, if their network plugin has AdminNetworkPolicies, as OpenShift's does. LINSTOR's API and
# satellites have no login, so this keeps pods and the guests on the pod network from connecting to them.
# It affects no other port, and no pod on the host network.
apiVersion: policy.networking.k8s.io/v1alpha1
kind: AdminNetworkPolicy
metadata:
  name: site-recovery-linstor
spec:
  priority: 17
  subject:
    namespaces:
      matchExpressions:
        # Edit: the namespaces of Piraeus, of Site Recovery, and of the API server's proxy agents.
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: [piraeus-datastore, site-recovery, kube-system]}
  egress:
    - name: linstor
      action: Deny
      to:
        - namespaces: {}
        - nodes: {}
        - networks: [0.0.0.0/0, "::/0"]
      ports:
        - portNumber: {protocol: TCP, port: 3366}
        - portNumber: {protocol: TCP, port: 3370}
