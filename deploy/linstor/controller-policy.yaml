# For the quorum cluster. With apiTLS, the controller's port 3370 redirects API calls to 3371, but still serves its
# metrics, which name all volumes, to anyone. This closes that port to other pods. It selects no pod but the controller's.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: site-recovery-linstor
  namespace: piraeus-datastore
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/component: linstor-controller
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 3371, protocol: TCP}]
