# For the quorum cluster, Kubernetes 1.30 or later. The ordered-by annotation of a request or decision must name the user
# who creates it, so that the recorded requester can be trusted. Site Recovery has the same policy on workload clusters.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ordered-by.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: Exists
    resourceRules:
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [failovers]
        scope: Namespaced
      - apiGroups: [dr.linstor.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [drlinstorfailovers]
        scope: Namespaced
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [testfailovers]
        scope: Namespaced
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [recoveryruns]
        scope: Namespaced
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [recoverydecisions]
        scope: Namespaced
  variables:
    - name: named
      expression: >-
        has(object.metadata.annotations) && 'siterecovery.trilio.io/ordered-by' in object.metadata.annotations
        ? object.metadata.annotations['siterecovery.trilio.io/ordered-by'] : ''
    - name: orderer
      expression: >-
        oldObject == null ? request.userInfo.username :
        has(oldObject.metadata.annotations) && 'siterecovery.trilio.io/ordered-by' in oldObject.metadata.annotations
        ? oldObject.metadata.annotations['siterecovery.trilio.io/ordered-by'] : ''
    # Backup tools restore objects that name other users. Those users are not recorded as the requester.
    - name: restored
      expression: >-
        oldObject == null &&
        has(object.metadata.annotations) && 'siterecovery.trilio.io/taken-on' in object.metadata.annotations
  validations:
    - expression: variables.named == '' || variables.named == variables.orderer || variables.restored
      reason: Forbidden
      messageExpression: >-
        'annotation siterecovery.trilio.io/ordered-by names ' + variables.named + ', but you are '
        + request.userInfo.username + '; omit it or leave it unchanged'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ordered-by.siterecovery.trilio.io
spec:
  policyName: ordered-by.siterecovery.trilio.io
  validationActions: [Deny, Audit]
