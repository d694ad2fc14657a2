# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: drbdvolumes.drbd.io
spec:
  group: drbd.io
  scope: Namespaced
  names:
    kind: DRBDVolume
    listKind: DRBDVolumeList
    plural: drbdvolumes
    singular: drbdvolume
    shortNames:
    - dv
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Role
      type: string
      jsonPath: .spec.role
    - name: Disk
      type: string
      jsonPath: .status.diskState
    - name: Connection
      type: string
      jsonPath: .status.connection
    - name: Out Of Sync
      type: integer
      jsonPath: .status.outOfSyncBytes
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Resource
      type: string
      jsonPath: .status.drbdResource
      priority: 1
    - name: Claim
      type: string
      jsonPath: .status.frontendPVC
      priority: 1
    - name: Message
      type: string
      jsonPath: .status.message
      priority: 1
    schema:
      openAPIV3Schema:
        description: "DRBDVolume is one disk replicated by the DRBD Operator. Site Recovery manages the spec, and the DRBD Operator reports the status."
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
              sourcePVC:
                description: "PVC with the VM's data. Set only on the cluster where the VM runs, until the VM uses the frontend PVC."
                type: string
                maxLength: 253
              sizeBytes:
                description: Size of the disk in bytes. Must be the same on both clusters.
                type: integer
                format: int64
                minimum: 1
              volumeMode:
                description: Volume mode of the backing PVC.
                type: string
                enum:
                - Block
                - Filesystem
                default: Block
              storageClassName:
                description: Storage class of the backing PVC on this cluster.
                type: string
                maxLength: 253
              protocol:
                description: "DRBD replication protocol: C (synchronous) or A (asynchronous)."
                type: string
                enum:
                - C
                - A
                default: C
              role:
                description: Primary on the cluster where the VM runs or will run; Secondary on the cluster that receives its writes.
                type: string
                enum:
                - Primary
                - Secondary
              peer:
                description: The peer cluster.
                type: object
                properties:
                  cluster:
                    description: Name of the peer cluster.
                    type: string
                    maxLength: 253
                  endpoint:
                    description: "DRBD replication address of the peer, as <host>:<port>: its status.endpoint once secretName is set, and the policy's replicationEndpoint before."
                    type: string
                    maxLength: 260
                  nodeName:
                    description: Node that hosts the peer.
                    type: string
                    maxLength: 253
                  secretName:
                    description: Secret in this namespace whose key sharedSecret authenticates the peer. The replicas connect once it is set.
                    type: string
                    maxLength: 253
                required:
                - cluster
                - endpoint
              cutover:
                description: "Set to true once the VM is stopped, to make the frontend PVC available with all data. While false, no VM may use the frontend PVC."
                type: boolean
                default: false
              backingPVC:
                description: PVC underneath DRBD. Set once the VM uses the frontend PVC.
                type: string
                maxLength: 253
              nodeId:
                description: DRBD node ID of this replica. It never changes.
                type: integer
                format: int32
                minimum: 0
                maximum: 1
              nodes:
                description: "Nodes that can run the VM, best first. The operator places a new replica on one of them, or on any node if this is not set."
                type: array
                items:
                  type: string
                  maxLength: 253
                maxItems: 250
            required:
            - sizeBytes
            - role
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              phase:
                description: "Current phase. Prepared: DRBD is down and can be brought up at once. Synced: the same, from an operator that copies sourcePVC. Ready: the frontend PVC has all data and a VM can use it."
                type: string
                enum:
                - Pending
                - Creating
                - Prepared
                - Syncing
                - Synced
                - Ready
                - Failed
              message:
                description: Why the volume is waiting or has failed.
                type: string
                maxLength: 4096
              drbdResource:
                description: "Name of the DRBD resource, as shown by drbdsetup."
                type: string
                maxLength: 253
              frontendPVC:
                description: PVC through which the VM writes to DRBD. It has the same name on both clusters.
                type: string
                maxLength: 253
              backingPVC:
                description: PVC that stores the data underneath DRBD. It can be used as a regular disk once replication is removed.
                type: string
                maxLength: 253
              nodeName:
                description: Node that hosts the replica.
                type: string
                maxLength: 253
              role:
                description: DRBD role of the replica.
                type: string
                maxLength: 63
              diskState:
                description: DRBD disk state.
                type: string
                maxLength: 63
              connection:
                description: DRBD connection state.
                type: string
                maxLength: 63
              outOfSyncBytes:
                description: Bytes that remain to be synced.
                type: integer
                format: int64
                minimum: 0
              endpoint:
                description: "Address where this replica listens, as <host>:<port>."
                type: string
                maxLength: 260
    storage: true
