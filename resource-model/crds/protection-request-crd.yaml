# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: protectionrequests.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: ProtectionRequest
    listKind: ProtectionRequestList
    plural: protectionrequests
    singular: protectionrequest
    shortNames:
    - pr
    - protect
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: VM
      type: string
      jsonPath: .spec.vmName
      priority: 1
    - name: Namespace
      type: string
      jsonPath: .spec.vmNamespace
      priority: 1
    - name: Message
      type: string
      jsonPath: .status.message
      priority: 1
    schema:
      openAPIV3Schema:
        description: ProtectionRequest replicates the disks of one VM with the DRBD Operator. Deleting it returns the VM to unreplicated disks.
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
              vmName:
                description: Name of the VirtualMachine.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                minLength: 1
                maxLength: 253
              vmNamespace:
                description: Namespace of the VirtualMachine.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                minLength: 1
                maxLength: 63
              sourceCluster:
                description: "Cluster where the VM runs, as named in the DRBDReplicationPolicy."
                type: string
                minLength: 1
                maxLength: 253
            required:
            - vmName
            - vmNamespace
            - sourceCluster
            x-kubernetes-validations:
            - rule: self == oldSelf
              message: "spec is immutable: delete this ProtectionRequest, which returns the VM to unreplicated disks, and create a new one"
          status:
            description: Most recently observed state.
            type: object
            properties:
              phase:
                description: Current phase of protecting the VM.
                type: string
                enum:
                - Pending
                - Validating
                - CreatingDRBD
                - Syncing
                - ReadyToActivate
                - Activating
                - Protected
                - Failed
              message:
                description: "Human-readable status, including the next step if action is required."
                type: string
                maxLength: 4096
              step:
                description: Current step within the phase.
                type: string
                enum:
                - StoppingVM
                - CuttingOver
                - StartingVM
                - Undoing
                - Undone
                - Bypassed
                - Releasing
                - Returning
                - Removing
              since:
                description: "Time when the current phase or step started, or when the sync last made progress."
                type: string
                format: date-time
              cluster:
                description: Cluster where the VM runs.
                type: string
                maxLength: 253
              stoppedGeneration:
                description: The VM's metadata.generation when it was observed stopped. A later generation means that it may have written since.
                type: integer
                format: int64
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              disks:
                description: Disks of the VM.
                type: array
                items:
                  type: object
                  properties:
                    claim:
                      description: "The original PVC, which the VM used before it was protected."
                      type: string
                      maxLength: 253
                    volume:
                      description: Name of the disk's DRBDVolume on both clusters.
                      type: string
                      maxLength: 253
                    frontend:
                      description: PVC that the VM uses while it is protected.
                      type: string
                      maxLength: 253
                  required:
                  - claim
                  - volume
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - claim
              conditions:
                description: "Conditions, such as the progress of the initial sync."
                type: array
                items:
                  type: object
                  properties:
                    type:
                      description: Type of the condition.
                      type: string
                      minLength: 1
                      maxLength: 316
                    status:
                      description: "Status of the condition: True, False or Unknown."
                      type: string
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    reason:
                      description: "Machine-readable reason for the status, in CamelCase."
                      type: string
                      maxLength: 1024
                    message:
                      description: "Human-readable details, including the next step if action is required."
                      type: string
                      maxLength: 32768
                    lastTransitionTime:
                      description: Time when the status last changed.
                      type: string
                      format: date-time
                    observedGeneration:
                      description: The metadata.generation that this condition is based on.
                      type: integer
                      format: int64
                  required:
                  - type
                  - status
                  - reason
                  - message
                maxItems: 16
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              sync:
                description: Progress of the initial sync.
                type: object
                properties:
                  percent:
                    description: Share of the data that has been copied.
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 100
                  leftBytes:
                    description: Bytes that remain to be copied.
                    type: integer
                    format: int64
                    minimum: 0
                required:
                - percent
                - leftBytes
    storage: true
