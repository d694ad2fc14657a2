# Serves HTTPRoutes, without the Gateway API's validation.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: httproutes.gateway.networking.k8s.io
  annotations: {api-approved.kubernetes.io: "unapproved, for tests"}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {kind: HTTPRoute, plural: httproutes}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: [{name: Hostnames, type: string, jsonPath: .spec.hostnames}]
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
