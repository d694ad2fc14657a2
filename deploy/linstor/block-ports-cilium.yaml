# The same as block-ports.yaml, for Cilium 1.16 or later.
apiVersion: cilium.io/v2
kind: CiliumClusterwideNetworkPolicy
metadata:
  name: site-recovery-linstor
spec:
  # Without this, the policy would deny all other traffic too.
  enableDefaultDeny: {egress: false, ingress: false}
  endpointSelector:
    matchExpressions:
      - {key: io.kubernetes.pod.namespace, operator: Exists}
      # Edit: the namespaces of Piraeus, of Site Recovery, and of the API server's proxy agents.
      - {key: io.kubernetes.pod.namespace, operator: NotIn, values: [piraeus-datastore, site-recovery, kube-system]}
  egressDeny:
    - toEntities: [all]
      toPorts:
        - ports: [{port: "3366", protocol: TCP}, {port: "3370", protocol: TCP}]
