# Optional addition to policy-orders.yaml, for Kubernetes 1.36 or later. Records the requester on every request and decision
# that has no ordered-by annotation, such as one created with kubectl apply. Apply it to each cluster where users create them.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: ordered-by.siterecovery.trilio.io
spec:
  # A failure of this policy must never block a failover.
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [failovers, testfailovers, recoveryruns, recoverydecisions]
      - apiGroups: [dr.linstor.io]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [drlinstorfailovers]
  matchConditions:
    - name: unnamed
      expression: >-
        !has(object.metadata.annotations) || !('siterecovery.trilio.io/ordered-by' in object.metadata.annotations)
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{metadata: Object.metadata{annotations: {'siterecovery.trilio.io/ordered-by': request.userInfo.username}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: ordered-by.siterecovery.trilio.io
spec:
  policyName: ordered-by.siterecovery.trilio.io
