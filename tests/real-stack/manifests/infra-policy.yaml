# Sends controllers to the infra node, because the other nodes are too slow for them.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata:
  name: infra
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
    - name: of-a-deployment
      expression: >-
        has(object.metadata.ownerReferences) && object.metadata.ownerReferences.exists(o,
        o.kind == "ReplicaSet" || o.kind == "Job" && request.namespace == "kubevirt")
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: '[JSONPatch{op: "add", path: "/spec/nodeName", value: "${NODE}"}]'
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: infra
spec:
  policyName: infra
