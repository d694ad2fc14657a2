# Restricts each agent to its own Node. Requires Kubernetes 1.32 or later, where a pod's token identifies its node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: drbd-agent-own-node.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [nodes]
  matchConditions:
    - name: agents
      expression: request.userInfo.username == 'system:serviceaccount:site-recovery:drbd-agent'
  variables:
    - name: node
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/node-name' in request.userInfo.extra
        ? request.userInfo.extra['authentication.kubernetes.io/node-name'][0] : ''
  validations:
    - expression: variables.node == request.name
      reason: Forbidden
      message: a drbd-agent can only modify its own node
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: drbd-agent-own-node.siterecovery.trilio.io
spec:
  policyName: drbd-agent-own-node.siterecovery.trilio.io
  validationActions: [Deny]
