# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: groupownerships.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: GroupOwnership
    listKind: GroupOwnershipList
    plural: groupownerships
    singular: groupownership
    shortNames:
    - own
  versions:
  - name: v1alpha1
    served: true
    additionalPrinterColumns:
    - name: At
      type: string
      jsonPath: .spec.holder.at
    - name: Moving To
      type: string
      jsonPath: .spec.holder.moving.to
    - name: Epoch
      type: integer
      jsonPath: .spec.epoch
    - name: Operation
      type: string
      jsonPath: .spec.operationName
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: GroupOwnership records the active site of a ProtectionGroup and holds its failover lock. Managed by Site Recovery.
        type: object
        required:
        - spec
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
            properties:
              name:
                type: string
                maxLength: 253
          spec:
            description: Desired state.
            type: object
            properties:
              namespace:
                description: Namespace of the ProtectionGroup and its VMs.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: namespace is immutable
              group:
                description: Name of the ProtectionGroup.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                maxLength: 253
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: group is immutable
              holder:
                description: The site that owns the group and may run its VMs.
                type: object
                properties:
                  at:
                    description: The active cluster.
                    type: string
                    minLength: 1
                    maxLength: 253
                  moving:
                    description: Set while the group is failing over. Neither site may start its VMs.
                    type: object
                    properties:
                      from:
                        description: Source cluster.
                        type: string
                        minLength: 1
                        maxLength: 253
                      to:
                        description: Target cluster.
                        type: string
                        minLength: 1
                        maxLength: 253
                    required:
                    - from
                    - to
                  unclaimed:
                    description: Set until the VMs are observed running at exactly one site.
                    type: boolean
                x-kubernetes-validations:
                - rule: "(has(self.at) ? 1 : 0) + (has(self.moving) ? 1 : 0) + (has(self.unclaimed) ? 1 : 0) == 1"
                  message: "exactly one of at, moving and unclaimed must be set"
                - rule: '!has(self.unclaimed) || self.unclaimed'
                  message: unclaimed must be true or unset
              epoch:
                description: Ownership epoch. It increases with every change of holder.
                type: integer
                format: int64
                minimum: 0
              operation:
                description: UID of the Failover that holds the lock. Unset if no failover is in progress.
                type: string
                minLength: 1
                maxLength: 128
              operationName:
                description: "The Failover that holds the lock, as <namespace>/<name>."
                type: string
                maxLength: 506
              instance:
                description: Control plane instance that manages the group.
                type: object
                properties:
                  id:
                    description: Name of the instance.
                    type: string
                    minLength: 1
                    maxLength: 253
                  term:
                    description: Number of times that an instance has taken over the group.
                    type: integer
                    format: int64
                    minimum: 0
                required:
                - id
                - term
              history:
                description: "Most recent Failovers, oldest first."
                type: array
                items:
                  type: object
                  properties:
                    origin:
                      description: "Where the Failover was created, as <cluster>/<namespace>."
                      type: string
                      maxLength: 506
                    name:
                      description: Name of the Failover.
                      type: string
                      maxLength: 253
                    uid:
                      description: UID of the Failover.
                      type: string
                      maxLength: 128
                  required:
                  - origin
                  - name
                  - uid
                maxItems: 200
              meant:
                description: Pending desired state of the VMs at the active site. Cleared once it has been written to the ProtectionGroup at that site.
                type: string
                enum:
                - running
                - stopped
              leftBehind:
                description: VMs that were not recovered by a failover. They are fenced at both sites until another failover recovers them.
                type: array
                items:
                  type: string
                maxItems: 256
              fromSnapshots:
                description: "VMs that a failover has recovered from a snapshot. Each stays fenced until the control plane has given it the restored disks, and is then removed from this list."
                type: array
                items:
                  type: object
                  properties:
                    virtualMachine:
                      description: Name of the VM.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                    time:
                      description: Time when the snapshot was taken.
                      type: string
                      format: date-time
                    disks:
                      description: The disks to replace. The old ones are kept.
                      type: array
                      items:
                        type: object
                        properties:
                          pvc:
                            description: Name of the VM's PVC.
                            type: string
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                            maxLength: 253
                          restored:
                            description: Name of the PVC that pgctl restore has created from its snapshot.
                            type: string
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                            maxLength: 253
                        required:
                        - pvc
                        - restored
                      minItems: 1
                      maxItems: 256
                  required:
                  - virtualMachine
                  - time
                  - disks
                maxItems: 256
              members:
                description: "VMs that have joined the group. Each was fenced at the standby site before it was added, and stays until it has been released. Unset until the first VMs have joined."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      maxLength: 253
                    claims:
                      description: PVCs that lead to its replicated disks at either site.
                      type: array
                      items:
                        type: string
                      maxItems: 1024
                  required:
                  - name
                  - claims
                maxItems: 4096
            required:
            - namespace
            - group
            - holder
            - epoch
            x-kubernetes-validations:
            - rule: self.epoch >= oldSelf.epoch
              message: epoch must not decrease
            - rule: self.holder == oldSelf.holder || self.epoch > oldSelf.epoch
              message: epoch must increase when holder changes
            - rule: '!has(self.instance) || !has(oldSelf.instance) || self.instance.term >= oldSelf.instance.term'
              message: instance.term must not decrease
    storage: true
