# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: failovers.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: Failover
    listKind: FailoverList
    plural: failovers
    singular: failover
    shortNames:
    - fo
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: State
      type: string
      jsonPath: .status.state
    - name: Status
      type: string
      jsonPath: .status.status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Group
      type: string
      jsonPath: .spec.protectionGroup
      priority: 1
    - name: Target
      type: string
      jsonPath: .spec.targetCluster
      priority: 1
    - name: Step
      type: string
      jsonPath: .status.step
      priority: 1
    - name: Result
      type: string
      jsonPath: .status.result
    - name: Ordered By
      type: string
      jsonPath: .status.orderedBy
      priority: 1
    schema:
      openAPIV3Schema:
        description: Failover is a request to fail over a ProtectionGroup to another cluster. A Failover runs once; create a new one for each operation.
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
              protectionGroup:
                description: Name of the ProtectionGroup to fail over.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                maxLength: 253
              protectionGroupNamespace:
                description: "Namespace of the ProtectionGroup. Required only if the name is ambiguous. On a workload cluster, it must be the namespace of the Failover."
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
              targetCluster:
                description: "Cluster to fail over to: a cluster name or alias, or one of primary, dr, primary-cluster and dr-cluster."
                type: string
                minLength: 1
                maxLength: 253
              failoverType:
                description: "Type of failover. planned: requires both sites to be reachable and the target to have all data. emergency: works even if the source is down; status.dataLoss reports any data loss."
                type: string
                enum:
                - planned
                - emergency
                default: planned
              force:
                description: "Confirms that the unreachable site, or each of its unreachable hosts, runs none of the group's VMs and can no longer write. Power it off or disconnect its storage network first. An emergency failover requires this confirmation when DRBD cannot verify it. Also allows removing DRBD taints from nodes that run VMs of other groups in this deployment, and ignoring unreachable target hosts if another host has all data. The SafetyOverridden condition records the overridden checks."
                type: boolean
                default: false
              reason:
                description: "Reason for the failover, recorded for auditing."
                type: string
                maxLength: 1024
              dryRun:
                description: "Reports what would happen, or why the failover would be rejected, without changing anything. status.result then starts with DryRun."
                type: boolean
                default: false
              cancel:
                description: "Set to true to cancel the failover and roll back to the source. Can be set after creation, and takes effect only until ownership is transferred to the target (the Granted condition)."
                type: boolean
                default: false
              partial:
                description: "What a planned failover does if some VMs cannot fail over. Refuse: fail over all VMs or none. Allow: fail over the others, and keep the remaining VMs stopped at both sites until another failover recovers them. An emergency failover always behaves as Allow."
                type: string
                enum:
                - Refuse
                - Allow
                default: Refuse
              reprotect:
                description: "Reconnects StandAlone DRBD replicas instead of failing over. targetCluster must be the group's active site, whose data is kept. Requires drbdActions: Agent. Must be set when the Failover is created; force and failoverType are ignored."
                type: object
                properties:
                  discard:
                    description: "Approves discarding diverged data: all values of status.virtualMachines[].divergence.ids in the ProtectionGroup."
                    type: array
                    items:
                      type: string
                      maxLength: 32
                    maxItems: 2048
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "reprotect is immutable: create a new Failover"
              hold:
                description: "Stops the VMs and verifies replication, then waits with the Held condition until this field is cleared. The failover is rolled back after OPERATOR_TIMEOUT, and gives way to an emergency failover of the group."
                type: boolean
                x-kubernetes-validations:
                - rule: '!self || oldSelf'
                  message: "hold can only be cleared: create a new Failover"
              fromSnapshot:
                description: Starts one VM that has no usable replica at the target on disks that were restored from its snapshot. pgctl restore creates those disks and sets this field.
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
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "fromSnapshot is immutable: create a new Failover"
            required:
            - protectionGroup
            - targetCluster
            x-kubernetes-validations:
            - rule: self.protectionGroup == oldSelf.protectionGroup
              message: "protectionGroup is immutable: create a new Failover"
            - rule: has(self.protectionGroupNamespace) == has(oldSelf.protectionGroupNamespace) && (!has(self.protectionGroupNamespace) || self.protectionGroupNamespace == oldSelf.protectionGroupNamespace)
              message: "protectionGroupNamespace is immutable: create a new Failover"
            - rule: self.targetCluster == oldSelf.targetCluster
              message: "targetCluster is immutable: create a new Failover"
            - rule: self.failoverType == oldSelf.failoverType
              message: "failoverType is immutable: create a new Failover"
            - rule: self.force == oldSelf.force
              message: "force is immutable: create a new Failover"
            - rule: has(self.reason) == has(oldSelf.reason) && (!has(self.reason) || self.reason == oldSelf.reason)
              message: "reason is immutable: create a new Failover"
            - rule: self.dryRun == oldSelf.dryRun
              message: "dryRun is immutable: create a new Failover"
            - rule: "(has(self.partial) ? self.partial : 'Refuse') == (has(oldSelf.partial) ? oldSelf.partial : 'Refuse')"
              message: "partial is immutable: create a new Failover"
            - rule: self.cancel || !oldSelf.cancel
              message: "cancel cannot be unset: create a new Failover"
            - rule: has(self.fromSnapshot) == has(oldSelf.fromSnapshot)
              message: "fromSnapshot is immutable: create a new Failover"
            - rule: '!has(self.fromSnapshot) || (self.failoverType == ''emergency'' && self.force && !has(self.reprotect))'
              message: "fromSnapshot requires failoverType: emergency and force: true, and no reprotect"
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              phase:
                description: Current phase of the failover.
                type: string
                enum:
                - Pending
                - StoppingOnSource
                - StartingOnTarget
                - Completed
                - Failed
                default: Pending
              status:
                description: "Overall progress: Pending, InProgress, Completed or Failed."
                type: string
                enum:
                - Pending
                - InProgress
                - Completed
                - Failed
                default: Pending
              state:
                description: "Final state, unset until the failover finishes. Scripts should wait for this field."
                type: string
                enum:
                - Completed
                - Failed
              step:
                description: "Current step, unset once the failover finishes. Closing fences the source, Proving verifies replication, Granting transfers ownership, and AwaitingOperator means that manual action is required."
                type: string
                enum:
                - CheckingSafety
                - Closing
                - StoppingVMs
                - Proving
                - AwaitingOperator
                - Granting
                - RemovingTaints
                - StartingVMs
                - RollingBack
              message:
                description: "Human-readable status, including the next step and supporting details."
                type: string
                maxLength: 32768
              startedAt:
                description: Time when the failover started.
                type: string
                format: date-time
              finishedAt:
                description: Time when the failover finished.
                type: string
                format: date-time
              durations:
                description: "Duration of each step, in seconds."
                type: object
                additionalProperties:
                  type: number
                  format: double
                maxProperties: 32
              sourceCluster:
                description: Name of the source cluster.
                type: string
                maxLength: 253
              targetCluster:
                description: Name of the target cluster.
                type: string
                maxLength: 253
              virtualMachines:
                description: Progress of each VM in the group.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      maxLength: 253
                    cluster:
                      description: Cluster where the VM was observed.
                      type: string
                      maxLength: 253
                    state:
                      description: Observed state of the VM.
                      type: string
                      maxLength: 63
                    seconds:
                      description: Seconds that the VM took to stop or start.
                      type: number
                      format: double
                    reason:
                      description: "Why the VM was not recovered, and how to fix it."
                      type: string
                      maxLength: 2048
                    forecast:
                      description: Predicted outcome for the VM. Set only for a dry run.
                      type: object
                      properties:
                        outcome:
                          description: "Ready: the VM can fail over. NeedsConfirmation: it can fail over only with force: true. Blocked: it cannot fail over, even with force. AtTarget: it is already at the target."
                          type: string
                          enum:
                          - Ready
                          - NeedsConfirmation
                          - Blocked
                          - AtTarget
                        from:
                          description: Site that the VM would fail over from.
                          type: string
                          maxLength: 253
                        staysOff:
                          description: "True if the VM would not be started, because its owner stopped it or it has run to completion."
                          type: boolean
                        warning:
                          description: Warning to review before confirming the failover.
                          type: string
                          maxLength: 1024
                        disksLeftBehind:
                          description: "PVCs that the VM uses now, and would start without."
                          type: array
                          items:
                            type: string
                            maxLength: 253
                          maxItems: 64
                      required:
                      - outcome
                      - from
                  required:
                  - name
                  - cluster
                  - state
                maxItems: 768
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              dataLoss:
                description: Data loss caused by the failover.
                type: object
                properties:
                  verdict:
                    description: Whether writes may be missing at the target.
                    type: string
                    enum:
                    - NoLoss
                    - Lossy
                    - Unknown
                  bytes:
                    description: "Upper bound of the data loss, in bytes."
                    type: integer
                    format: int64
                    minimum: 0
                  since:
                    description: Time when all volumes were last in sync.
                    type: string
                    format: date-time
                  volumes:
                    description: Affected volumes.
                    type: array
                    items:
                      type: string
                    maxItems: 4096
                  countedBytes:
                    description: Bytes that the source last counted as missing at the target. More may be missing.
                    type: integer
                    format: int64
                    minimum: 0
                  lastContact:
                    description: The last report of the source. Set only if the source was unreachable.
                    type: object
                    properties:
                      cluster:
                        description: Name of the cluster.
                        type: string
                        maxLength: 253
                      time:
                        description: Time of its last report.
                        type: string
                        format: date-time
                      inSync:
                        description: True if the other site had every acknowledged write at that time.
                        type: boolean
                    required:
                    - cluster
                    - time
                    - inSync
                  measurement:
                    description: "Measurement of an Unknown loss when the source returns. Pending: its replicas have not all returned. Measured: the other fields are the result. InFlightOnly: only writes in flight were lost, and DRBD cannot count those. Missed: the replicas reconnected before they could be measured."
                    type: string
                    enum:
                    - Pending
                    - Measured
                    - InFlightOnly
                    - Missed
                  measuredAt:
                    description: Time when the measurement succeeded.
                    type: string
                    format: date-time
                  diskMismatches:
                    description: "The VMs whose disks may be from different times. With the verdict NoLoss, all disks are from one instant. Otherwise, a VM that is not listed has only one DRBD resource, or showed no difference."
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: Name of the VM.
                          type: string
                          maxLength: 253
                        reason:
                          description: "Different: one disk received writes, or was still replicating, after another had stopped. NotGuaranteed: the disks replicate asynchronously. Unknown: the node agents did not see the last writes of a disk."
                          type: string
                          enum:
                          - Different
                          - NotGuaranteed
                          - Unknown
                        message:
                          description: "The disks with their times, and the VM's newest snapshot."
                          type: string
                          maxLength: 1024
                      required:
                      - name
                      - reason
                      - message
                    maxItems: 256
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                  snapshotTime:
                    description: "Time of the snapshot from which spec.fromSnapshot starts a VM. Its later writes are lost, and nothing is measured."
                    type: string
                    format: date-time
                  caveats:
                    description: "Writes that a VM may lack for a reason of its own. The verdict covers only this failover, so these can accompany NoLoss."
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: Name of the VM.
                          type: string
                          maxLength: 253
                        reason:
                          description: "EarlierCrash: a node crashed while it replicated the VM's disks asynchronously. ReplicaMayBeOlder: the target's replicas are not connected, and nothing shows that the VM starts from the newest."
                          type: string
                          enum:
                          - EarlierCrash
                          - ReplicaMayBeOlder
                        message:
                          description: The disks and nodes concerned.
                          type: string
                          maxLength: 1024
                      required:
                      - name
                      - reason
                      - message
                    maxItems: 512
                required:
                - verdict
              operation:
                description: Internal state that the control plane uses to resume after a restart.
                type: object
                properties:
                  group:
                    description: "The ProtectionGroup, as <namespace>/<name>."
                    type: string
                  stepSince:
                    description: Time when the current step started.
                    type: string
                    format: date-time
                  deadline:
                    description: Time when the current step times out.
                    type: string
                    format: date-time
                  closedEpoch:
                    description: Ownership epoch in which the source was fenced.
                    type: integer
                    format: int64
                    minimum: 0
                  proofFrom:
                    description: "For each site ID, the first offset in the site's topic from which node agent reports count for verifying replication."
                    type: object
                    additionalProperties:
                      type: integer
                      format: int64
                      minimum: 0
                    maxProperties: 16
                  commands:
                    description: "Commands that an administrator must run, one line per node."
                    type: array
                    items:
                      type: string
                    maxItems: 4096
                  rule:
                    description: "Rule used to verify replication. P: planned failover. R: the source is reachable. Q: DRBD quorum. F: confirmed by the user or an out-of-service taint."
                    type: string
                    enum:
                    - P
                    - R
                    - Q
                    - F
                  taints:
                    description: Progress of removing DRBD taints from the target's nodes.
                    type: object
                    properties:
                      until:
                        description: Time when taint removal times out.
                        type: string
                        format: date-time
                      removed:
                        description: "Taints being removed, as <key> on <node>."
                        type: array
                        items:
                          type: string
                        maxItems: 4096
                      despite:
                        description: Other groups with VMs on the tainted nodes that were ignored.
                        type: array
                        items:
                          type: string
                        maxItems: 4096
                      waitsFor:
                        description: What taint removal is waiting for.
                        type: string
                        maxLength: 32768
                  waiting:
                    description: VMs that were still waiting on the boot order when the deadline was set.
                    type: array
                    items:
                      type: string
                    maxItems: 256
                  refusalReason:
                    description: Reason why the failover failed or was rolled back.
                    type: string
                  refusalMessage:
                    description: Message explaining why the failover failed or was rolled back.
                    type: string
                    maxLength: 32768
                  leftBehind:
                    description: VMs that this failover does not recover.
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: Name of the VM.
                          type: string
                          maxLength: 253
                        reason:
                          description: "Why the VM is not recovered, and how to fix it."
                          type: string
                          maxLength: 2048
                      required:
                      - name
                      - reason
                    maxItems: 768
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                  refusalNext:
                    description: Suggested next step after the failure.
                    type: string
                    maxLength: 32768
                  refusalSeen:
                    description: "Observations that led to the failure, one per entry."
                    type: array
                    items:
                      type: string
                    maxItems: 16
                  passedOver:
                    description: Problems on target hosts that were overridden with force.
                    type: array
                    items:
                      type: string
                    maxItems: 256
                  recalled:
                    description: VMs that an earlier failover did not recover and that this one includes.
                    type: array
                    items:
                      type: string
                    maxItems: 256
              conditions:
                description: Conditions of the failover.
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
                maxItems: 32
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - type
              result:
                description: "Short result: Moved on success, otherwise the failure reason or the dry-run outcome. Unset until the failover finishes."
                type: string
                maxLength: 128
              orderedBy:
                description: "User who requested the failover, as authenticated by the cluster's API server. Unset if the name could not be verified."
                type: string
                maxLength: 1024
              heldSeconds:
                description: Seconds for which spec.hold delayed the failover. They are part of durations.Proving.
                type: number
                format: double
              estimate:
                description: "Expected duration, without waits for users. Set only for a dry run of a group that has been measured."
                type: object
                properties:
                  p50Seconds:
                    description: "Median duration, in seconds."
                    type: integer
                    format: int64
                    minimum: 0
                  p95Seconds:
                    description: "95th percentile of the duration, in seconds."
                    type: integer
                    format: int64
                    minimum: 0
                  samples:
                    description: Number of measurements.
                    type: integer
                    format: int32
                    minimum: 0
                  basis:
                    description: "What was measured. Failovers: the group's planned failovers. Test: only the start of the VMs in a test failover."
                    type: string
                    enum:
                    - Failovers
                    - Test
                required:
                - p50Seconds
                - p95Seconds
                - samples
                - basis
              failure:
                description: "Why the failover was refused or has failed, or why a dry run would be."
                type: string
                maxLength: 32768
              taintConflict:
                description: Set if the failover was refused because removing taints would affect other groups.
                type: object
                properties:
                  cluster:
                    description: Cluster with the tainted nodes.
                    type: string
                    maxLength: 253
                  groups:
                    description: Groups with VMs on those nodes. Those of other namespaces and deployments are only counted.
                    type: array
                    items:
                      type: string
                    maxItems: 4096
                  canForce:
                    description: True if force would override the check.
                    type: boolean
                required:
                - cluster
                - groups
                - canForce
              manualCommands:
                description: Commands that the failover is waiting for.
                type: array
                items:
                  type: object
                  properties:
                    node:
                      description: Node to run it on. Unset for a command of the LINSTOR client.
                      type: string
                      maxLength: 253
                    command:
                      description: The command line.
                      type: string
                      maxLength: 2048
                    linstor:
                      description: "What a LINSTOR command changes, for programs that make the change themselves."
                      type: object
                      properties:
                        type:
                          description: RemoveNode removes a lost node with its replicas. AddReplica adds one.
                          type: string
                          enum:
                          - RemoveNode
                          - AddReplica
                        node:
                          description: "The node to remove, or the preferred node of the replica."
                          type: string
                          maxLength: 253
                        resource:
                          description: The resource of the replica.
                          type: string
                          maxLength: 255
                        pool:
                          description: The storage pool of the replica. Unset if any will do.
                          type: string
                          maxLength: 255
                      required:
                      - type
                      - node
                  required:
                  - command
                maxItems: 1024
              forcedThrough:
                description: "Client that set spec.force. Clients choose this name, so it is not verified."
                type: string
                maxLength: 1024
              discardedBytes:
                description: "Size of the diverged data that a repair was approved to discard, in bytes. Unset if it is unknown."
                type: integer
                format: int64
                minimum: 0
    storage: true
