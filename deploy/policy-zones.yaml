# For the quorum cluster, Kubernetes 1.30 or later. Kubernetes deletes an object whose owners do not exist, so a tenant
# administrator who could add an owner to a ProtectionZone could remove the deployment without the delete permission.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zone-owners.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [protectionzones]
  validations:
    - expression: >-
        !has(object.metadata.ownerReferences) || has(oldObject.metadata.ownerReferences)
        && object.metadata.ownerReferences.all(owner, owner in oldObject.metadata.ownerReferences)
      reason: Forbidden
      message: the owners of a ProtectionZone can be set only when it is created; leave ownerReferences unchanged
    # Groups record their active site by name, so the other cluster would count as active without a failover.
    - expression: >-
        object.spec.primary.name != oldObject.spec.dr.name && object.spec.dr.name != oldObject.spec.primary.name
      reason: Forbidden
      message: a site cannot take the name of the other site; to run the VMs there, fail them over
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zone-owners.siterecovery.trilio.io
spec:
  policyName: zone-owners.siterecovery.trilio.io
  validationActions: [Deny, Audit]
