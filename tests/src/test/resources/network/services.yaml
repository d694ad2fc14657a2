apiVersion: v1
kind: Service
metadata: {name: plain, labels: {tier: web}}
spec:
  selector: {kubevirt.io/vm: group-1-vm-1}
  clusterIP: 10.96.7.7
  externalIPs: [192.0.2.99]
  sessionAffinity: ClientIP
  ipFamilyPolicy: PreferDualStack
  ports: [{name: http, port: 80, targetPort: 8080}, {name: dns, port: 53, protocol: UDP}]
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec:
  selector: {vm.kubevirt.io/name: group-1-vm-1}
  clusterIP: None
---
apiVersion: v1
kind: Service
metadata: {name: node-port}
spec:
  type: NodePort
  selector: {kubevirt.io/vm: group-1-vm-1}
  ports: [{port: 80, nodePort: 30080}]
---
apiVersion: v1
kind: Service
metadata:
  name: balanced
  annotations: {metallb.io/ip-allocated-from-pool: public}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {kubevirt.io/vm: group-1-vm-1}
  ports: [{port: 443}]
---
apiVersion: v1
kind: Service
metadata: {name: unrelated}
spec:
  selector: {app: other}
  ports: [{port: 80}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector:
    matchExpressions: [{key: kubevirt.io/vm, operator: Exists}]
  ingress:
    - from: [{ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.128/25]}}, {namespaceSelector: {}}]
      ports: [{port: 8000, endPort: 8080}]
  egress: [{}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: unrelated}
spec:
  podSelector: {matchLabels: {app: other}}
---
apiVersion: v1
kind: Secret
metadata: {name: web-tls}
type: kubernetes.io/tls
stringData: {tls.crt: certificate, tls.key: key}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations: {cert-manager.io/cluster-issuer: public}
spec:
  tls: [{hosts: [shop.apps.example.com], secretName: web-tls}]
  rules:
    - host: shop.apps.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: plain, port: {name: http}}}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: foreign}
spec:
  rules:
    - host: bank.example.org
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: plain, port: {name: http}}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: public, namespace: gateways}]
  hostnames: [shop.apps.example.com]
  rules: [{backendRefs: [{name: plain, port: 80}]}]
---
apiVersion: siterecovery.trilio.io/v1alpha1
kind: ProtectionGroup
metadata: {name: web}
spec:
  selector: {}
  include: [Namespace, Services, Routes, NetworkPolicies]
  keepAddresses: true
