# Restricts the DRBD Operator's controller to its own objects. Requires Kubernetes 1.30 or later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: drbd-operator-own-objects.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [pods, persistentvolumes, persistentvolumeclaims]
      - apiGroups: [policy]
        apiVersions: [v1]
        operations: [CREATE, DELETE]
        resources: [poddisruptionbudgets]
  matchConditions:
    - name: controller
      expression: request.userInfo.username == 'system:serviceaccount:site-recovery:drbd-operator'
  variables:
    - name: isOwn
      expression: object != null && has(object.metadata.labels) && 'drbd.io/resource' in object.metadata.labels
    - name: wasOwn
      expression: oldObject != null && has(oldObject.metadata.labels) && 'drbd.io/resource' in oldObject.metadata.labels
  validations:
    # A backing PVC never has the label.
    - expression: >-
        request.operation == 'CREATE'
        || (request.operation == 'DELETE' ? variables.wasOwn : variables.isOwn == variables.wasOwn)
      reason: Forbidden
      message: the DRBD Operator can only delete objects that it created with the label drbd.io/resource
    - expression: >-
        request.resource.resource != 'persistentvolumes' || request.operation == 'DELETE'
        || (variables.isOwn && has(object.spec.local) && object.spec.local.path.matches('^/dev/drbd7[0-9]{3}$'))
      reason: Forbidden
      message: the DRBD Operator can only write PersistentVolumes for DRBD devices
    - expression: >-
        request.resource.resource != 'poddisruptionbudgets' || request.operation == 'DELETE'
        || (variables.isOwn && 'drbd.io/resource' in object.spec.selector.matchLabels)
      reason: Forbidden
      message: the DRBD Operator can only create PodDisruptionBudgets for holder pods
    - expression: >-
        request.resource.resource != 'pods' || request.operation == 'DELETE'
        || (variables.isOwn
        && has(object.spec.automountServiceAccountToken) && !object.spec.automountServiceAccountToken
        && !(has(object.spec.hostNetwork) && object.spec.hostNetwork)
        && !(has(object.spec.hostPID) && object.spec.hostPID)
        && !(has(object.spec.hostIPC) && object.spec.hostIPC)
        && !has(object.spec.initContainers)
        && object.spec.volumes.all(v, has(v.persistentVolumeClaim)
        || (has(v.secret) && v.secret.secretName.endsWith('-drbd-peer')))
        && object.spec.containers.all(c, !has(c.envFrom)
        && (!has(c.env) || c.env.all(e, !has(e.valueFrom)))
        && c.securityContext.runAsNonRoot && !c.securityContext.allowPrivilegeEscalation))
      reason: Forbidden
      message: the DRBD Operator can only create unprivileged holder pods, without a token or injected containers
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: drbd-operator-own-objects.siterecovery.trilio.io
spec:
  policyName: drbd-operator-own-objects.siterecovery.trilio.io
  validationActions: [Deny]
