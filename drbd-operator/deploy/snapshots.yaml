# KubeVirt cannot save a disk of the DRBD Operator, and reports success all the same. Restoring an older snapshot takes
# the VM off its replicated disk, and an InPlace restore deletes the PVC below DRBD. Requires Kubernetes 1.30 or later.
# Both policies are evaluated once for each DRBDVolume in the request's namespace, and never apply to other namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: drbd-operator-restores.siterecovery.trilio.io
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: drbd.io/v1alpha1, kind: DRBDVolume}
  matchConstraints:
    resourceRules:
      - {apiGroups: [snapshot.kubevirt.io], apiVersions: ["*"], operations: [CREATE], resources: [virtualmachinerestores]}
  validations:
    - expression: >-
        params.metadata.?labels[?'siterecovery.trilio.io/protected-vm'].orValue('') != object.spec.target.name
      reason: Forbidden
      message: >-
        The DRBD Operator replicates this VM's disks, and a restore could delete them. Restore into a new VM,
        or delete the VM's ProtectionRequest first
    # A restore into another VM names only the snapshot, which may be of a protected VM.
    - expression: object.spec.?volumeRestorePolicy.orValue('') != 'InPlace'
      reason: Forbidden
      message: >-
        The DRBD Operator replicates disks in this namespace, and an InPlace restore could delete one.
        Remove volumeRestorePolicy
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: drbd-operator-restores.siterecovery.trilio.io
spec:
  policyName: drbd-operator-restores.siterecovery.trilio.io
  validationActions: [Deny]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: drbd-operator-snapshots.siterecovery.trilio.io
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: drbd.io/v1alpha1, kind: DRBDVolume}
  matchConstraints:
    resourceRules:
      - {apiGroups: [snapshot.kubevirt.io], apiVersions: ["*"], operations: [CREATE], resources: [virtualmachinesnapshots]}
  validations:
    - expression: >-
        params.metadata.?labels[?'siterecovery.trilio.io/protected-vm'].orValue('') != object.spec.source.name
      message: >-
        The DRBD Operator replicates this VM's disks, so the snapshot will not contain them. Back the VM up from
        inside its guest
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: drbd-operator-snapshots.siterecovery.trilio.io
spec:
  policyName: drbd-operator-snapshots.siterecovery.trilio.io
  validationActions: [Warn]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
