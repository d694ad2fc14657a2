# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: recoveryruns.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: RecoveryRun
    listKind: RecoveryRunList
    plural: recoveryruns
    singular: recoveryrun
    shortNames:
    - rrun
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Plan
      type: string
      jsonPath: .spec.plan
    - name: Type
      type: string
      jsonPath: .spec.type
    - name: Target
      type: string
      jsonPath: .spec.targetCluster
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Result
      type: string
      jsonPath: .status.result
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Requested By
      type: string
      jsonPath: .status.requestedBy
      priority: 1
    - name: Message
      type: string
      jsonPath: .status.message
      priority: 1
    schema:
      openAPIV3Schema:
        description: RecoveryRun carries out a RecoveryPlan once.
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
              plan:
                description: Name of the RecoveryPlan in this namespace.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                maxLength: 253
              allGroups:
                description: "Instead of a plan, recovers every group that has VMs at a site, with one stage for each priority."
                type: object
                properties:
                  from:
                    description: "Cluster to evacuate: a cluster name or alias, primary or dr."
                    type: string
                    minLength: 1
                    maxLength: 253
                required:
                - from
              type:
                description: "Type of run. planned: stops and verifies all groups before it transfers any, and rolls all of them back if one fails until then. emergency: starts emergency failovers, stage by stage."
                type: string
                enum:
                - planned
                - emergency
                maxLength: 16
                default: planned
              targetCluster:
                description: "Cluster to fail over to: a cluster name or alias, primary or dr."
                type: string
                minLength: 1
                maxLength: 253
              force:
                description: "Sets force on the Failovers of an emergency run, which confirms that the unreachable site can no longer write. It lapses if that site becomes reachable again."
                type: boolean
                default: false
              reason:
                description: "Reason for the run, recorded for auditing."
                type: string
                maxLength: 512
              dryRun:
                description: "Checks the plan and every group, and changes nothing."
                type: boolean
                default: false
              cancel:
                description: "Set to true to cancel the run; deleting it does the same. Before status.committedAt, all groups are rolled back. Afterwards, the groups that the run has stopped start at the target, and all other steps are skipped."
                type: boolean
                default: false
            required:
            - targetCluster
            x-kubernetes-validations:
            - rule: has(self.plan) != has(self.allGroups)
              message: set either plan or allGroups
            - rule: '!self.force || self.type == ''emergency'''
              message: "force applies only to emergencies: remove it, or set type: emergency"
            - rule: has(self.plan) == has(oldSelf.plan) && has(self.reason) == has(oldSelf.reason) && (!has(self.plan) || self.plan == oldSelf.plan) && (!has(self.reason) || self.reason == oldSelf.reason) && (!has(self.allGroups) || !has(oldSelf.allGroups) || self.allGroups == oldSelf.allGroups) && self.type == oldSelf.type && self.targetCluster == oldSelf.targetCluster && self.force == oldSelf.force && self.dryRun == oldSelf.dryRun
              message: "only cancel can be changed: create a new RecoveryRun"
            - rule: self.cancel || !oldSelf.cancel
              message: "cancel cannot be unset: create a new RecoveryRun"
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              phase:
                description: Current phase. Waiting means that a RecoveryDecision is required.
                type: string
                enum:
                - Checking
                - Stopping
                - Recovering
                - Waiting
                - RollingBack
                - Completed
                - DryRunCompleted
                - Failed
              state:
                description: "Final state, unset until the run finishes. Scripts should wait for this field."
                type: string
                enum:
                - Completed
                - Failed
              result:
                description: "Outcome of a finished run. Unverified: all groups were recovered, and the service itself was not checked. Partial: only some groups were recovered or rolled back. RolledBack: all groups are at the source again. Refused: nothing was changed. Ready: the dry run passed."
                type: string
                enum:
                - Unverified
                - Partial
                - RolledBack
                - Refused
                - Ready
              message:
                description: "Human-readable status, including the next step."
                type: string
                maxLength: 32768
              failure:
                description: "Why the run was refused, or is ending early."
                type: string
                maxLength: 32768
              requestedBy:
                description: "User who requested the run, as authenticated by the API server. Unset if the name could not be verified."
                type: string
                maxLength: 1024
              plan:
                description: The plan as it was when the run started. Later edits do not affect the run.
                type: object
                properties:
                  generation:
                    description: The metadata.generation of the RecoveryPlan. Unset for allGroups.
                    type: integer
                    format: int64
                  digest:
                    description: SHA-256 digest of the resolved plan.
                    type: string
                    maxLength: 80
                  resolved:
                    description: "The plan with the groups that it selected, and the steps that apply."
                    type: object
                    properties:
                      stages:
                        description: Stages in start order. A planned run stops them in reverse order. A plan has at most 256 groups and 64 steps.
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              description: Name of the stage.
                              type: string
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              maxLength: 63
                            groups:
                              description: ProtectionGroups of the stage.
                              type: array
                              items:
                                type: object
                                properties:
                                  namespace:
                                    description: Namespace of the group's VMs.
                                    type: string
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    maxLength: 63
                                  name:
                                    description: Name of the ProtectionGroup.
                                    type: string
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                                    maxLength: 120
                                required:
                                - namespace
                                - name
                              maxItems: 256
                            selector:
                              description: Selects ProtectionGroups by their labels. A group belongs to the first stage that names or selects it.
                              type: object
                              properties:
                                namespaces:
                                  description: Namespaces of the groups' VMs.
                                  type: array
                                  items:
                                    type: string
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    maxLength: 63
                                  minItems: 1
                                  maxItems: 256
                                matchLabels:
                                  description: "Labels that a group must have. If unset, all groups of the namespaces are selected."
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 63
                                  maxProperties: 16
                              required:
                              - namespaces
                            before:
                              description: "Steps to run, in order, before the groups start."
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    description: "Name of the step, unique in the plan."
                                    type: string
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    maxLength: 63
                                  when:
                                    description: "Restricts the step to some runs. If unset, all runs include it."
                                    type: object
                                    properties:
                                      types:
                                        description: Types of run that include the step.
                                        type: array
                                        items:
                                          type: string
                                          enum:
                                          - planned
                                          - emergency
                                        minItems: 1
                                        maxItems: 8
                                      targets:
                                        description: Target clusters of the runs that include the step.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 253
                                        minItems: 1
                                        maxItems: 8
                                  approval:
                                    description: Waits until a user approves with a RecoveryDecision.
                                    type: object
                                    properties:
                                      users:
                                        description: Kubernetes user names. One of these users must approve.
                                        type: array
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 256
                                        minItems: 1
                                        maxItems: 16
                                      notRequester:
                                        description: "If true, the user who requested the run cannot approve."
                                        type: boolean
                                    required:
                                    - users
                                required:
                                - name
                                x-kubernetes-validations:
                                - rule: has(self.approval)
                                  message: "a step needs an action: set approval"
                              maxItems: 64
                            after:
                              description: "Steps to run, in order, once the groups run."
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    description: "Name of the step, unique in the plan."
                                    type: string
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    maxLength: 63
                                  when:
                                    description: "Restricts the step to some runs. If unset, all runs include it."
                                    type: object
                                    properties:
                                      types:
                                        description: Types of run that include the step.
                                        type: array
                                        items:
                                          type: string
                                          enum:
                                          - planned
                                          - emergency
                                        minItems: 1
                                        maxItems: 8
                                      targets:
                                        description: Target clusters of the runs that include the step.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 253
                                        minItems: 1
                                        maxItems: 8
                                  approval:
                                    description: Waits until a user approves with a RecoveryDecision.
                                    type: object
                                    properties:
                                      users:
                                        description: Kubernetes user names. One of these users must approve.
                                        type: array
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 256
                                        minItems: 1
                                        maxItems: 16
                                      notRequester:
                                        description: "If true, the user who requested the run cannot approve."
                                        type: boolean
                                    required:
                                    - users
                                required:
                                - name
                                x-kubernetes-validations:
                                - rule: has(self.approval)
                                  message: "a step needs an action: set approval"
                              maxItems: 64
                            onFailure:
                              description: "What happens if a group fails to recover. Pause: wait for a RecoveryDecision. Continue: go on without it. Defaults to Pause in planned runs, and to Continue in emergencies."
                              type: string
                              enum:
                              - Pause
                              - Continue
                          required:
                          - name
                        minItems: 1
                        maxItems: 16
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                    required:
                    - stages
                required:
                - digest
                - resolved
              sourceCluster:
                description: Name of the source cluster.
                type: string
                maxLength: 253
              targetCluster:
                description: Name of the target cluster.
                type: string
                maxLength: 253
              force:
                description: State of spec.force. It has Lapsed if the source was unreachable and became reachable again; a Confirm decision renews it.
                type: string
                enum:
                - Confirmed
                - SourceUnreachable
                - Lapsed
              startedAt:
                description: Time when the run started.
                type: string
                format: date-time
              outageSince:
                description: "Time when the run began to stop VMs, or when the source became unreachable."
                type: string
                format: date-time
              committedAt:
                description: Time from which the run can no longer be rolled back.
                type: string
                format: date-time
              finishedAt:
                description: Time when the run finished.
                type: string
                format: date-time
              rtoSeconds:
                description: "Seconds from outageSince until the run completed, including waits for decisions."
                type: integer
                format: int64
              steps:
                description: "Progress of each group and step, in start order."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: "Name of the step, or <namespace>/<name> of a group."
                      type: string
                      maxLength: 256
                    stage:
                      description: Name of the stage.
                      type: string
                      maxLength: 63
                    state:
                      description: "State of the step. Held: the group is stopped and verified. Waiting: an approval is required."
                      type: string
                      enum:
                      - Pending
                      - Running
                      - Held
                      - Waiting
                      - RollingBack
                      - Succeeded
                      - Failed
                      - RolledBack
                      - Skipped
                    attempt:
                      description: "Number of the attempt, from 1. The dry run of a group is 0."
                      type: integer
                      format: int32
                      minimum: 0
                    paused:
                      description: "True if the step failed, and the run waits for a decision about it."
                      type: boolean
                    child:
                      description: Name of the attempt's Failover.
                      type: string
                      maxLength: 253
                    childUid:
                      description: "UID of that object, once it exists."
                      type: string
                      maxLength: 64
                    startedAt:
                      description: Time when the attempt started.
                      type: string
                      format: date-time
                    seconds:
                      description: "Duration of the finished attempt, in seconds."
                      type: number
                      format: double
                    dataLoss:
                      description: Whether writes of the group may be missing at the target.
                      type: string
                      enum:
                      - NoLoss
                      - Lossy
                      - Unknown
                    message:
                      description: Outcome of the attempt.
                      type: string
                      maxLength: 1024
                  required:
                  - name
                  - state
                  - attempt
                maxItems: 320
              decisions:
                description: "Decisions that the run accepted, oldest first."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the RecoveryDecision.
                      type: string
                      maxLength: 253
                    uid:
                      description: UID of the RecoveryDecision.
                      type: string
                      maxLength: 64
                    step:
                      description: Step that it decided.
                      type: string
                      maxLength: 256
                    attempt:
                      description: Attempt that it decided.
                      type: integer
                      format: int32
                    action:
                      description: What was decided.
                      type: string
                      enum:
                      - Approve
                      - Reject
                      - Retry
                      - Skip
                      - Confirm
                    user:
                      description: User who decided. Unset if the name could not be verified.
                      type: string
                      maxLength: 1024
                    reason:
                      description: Reason that the user gave.
                      type: string
                      maxLength: 512
                    at:
                      description: Time when the run accepted the decision.
                      type: string
                      format: date-time
                  required:
                  - name
                  - uid
                  - step
                  - attempt
                  - action
                  - at
                maxItems: 256
    storage: true
