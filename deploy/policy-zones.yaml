# For the quorum cluster. A tenant administrator may edit the ProtectionZone, and RBAC cannot exclude single fields.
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
  variables:
    - name: isPlatform
      expression: authorizer.requestResource.subresource('terms').check('update').allowed()
    - name: mayRemove
      expression: authorizer.requestResource.check('delete').allowed()
    # Before and after the edit. The CRD's defaults appear as soon as any field of spec.linstor is set.
    - name: linstorServices
      expression: >-
        [oldObject, object].map(zone, has(zone.spec.linstor)
        ? [zone.spec.linstor.cluster, zone.spec.linstor.namespace, zone.spec.linstor.service]
        : ['quorum', 'piraeus-datastore', 'linstor-controller:3370'])
  validations:
    # The control plane can read the Secrets and stop the VMs of every namespace that is listed. No list means all.
    - expression: >-
        !has(oldObject.spec.namespaces) || object.spec.?namespaces == oldObject.spec.?namespaces || variables.isPlatform
        || has(object.spec.namespaces) && object.spec.namespaces.all(name, name in oldObject.spec.namespaces)
      reason: Forbidden
      message: only a platform administrator can give a deployment more namespaces
    - expression: >-
        (!has(object.spec.primary.clusterId) || object.spec.primary.?clusterId == oldObject.spec.primary.?clusterId)
        && (!has(object.spec.dr.clusterId) || object.spec.dr.?clusterId == oldObject.spec.dr.?clusterId)
        || variables.isPlatform
      reason: Forbidden
      message: only a platform administrator can change the cluster of a site, with pgctl deployment replace-site
    # The control plane calls LINSTOR with the platform's permissions, certificate and network address.
    - expression: >-
        object.spec.?linstor.?url == oldObject.spec.?linstor.?url
        && variables.linstorServices[0] == variables.linstorServices[1]
        || variables.isPlatform
      reason: Forbidden
      message: only a platform administrator can change the address of the LINSTOR controller
    # These decide what the deletion of the ProtectionZone does, and whether it ends.
    - expression: >-
        object.metadata.?finalizers == oldObject.metadata.?finalizers
        && ['siterecovery.trilio.io/force-removal', 'siterecovery.trilio.io/remove-namespace'].all(key,
        object.metadata.?annotations[?key] == oldObject.metadata.?annotations[?key])
        || variables.mayRemove
      reason: Forbidden
      message: >-
        only a platform administrator can change the finalizers of a ProtectionZone, or its annotations force-removal
        and remove-namespace
    # Kubernetes deletes an object whose owners do not exist.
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
---
# A GroupOwnership is the only record of where its group may run, and of the group's members.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: group-ownerships.siterecovery.trilio.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [siterecovery.trilio.io]
        apiVersions: ["*"]
        operations: [DELETE]
        resources: [groupownerships]
  validations:
    - expression: has(oldObject.spec.holder.unclaimed) || has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: >-
        this GroupOwnership keeps its group from running at both sites. Site Recovery removes it after you have deleted
        the ProtectionGroup. If the group is frozen, run pgctl unfreeze
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: group-ownerships.siterecovery.trilio.io
spec:
  policyName: group-ownerships.siterecovery.trilio.io
  validationActions: [Deny, Audit]
