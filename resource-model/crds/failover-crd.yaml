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
        description: "An order to move a ProtectionGroup to another cluster, with its progress and result."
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
            description: What is wished.
            type: object
            properties:
              protectionGroup:
                description: Name of the ProtectionGroup to move.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                maxLength: 253
              protectionGroupNamespace:
                description: Namespace of the ProtectionGroup; needed only where its name alone is ambiguous. On a workload cluster it can only be the Failover's own.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
              targetCluster:
                description: "The cluster on which the VMs run afterwards: the name or an alias of a cluster, or primary, dr, primary-cluster, dr-cluster."
                type: string
                minLength: 1
                maxLength: 253
              failoverType:
                description: "planned: both sites answer, and the target has all data. emergency: the source may be lost; status.dataLoss says what the move costs."
                type: string
                enum:
                - planned
                - emergency
                default: planned
              force:
                description: "Confirms that the lost site, or each silent host of it, is off: it runs nothing of the group and cannot write any more. Power the site or the host off first, or cut its storage network. An emergency needs this confirmation where DRBD proves nothing. With it, DRBD's taints are also removed from nodes where other groups of this deployment have VMs, and silent hosts of the target are ignored if another host has all data. Condition SafetyOverridden records what was ignored."
                type: boolean
                default: false
              reason:
                description: "The reason, for the audit trail."
                type: string
                maxLength: 1024
              dryRun:
                description: "Only report what would happen, or why it would be refused. Nothing is changed; status.result begins with DryRun."
                type: boolean
                default: false
              cancel:
                description: Give the group back to the source. Possible until the target is granted the group (condition Granted). May be set later.
                type: boolean
                default: false
              partial:
                description: "Whether a planned failover may leave VMs behind that cannot move: Refuse moves all of them or none. Allow moves the others, and those are held stopped on both sites until another order moves them. An emergency always does so."
                type: string
                enum:
                - Refuse
                - Allow
                default: Refuse
              reprotect:
                description: "Reconnects DRBD replicas that are StandAlone, instead of failing the group over. targetCluster must be the group's active site, whose data is kept. Requires drbdActions: Agent. Takes effect only if it is set when the Failover is created; force and failoverType are ignored."
                type: object
                properties:
                  discard:
                    description: "Approves discarding diverged data at the standby site: all values of status.virtualMachines[].divergence.ids in the ProtectionGroup."
                    type: array
                    items:
                      type: string
                      maxLength: 32
                    maxItems: 2048
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "reprotect is immutable: create a new Failover"
            required:
            - protectionGroup
            - targetCluster
            x-kubernetes-validations:
            - rule: self.protectionGroup == oldSelf.protectionGroup
              message: "protectionGroup is immutable: make another Failover"
            - rule: has(self.protectionGroupNamespace) == has(oldSelf.protectionGroupNamespace) && (!has(self.protectionGroupNamespace) || self.protectionGroupNamespace == oldSelf.protectionGroupNamespace)
              message: "protectionGroupNamespace is immutable: make another Failover"
            - rule: self.targetCluster == oldSelf.targetCluster
              message: "targetCluster is immutable: make another Failover"
            - rule: self.failoverType == oldSelf.failoverType
              message: "failoverType is immutable: make another Failover"
            - rule: self.force == oldSelf.force
              message: "force is immutable: make another Failover"
            - rule: has(self.reason) == has(oldSelf.reason) && (!has(self.reason) || self.reason == oldSelf.reason)
              message: "reason is immutable: make another Failover"
            - rule: self.dryRun == oldSelf.dryRun
              message: "dryRun is immutable: make another Failover"
            - rule: "(has(self.partial) ? self.partial : 'Refuse') == (has(oldSelf.partial) ? oldSelf.partial : 'Refuse')"
              message: "partial is immutable: make another Failover"
            - rule: self.cancel || !oldSelf.cancel
              message: "cancel cannot be taken back: make another Failover"
          status:
            description: What was seen.
            type: object
            properties:
              observedGeneration:
                description: The generation of the object that was looked at.
                type: integer
                format: int64
              phase:
                description: How far the move has come.
                type: string
                enum:
                - Pending
                - StoppingOnSource
                - StartingOnTarget
                - Completed
                - Failed
                default: Pending
              status:
                description: "Whether the order waits, runs, or has ended."
                type: string
                enum:
                - Pending
                - InProgress
                - Completed
                - Failed
                default: Pending
              state:
                description: How it ended; absent before. Programs wait for this field.
                type: string
                enum:
                - Completed
                - Failed
              step:
                description: What is being done now; absent at the end.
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
                description: "The present state, the remedy, and the observations."
                type: string
                maxLength: 32768
              startedAt:
                description: When the work began.
                type: string
                format: date-time
              finishedAt:
                description: When it ended.
                type: string
                format: date-time
              durations:
                description: Seconds spent in each step.
                type: object
                additionalProperties:
                  type: number
                  format: double
                maxProperties: 32
              sourceCluster:
                description: The cluster the VMs leave.
                type: string
                maxLength: 253
              targetCluster:
                description: "The cluster the VMs go to, by its name."
                type: string
                maxLength: 253
              virtualMachines:
                description: "The VMs of the group, each with its state."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: The VM's name.
                      type: string
                      maxLength: 253
                    cluster:
                      description: Where it was seen.
                      type: string
                      maxLength: 253
                    state:
                      description: What was seen of it.
                      type: string
                      maxLength: 63
                    seconds:
                      description: Seconds from the order to stop or start until it was seen done.
                      type: number
                      format: double
                    reason:
                      description: "The reason why the VM is left behind, and the remedy."
                      type: string
                      maxLength: 2048
                    forecast:
                      description: What the failover would do with the VM. Only a dry run has it.
                      type: object
                      properties:
                        outcome:
                          description: "Ready: it fails over. NeedsConfirmation: it fails over only with force: true. Blocked: force does not help. AtTarget: nothing is left to do."
                          type: string
                          enum:
                          - Ready
                          - NeedsConfirmation
                          - Blocked
                          - AtTarget
                        from:
                          description: The site that it would leave.
                          type: string
                          maxLength: 253
                        staysOff:
                          description: "True if it is not started, because its owner switched it off or it has finished."
                          type: boolean
                        warning:
                          description: What to know before confirming.
                          type: string
                          maxLength: 1024
                      required:
                      - outcome
                      - from
                  required:
                  - name
                  - cluster
                  - state
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              dataLoss:
                description: What the move cost in data.
                type: object
                properties:
                  verdict:
                    description: Whether writes may be missing on the target.
                    type: string
                    enum:
                    - NoLoss
                    - Lossy
                    - Unknown
                  bytes:
                    description: At most so many bytes.
                    type: integer
                    format: int64
                    minimum: 0
                  since:
                    description: The last moment when all was in sync.
                    type: string
                    format: date-time
                  volumes:
                    description: The volumes concerned.
                    type: array
                    items:
                      type: string
                    maxItems: 4096
                required:
                - verdict
              operation:
                description: The state from which the control plane continues after a restart.
                type: object
                properties:
                  group:
                    description: The group as <namespace>/<name>.
                    type: string
                  stepSince:
                    description: When the present step began.
                    type: string
                    format: date-time
                  deadline:
                    description: When the present step gives up.
                    type: string
                    format: date-time
                  closedEpoch:
                    description: The ownership epoch that closing the group made.
                    type: integer
                    format: int64
                    minimum: 0
                  proofFrom:
                    description: "Per site id: only agents' records at or beyond this offset of the site's topic prove anything."
                    type: object
                    additionalProperties:
                      type: integer
                      format: int64
                      minimum: 0
                    maxProperties: 16
                  commands:
                    description: "Commands that a person has to type, one line per node."
                    type: array
                    items:
                      type: string
                    maxItems: 4096
                  rule:
                    description: "The rule of the proof: P planned, R the source answers, Q DRBD's quorum, F a person's confirmation."
                    type: string
                    enum:
                    - P
                    - R
                    - Q
                    - F
                  taints:
                    description: What is being done about DRBD's taints on the target's nodes.
                    type: object
                    properties:
                      until:
                        description: When it is given up.
                        type: string
                        format: date-time
                      removed:
                        description: "Taints that are removed, as <key> on <node>."
                        type: array
                        items:
                          type: string
                        maxItems: 4096
                      despite:
                        description: Groups that have VMs there and were ignored.
                        type: array
                        items:
                          type: string
                        maxItems: 4096
                      waitsFor:
                        description: What is waited for first.
                        type: string
                        maxLength: 32768
                  waiting:
                    description: VMs whose turn to start had not come when the deadline began.
                    type: array
                    items:
                      type: string
                    maxItems: 256
                  refusalReason:
                    description: Reason of what ended or undid the operation.
                    type: string
                  refusalMessage:
                    description: Message of what ended or undid the operation.
                    type: string
                    maxLength: 32768
                  leftBehind:
                    description: VMs that do not come along.
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: The VM's name.
                          type: string
                          maxLength: 253
                        reason:
                          description: The reason and the remedy.
                          type: string
                          maxLength: 2048
                      required:
                      - name
                      - reason
                    maxItems: 256
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                  refusalNext:
                    description: What to do about it.
                    type: string
                    maxLength: 32768
                  refusalSeen:
                    description: "The observations behind the verdict, one fact each."
                    type: array
                    items:
                      type: string
                    maxItems: 16
                  passedOver:
                    description: What was wrong with hosts of the target that the order's force passed over.
                    type: array
                    items:
                      type: string
                    maxItems: 256
                  recalled:
                    description: VMs that were left behind before and follow the others now.
                    type: array
                    items:
                      type: string
                    maxItems: 256
              conditions:
                description: The conditions that were reached or refused.
                type: array
                items:
                  type: object
                  properties:
                    type:
                      description: What the condition is about.
                      type: string
                      minLength: 1
                      maxLength: 316
                    status:
                      description: Whether it holds.
                      type: string
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                    reason:
                      description: "The reason in one word, for programs."
                      type: string
                      maxLength: 1024
                    message:
                      description: "The observation, its consequence and the remedy."
                      type: string
                      maxLength: 32768
                    lastTransitionTime:
                      description: When the condition last began or ceased to hold.
                      type: string
                      format: date-time
                    observedGeneration:
                      description: The generation of the object that was looked at.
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
                description: "The result in a few words: Moved, the reason of the failure, or the finding of a dry run. Absent until the end."
                type: string
                maxLength: 128
              orderedBy:
                description: "The user who ordered it, as the API server of the cluster names that user. Absent if no API server guarantees it."
                type: string
                maxLength: 1024
    storage: true
