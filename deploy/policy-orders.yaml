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
    - name: attributed
      expression: oldObject != null && variables.named != ''
  validations:
    - expression: variables.named == '' || variables.named == variables.orderer || variables.restored
      reason: Forbidden
      messageExpression: >-
        'annotation siterecovery.trilio.io/ordered-by names ' + variables.named + ', but you are '
        + request.userInfo.username + '; omit it or leave it unchanged'
    # Without its mark, the unverified name of a restored object would count.
    - expression: >-
        !variables.attributed || ['siterecovery.trilio.io/taken-on'].all(k, !(k in oldObject.metadata.annotations) ||
        oldObject.metadata.annotations[k] == oldObject.metadata.uid || k in object.metadata.annotations &&
        object.metadata.annotations[k] == oldObject.metadata.annotations[k])
      reason: Forbidden
      message: annotation siterecovery.trilio.io/taken-on of a restored object is immutable; create a new object
    # These lead from an object of the control plane to the user whose name is recorded.
    - expression: >-
        !variables.attributed || ['siterecovery.trilio.io/origin', 'siterecovery.trilio.io/origin-uid',
        'siterecovery.trilio.io/alias-of', 'siterecovery.trilio.io/run-uid', 'siterecovery.trilio.io/confirmation-uid',
        'siterecovery.trilio.io/ordered-at'].all(k, k in oldObject.metadata.annotations ? k in object.metadata.annotations
        && object.metadata.annotations[k] == oldObject.metadata.annotations[k] : !(k in object.metadata.annotations))
      reason: Forbidden
      message: the annotations that link this object to its request are immutable; leave them unchanged
    # Otherwise one user could approve a data loss in another user's request.
    - expression: >-
        !variables.attributed || has(object.spec.reprotect) == has(oldObject.spec.reprotect) && has(object.spec.shared) ==
        has(oldObject.spec.shared)
      reason: Forbidden
      message: reprotect and shared cannot be added or removed; create a new object
    - expression: >-
        oldObject == null || !has(oldObject.status) || !has(oldObject.status.state) || (has(object.spec.unattended) &&
        object.spec.unattended) == (has(oldObject.spec.unattended) && oldObject.spec.unattended)
      reason: Forbidden
      message: the run has finished, and unattended is part of its report; leave it unchanged
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ordered-by.siterecovery.trilio.io
spec:
  policyName: ordered-by.siterecovery.trilio.io
  validationActions: [Deny, Audit]
