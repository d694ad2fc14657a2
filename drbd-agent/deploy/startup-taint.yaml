# Applies the start-up taint to VMs that were scheduled before it was set. Requires Kubernetes 1.30 or later.
# A guest boots only after virt-controller has written its node into the VMI, and a denied write is retried.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: startup-taint.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: Node}
  matchConstraints:
    resourceRules:
      - apiGroups: [kubevirt.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [virtualmachineinstances, virtualmachineinstances/status]
    # The policy is evaluated once per Node, so it skips VMIs that have a node before and after the write.
    objectSelector:
      matchExpressions:
        - {key: kubevirt.io/nodeName, operator: DoesNotExist}
  matchConditions:
    - name: starts-on-this-node
      expression: >-
        has(object.status) && has(object.status.nodeName) && object.status.nodeName == params.metadata.name
        && !(has(oldObject.status) && has(oldObject.status.nodeName))
    - name: does-not-tolerate
      expression: >-
        !has(object.spec.tolerations) || !object.spec.tolerations.exists(t,
        (!has(t.key) || t.key in ['', 'siterecovery.trilio.io/not-ready'])
        && (!has(t.effect) || t.effect in ['', 'NoSchedule']))
  validations:
    - expression: >-
        !has(params.spec) || !has(params.spec.taints)
        || !params.spec.taints.exists(t, t.key == 'siterecovery.trilio.io/not-ready')
      reason: Forbidden
      messageExpression: >-
        'the VM cannot start while its node has the taint siterecovery.trilio.io/not-ready. See: kubectl describe node '
        + params.metadata.name
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: startup-taint.siterecovery.trilio.io
spec:
  policyName: startup-taint.siterecovery.trilio.io
  validationActions: [Deny]
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
