# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: drbdioreplicationpolicies.drbd.io
spec:
  group: drbd.io
  scope: Namespaced
  names:
    kind: DRBDReplicationPolicy
    listKind: DRBDReplicationPolicyList
    plural: drbdioreplicationpolicies
    singular: drbdioreplicationpolicy
    shortNames:
    - drbddrp
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Protocol
      type: string
      jsonPath: .spec.drbdProtocol
    - name: Primary
      type: string
      jsonPath: .spec.primaryCluster.name
    - name: DR
      type: string
      jsonPath: .spec.drCluster.name
    - name: State
      type: string
      jsonPath: .status.state
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Message
      type: string
      jsonPath: ".status.conditions[0].message"
      priority: 1
    schema:
      openAPIV3Schema:
        description: Alias of DRBDReplicationPolicy.siterecovery.trilio.io.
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
              drbdProtocol:
                description: "DRBD replication protocol. C (synchronous): a write is acknowledged once both clusters have it. A (asynchronous): a write is acknowledged once the primary has it, so recent writes can be lost if the primary fails."
                type: string
                enum:
                - C
                - A
                default: C
              storageClassMappings:
                description: Maps each storage class on the primary cluster to one on the DR cluster.
                type: array
                items:
                  type: object
                  properties:
                    primaryStorageClass:
                      description: Storage class on the primary cluster.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                    drStorageClass:
                      description: Storage class on the DR cluster.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                  required:
                  - primaryStorageClass
                  - drStorageClass
                minItems: 1
                maxItems: 64
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - primaryStorageClass
              primaryCluster:
                description: The cluster where the VMs run.
                type: object
                properties:
                  name:
                    description: "Name of the cluster, as defined in the ProtectionZone."
                    type: string
                    minLength: 1
                    maxLength: 253
                  replicationEndpoint:
                    description: "DRBD replication address as <host>:<port>, with a port from 7000 to 7999. Only for an operator that does not report its own; ours does."
                    type: string
                    maxLength: 260
                    x-kubernetes-validations:
                    - rule: "self.matches('^([A-Za-z0-9.-]+|\\\\[[0-9A-Fa-f:.]+\\\\]):7[0-9]{3}$')"
                      message: "replicationEndpoint must be <host>:<port> with a port from 7000 to 7999, for example 10.0.0.1:7000"
                required:
                - name
              drCluster:
                description: The cluster that disks are replicated to.
                type: object
                properties:
                  name:
                    description: "Name of the cluster, as defined in the ProtectionZone."
                    type: string
                    minLength: 1
                    maxLength: 253
                  replicationEndpoint:
                    description: "DRBD replication address as <host>:<port>, with a port from 7000 to 7999. Only for an operator that does not report its own; ours does."
                    type: string
                    maxLength: 260
                    x-kubernetes-validations:
                    - rule: "self.matches('^([A-Za-z0-9.-]+|\\\\[[0-9A-Fa-f:.]+\\\\]):7[0-9]{3}$')"
                      message: "replicationEndpoint must be <host>:<port> with a port from 7000 to 7999, for example 10.0.0.1:7000"
                required:
                - name
            required:
            - storageClassMappings
            - primaryCluster
            - drCluster
            x-kubernetes-validations:
            - rule: self.primaryCluster.name != self.drCluster.name
              message: primaryCluster and drCluster must be two different clusters
          status:
            description: Most recently observed state.
            type: object
            properties:
              state:
                description: Active if ProtectionRequests can use this policy; Failed if it is invalid.
                type: string
                enum:
                - Active
                - Failed
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              conditions:
                description: "Validation result, including how to fix any errors."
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
    storage: true
