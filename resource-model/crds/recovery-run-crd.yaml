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
    - name: RTO
      type: integer
      jsonPath: .status.rtoSeconds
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
                description: "Instead of a plan, recovers every group that has VMs at a site, with one stage for each priority, or by their plans if followPlans is set."
                type: object
                properties:
                  from:
                    description: "Cluster to evacuate: a cluster name or alias, primary or dr."
                    type: string
                    minLength: 1
                    maxLength: 253
                  followPlans:
                    description: "Recovers the site as pgctl failover --all does: each group follows its RecoveryPlan, and the others fail over at once and independently. The run records its choice in status.plan.groups. Not for tests."
                    type: boolean
                required:
                - from
              type:
                description: "Type of run. planned: stops and verifies all groups before it transfers any, and rolls all of them back if one fails until then. emergency: starts emergency failovers, stage by stage. test: starts copies of all groups in one isolated namespace, and removes them."
                type: string
                enum:
                - planned
                - emergency
                - test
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
              release:
                description: "Set to true to restart the VMs in status.suspended, once the run has finished."
                type: boolean
              testNamespace:
                description: Namespace for the copies of a test. Defaults to dr-test-isolated. See spec.testNamespace of TestFailover.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
              groups:
                description: "Groups to recover. Without plan, each group follows the plan in its own entry, and the others fail over at once and independently. With plan, the run includes only these of the plan's groups."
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
                    force:
                      description: Sets force on this group's Failover. It lapses like spec.force.
                      type: boolean
                    plan:
                      description: "RecoveryPlan that recovers this group, in a run of its own. If that run is refused or lacks the group, the group fails over without it. Ignored if spec.plan is set."
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                  required:
                  - namespace
                  - name
                minItems: 1
                maxItems: 256
              partial:
                description: "With groups: recovers the VMs that can start, even if others of their group cannot."
                type: boolean
              unattended:
                description: "Set to true so that the run never waits for a person. It skips approvals, goes on where a failure would pause it, and records both. Runs that it has already created for plans are not affected."
                type: boolean
              keep:
                description: "Keeps the copies of a test that has run to its end for 24 hours, or until one of its TestFailovers is deleted."
                type: boolean
              keepNetworks:
                description: Lets the copies of a test keep their interfaces and addresses. See spec.keepNetworks of TestFailover.
                type: boolean
              probeAddresses:
                description: Addresses for the plan's probes in a test. See spec.probeAddresses of TestFailover.
                type: array
                items:
                  type: string
                  pattern: "^(([0-9]{1,3}[.]){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)/[0-9]{1,3}$"
                  maxLength: 49
                maxItems: 16
            required:
            - targetCluster
            x-kubernetes-validations:
            - rule: has(self.allGroups) != (has(self.plan) || has(self.groups))
              message: "set exactly one of plan, allGroups and groups, or both plan and groups"
            - rule: "has(self.groups) ? self.type != 'test' : !has(self.partial)"
              message: "partial requires groups, and a test requires plan or allGroups"
            - rule: '!self.force || self.type == ''emergency'''
              message: "force applies only to emergencies: remove it, or set type: emergency"
            - rule: has(self.plan) == has(oldSelf.plan) && has(self.reason) == has(oldSelf.reason) && (!has(self.plan) || self.plan == oldSelf.plan) && (!has(self.reason) || self.reason == oldSelf.reason) && (!has(self.allGroups) || !has(oldSelf.allGroups) || self.allGroups == oldSelf.allGroups) && has(self.testNamespace) == has(oldSelf.testNamespace) && (!has(self.testNamespace) || self.testNamespace == oldSelf.testNamespace) && has(self.groups) == has(oldSelf.groups) && (!has(self.groups) || self.groups == oldSelf.groups) && has(self.partial) == has(oldSelf.partial) && (!has(self.partial) || self.partial == oldSelf.partial) && self.type == oldSelf.type && self.targetCluster == oldSelf.targetCluster && self.force == oldSelf.force && self.dryRun == oldSelf.dryRun
              message: "only cancel, release and unattended can be changed: create a new RecoveryRun"
            - rule: self.cancel || !oldSelf.cancel
              message: "cancel cannot be unset: create a new RecoveryRun"
            - rule: '!has(self.testNamespace) || self.type == ''test'''
              message: "testNamespace applies only to tests: remove it, or set type: test"
            - rule: '!has(self.keep) || self.type == ''test'''
              message: "keep applies only to tests: remove it, or set type: test"
            - rule: '!has(self.keepNetworks) || self.type == ''test'''
              message: "keepNetworks applies only to tests: remove it, or set type: test"
            - rule: has(self.keepNetworks) == has(oldSelf.keepNetworks)
              message: "keepNetworks is immutable: create a new RecoveryRun"
            - rule: '!has(self.keepNetworks) || !has(oldSelf.keepNetworks) || self.keepNetworks == oldSelf.keepNetworks'
              message: "keepNetworks is immutable: create a new RecoveryRun"
            - rule: '!has(self.probeAddresses) || (has(self.keepNetworks) && self.keepNetworks)'
              message: "probeAddresses requires keepNetworks: true"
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
                - Preparing
                - Stopping
                - Recovering
                - Verifying
                - Waiting
                - RollingBack
                - CleaningUp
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
                description: "Outcome of a finished run. Verified: all groups were recovered, and every step succeeded, including at least one in verify. Unverified: all groups were recovered, but the plan has no verify steps, or a step failed or was skipped. Partial: only some groups were recovered or rolled back, or a part of the plan could not be resolved. RolledBack: all groups are at the source again. Refused: nothing was changed. Ready: the dry run passed."
                type: string
                enum:
                - Verified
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
                                    description: "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe."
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
                                          - test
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
                                      expectedSeconds:
                                        description: "How long the approval is expected to take, for the forecast."
                                        type: integer
                                        format: int32
                                        minimum: 0
                                        maximum: 86400
                                      instructions:
                                        description: What the approver should check or do first. It is shown wherever the run asks for the approval.
                                        type: string
                                        maxLength: 1024
                                    required:
                                    - users
                                  job:
                                    description: Runs the job template of a CronJob.
                                    type: object
                                    properties:
                                      cronJob:
                                        description: "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                    required:
                                    - cronJob
                                  http:
                                    description: Posts the run's context to a URL. A 2xx status succeeds.
                                    type: object
                                    properties:
                                      secret:
                                        description: "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                    required:
                                    - secret
                                  probe:
                                    description: "Checks a port of a VM of the plan, until it responds or the timeout expires."
                                    type: object
                                    properties:
                                      vm:
                                        description: "A VM of one of the plan's groups, as <namespace>/<name>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                      tcp:
                                        description: Succeeds if a TCP connection to the port can be opened.
                                        type: object
                                        properties:
                                          port:
                                            description: Port to connect to.
                                            type: integer
                                            format: int32
                                            minimum: 1
                                            maximum: 65535
                                        required:
                                        - port
                                      http:
                                        description: Succeeds if an HTTP GET request returns the expected status.
                                        type: object
                                        properties:
                                          port:
                                            description: Port to connect to.
                                            type: integer
                                            format: int32
                                            minimum: 1
                                            maximum: 65535
                                          path:
                                            description: "Request path, including any query string."
                                            type: string
                                            pattern: "^/[!-~]*$"
                                            maxLength: 1024
                                            default: /
                                          status:
                                            description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                            type: integer
                                            format: int32
                                            minimum: 100
                                            maximum: 599
                                        required:
                                        - port
                                    required:
                                    - vm
                                    x-kubernetes-validations:
                                    - rule: has(self.tcp) != has(self.http)
                                      message: a probe must set exactly one of tcp and http
                                  timeoutSeconds:
                                    description: "Timeout of each attempt of a hook, in seconds. Defaults to 300."
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 86400
                                  retries:
                                    description: How often a failed hook is repeated automatically. Defaults to 0.
                                    type: integer
                                    format: int32
                                    minimum: 0
                                    maximum: 10
                                  onFailure:
                                    description: "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others."
                                    type: string
                                    enum:
                                    - Pause
                                    - Continue
                                required:
                                - name
                                x-kubernetes-validations:
                                - rule: "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1"
                                  message: "a step must set exactly one of approval, job, http and probe"
                                - rule: '!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))'
                                  message: "timeoutSeconds, retries and onFailure apply only to hooks: remove them"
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
                                    description: "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe."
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
                                          - test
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
                                      expectedSeconds:
                                        description: "How long the approval is expected to take, for the forecast."
                                        type: integer
                                        format: int32
                                        minimum: 0
                                        maximum: 86400
                                      instructions:
                                        description: What the approver should check or do first. It is shown wherever the run asks for the approval.
                                        type: string
                                        maxLength: 1024
                                    required:
                                    - users
                                  job:
                                    description: Runs the job template of a CronJob.
                                    type: object
                                    properties:
                                      cronJob:
                                        description: "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                    required:
                                    - cronJob
                                  http:
                                    description: Posts the run's context to a URL. A 2xx status succeeds.
                                    type: object
                                    properties:
                                      secret:
                                        description: "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                    required:
                                    - secret
                                  probe:
                                    description: "Checks a port of a VM of the plan, until it responds or the timeout expires."
                                    type: object
                                    properties:
                                      vm:
                                        description: "A VM of one of the plan's groups, as <namespace>/<name>."
                                        type: string
                                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                        maxLength: 317
                                      tcp:
                                        description: Succeeds if a TCP connection to the port can be opened.
                                        type: object
                                        properties:
                                          port:
                                            description: Port to connect to.
                                            type: integer
                                            format: int32
                                            minimum: 1
                                            maximum: 65535
                                        required:
                                        - port
                                      http:
                                        description: Succeeds if an HTTP GET request returns the expected status.
                                        type: object
                                        properties:
                                          port:
                                            description: Port to connect to.
                                            type: integer
                                            format: int32
                                            minimum: 1
                                            maximum: 65535
                                          path:
                                            description: "Request path, including any query string."
                                            type: string
                                            pattern: "^/[!-~]*$"
                                            maxLength: 1024
                                            default: /
                                          status:
                                            description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                            type: integer
                                            format: int32
                                            minimum: 100
                                            maximum: 599
                                        required:
                                        - port
                                    required:
                                    - vm
                                    x-kubernetes-validations:
                                    - rule: has(self.tcp) != has(self.http)
                                      message: a probe must set exactly one of tcp and http
                                  timeoutSeconds:
                                    description: "Timeout of each attempt of a hook, in seconds. Defaults to 300."
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 86400
                                  retries:
                                    description: How often a failed hook is repeated automatically. Defaults to 0.
                                    type: integer
                                    format: int32
                                    minimum: 0
                                    maximum: 10
                                  onFailure:
                                    description: "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others."
                                    type: string
                                    enum:
                                    - Pause
                                    - Continue
                                required:
                                - name
                                x-kubernetes-validations:
                                - rule: "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1"
                                  message: "a step must set exactly one of approval, job, http and probe"
                                - rule: '!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))'
                                  message: "timeoutSeconds, retries and onFailure apply only to hooks: remove them"
                              maxItems: 64
                            onFailure:
                              description: "What happens if a group fails to recover. Pause: wait for a RecoveryDecision. Continue: go on without it. Defaults to Pause in planned runs, and to Continue in others."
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
                      rtoSeconds:
                        description: "Recovery time objective: the longest acceptable outage, in seconds."
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 604800
                      suspend:
                        description: VMs at the target that may be stopped if the service does not fit otherwise.
                        type: object
                        properties:
                          namespaces:
                            description: "Namespaces of the deployment. Only VMs that are in no group, and have the label siterecovery.trilio.io/suspendable: \"true\", are stopped."
                            type: array
                            items:
                              type: string
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              maxLength: 63
                            minItems: 1
                            maxItems: 64
                        required:
                        - namespaces
                      beforeStop:
                        description: "Steps that a planned run takes at the source, in order, before it stops any group."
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
                              description: "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe."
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
                                    - test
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
                                expectedSeconds:
                                  description: "How long the approval is expected to take, for the forecast."
                                  type: integer
                                  format: int32
                                  minimum: 0
                                  maximum: 86400
                                instructions:
                                  description: What the approver should check or do first. It is shown wherever the run asks for the approval.
                                  type: string
                                  maxLength: 1024
                              required:
                              - users
                            job:
                              description: Runs the job template of a CronJob.
                              type: object
                              properties:
                                cronJob:
                                  description: "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - cronJob
                            http:
                              description: Posts the run's context to a URL. A 2xx status succeeds.
                              type: object
                              properties:
                                secret:
                                  description: "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - secret
                            probe:
                              description: "Checks a port of a VM of the plan, until it responds or the timeout expires."
                              type: object
                              properties:
                                vm:
                                  description: "A VM of one of the plan's groups, as <namespace>/<name>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                                tcp:
                                  description: Succeeds if a TCP connection to the port can be opened.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                  required:
                                  - port
                                http:
                                  description: Succeeds if an HTTP GET request returns the expected status.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                    path:
                                      description: "Request path, including any query string."
                                      type: string
                                      pattern: "^/[!-~]*$"
                                      maxLength: 1024
                                      default: /
                                    status:
                                      description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                      type: integer
                                      format: int32
                                      minimum: 100
                                      maximum: 599
                                  required:
                                  - port
                              required:
                              - vm
                              x-kubernetes-validations:
                              - rule: has(self.tcp) != has(self.http)
                                message: a probe must set exactly one of tcp and http
                            timeoutSeconds:
                              description: "Timeout of each attempt of a hook, in seconds. Defaults to 300."
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 86400
                            retries:
                              description: How often a failed hook is repeated automatically. Defaults to 0.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 10
                            onFailure:
                              description: "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others."
                              type: string
                              enum:
                              - Pause
                              - Continue
                          required:
                          - name
                          x-kubernetes-validations:
                          - rule: "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1"
                            message: "a step must set exactly one of approval, job, http and probe"
                          - rule: '!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))'
                            message: "timeoutSeconds, retries and onFailure apply only to hooks: remove them"
                        maxItems: 64
                      verify:
                        description: "Steps that check the service, in order, once all stages have ended. The outage lasts until they succeed."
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
                              description: "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe."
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
                                    - test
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
                                expectedSeconds:
                                  description: "How long the approval is expected to take, for the forecast."
                                  type: integer
                                  format: int32
                                  minimum: 0
                                  maximum: 86400
                                instructions:
                                  description: What the approver should check or do first. It is shown wherever the run asks for the approval.
                                  type: string
                                  maxLength: 1024
                              required:
                              - users
                            job:
                              description: Runs the job template of a CronJob.
                              type: object
                              properties:
                                cronJob:
                                  description: "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - cronJob
                            http:
                              description: Posts the run's context to a URL. A 2xx status succeeds.
                              type: object
                              properties:
                                secret:
                                  description: "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - secret
                            probe:
                              description: "Checks a port of a VM of the plan, until it responds or the timeout expires."
                              type: object
                              properties:
                                vm:
                                  description: "A VM of one of the plan's groups, as <namespace>/<name>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                                tcp:
                                  description: Succeeds if a TCP connection to the port can be opened.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                  required:
                                  - port
                                http:
                                  description: Succeeds if an HTTP GET request returns the expected status.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                    path:
                                      description: "Request path, including any query string."
                                      type: string
                                      pattern: "^/[!-~]*$"
                                      maxLength: 1024
                                      default: /
                                    status:
                                      description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                      type: integer
                                      format: int32
                                      minimum: 100
                                      maximum: 599
                                  required:
                                  - port
                              required:
                              - vm
                              x-kubernetes-validations:
                              - rule: has(self.tcp) != has(self.http)
                                message: a probe must set exactly one of tcp and http
                            timeoutSeconds:
                              description: "Timeout of each attempt of a hook, in seconds. Defaults to 300."
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 86400
                            retries:
                              description: How often a failed hook is repeated automatically. Defaults to 0.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 10
                            onFailure:
                              description: "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others."
                              type: string
                              enum:
                              - Pause
                              - Continue
                          required:
                          - name
                          x-kubernetes-validations:
                          - rule: "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1"
                            message: "a step must set exactly one of approval, job, http and probe"
                          - rule: '!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))'
                            message: "timeoutSeconds, retries and onFailure apply only to hooks: remove them"
                        maxItems: 64
                      afterRollback:
                        description: "Hooks that a planned run takes at the source, in order, after it was rolled back."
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
                              description: "Restricts the step to some runs. If unset, planned and emergency runs include it, and tests do if it is a probe."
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
                                    - test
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
                                expectedSeconds:
                                  description: "How long the approval is expected to take, for the forecast."
                                  type: integer
                                  format: int32
                                  minimum: 0
                                  maximum: 86400
                                instructions:
                                  description: What the approver should check or do first. It is shown wherever the run asks for the approval.
                                  type: string
                                  maxLength: 1024
                              required:
                              - users
                            job:
                              description: Runs the job template of a CronJob.
                              type: object
                              properties:
                                cronJob:
                                  description: "A suspended CronJob, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - cronJob
                            http:
                              description: Posts the run's context to a URL. A 2xx status succeeds.
                              type: object
                              properties:
                                secret:
                                  description: "A Secret with the key url, and optionally token and ca.crt, as <namespace>/<name>. Its annotation siterecovery.trilio.io/hook-for must list <deployment>/<plan>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                              required:
                              - secret
                            probe:
                              description: "Checks a port of a VM of the plan, until it responds or the timeout expires."
                              type: object
                              properties:
                                vm:
                                  description: "A VM of one of the plan's groups, as <namespace>/<name>."
                                  type: string
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                                  maxLength: 317
                                tcp:
                                  description: Succeeds if a TCP connection to the port can be opened.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                  required:
                                  - port
                                http:
                                  description: Succeeds if an HTTP GET request returns the expected status.
                                  type: object
                                  properties:
                                    port:
                                      description: Port to connect to.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                    path:
                                      description: "Request path, including any query string."
                                      type: string
                                      pattern: "^/[!-~]*$"
                                      maxLength: 1024
                                      default: /
                                    status:
                                      description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                      type: integer
                                      format: int32
                                      minimum: 100
                                      maximum: 599
                                  required:
                                  - port
                              required:
                              - vm
                              x-kubernetes-validations:
                              - rule: has(self.tcp) != has(self.http)
                                message: a probe must set exactly one of tcp and http
                            timeoutSeconds:
                              description: "Timeout of each attempt of a hook, in seconds. Defaults to 300."
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 86400
                            retries:
                              description: How often a failed hook is repeated automatically. Defaults to 0.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 10
                            onFailure:
                              description: "What happens if a hook fails. Pause: wait for a RecoveryDecision, or roll back if the run has not committed. Continue: go on. Defaults to Pause in planned runs, and to Continue in others."
                              type: string
                              enum:
                              - Pause
                              - Continue
                          required:
                          - name
                          x-kubernetes-validations:
                          - rule: "[has(self.approval), has(self.job), has(self.http), has(self.probe)].filter(one, one).size() == 1"
                            message: "a step must set exactly one of approval, job, http and probe"
                          - rule: '!has(self.approval) || !(has(self.timeoutSeconds) || has(self.retries) || has(self.onFailure))'
                            message: "timeoutSeconds, retries and onFailure apply only to hooks: remove them"
                        maxItems: 64
                      testSchedule:
                        description: Creates runs of type test on a schedule.
                        type: object
                        properties:
                          cron:
                            description: "Schedule in cron format: minute, hour, day of the month, month and day of the week. For example, 0 3 1 * * runs at 03:00 on the first day of each month."
                            type: string
                            maxLength: 120
                            x-kubernetes-validations:
                            - rule: "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')"
                              message: "cron must have five fields: minute, hour, day of the month, month and day of the week. Each may contain only numbers, names and the characters * , - and /, so write * instead of ?. For example: 0 3 1 * *"
                          timeZone:
                            description: "Time zone of the schedule, for example Europe/Berlin."
                            type: string
                            pattern: "^[A-Za-z][-+A-Za-z0-9_/]*$"
                            maxLength: 64
                            default: UTC
                          window:
                            description: "How long after the scheduled time the test may still start, for example 2h. A test waits while a failover or another test is running in the deployment."
                            type: string
                            minLength: 2
                            maxLength: 15
                            default: 2h
                            x-kubernetes-validations:
                            - rule: "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')"
                              message: "window must be a duration such as 2h, 90m or 1h30m"
                          keep:
                            description: Number of finished scheduled TestFailovers to keep.
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 30
                            default: 3
                          testNamespace:
                            description: Namespace for the test VMs. See spec.testNamespace of TestFailover.
                            type: string
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            maxLength: 63
                            default: dr-test-isolated
                          verification:
                            description: Checks to run on the test VMs. See spec.verification of TestFailover.
                            type: object
                            properties:
                              dataConsistency:
                                description: Requires the guest agent to respond and report mounted file systems in each VM that runs one in production.
                                type: boolean
                                default: true
                              probes:
                                description: Application checks. They run as Jobs in the test namespace after all VMs have passed verification.
                                type: array
                                items:
                                  type: object
                                  properties:
                                    name:
                                      description: "Name of the probe, shown in the report."
                                      type: string
                                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                      maxLength: 40
                                    vm:
                                      description: Name of the VM to probe. Required for tcp and http probes.
                                      type: string
                                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                                      maxLength: 253
                                    tcp:
                                      description: Succeeds if a TCP connection to the port can be opened.
                                      type: object
                                      properties:
                                        port:
                                          description: Port to connect to.
                                          type: integer
                                          format: int32
                                          minimum: 1
                                          maximum: 65535
                                      required:
                                      - port
                                    http:
                                      description: Succeeds if an HTTP GET request returns the expected status.
                                      type: object
                                      properties:
                                        port:
                                          description: Port to connect to.
                                          type: integer
                                          format: int32
                                          minimum: 1
                                          maximum: 65535
                                        path:
                                          description: "Request path, including any query string."
                                          type: string
                                          pattern: "^/[!-~]*$"
                                          maxLength: 1024
                                          default: /
                                        status:
                                          description: "Expected HTTP status code. If unset, any code from 200 to 399 succeeds."
                                          type: integer
                                          format: int32
                                          minimum: 100
                                          maximum: 599
                                      required:
                                      - port
                                    exec:
                                      description: Succeeds if the command exits with code 0.
                                      type: object
                                      properties:
                                        command:
                                          description: Command and arguments. The command is not run in a shell.
                                          type: array
                                          items:
                                            type: string
                                            minLength: 0
                                            maxLength: 4096
                                          minItems: 1
                                          maxItems: 64
                                      required:
                                      - command
                                    image:
                                      description: "Container image for the probe. Required for exec probes. For tcp and http probes, it must include bash and timeout, and defaults to docker.io/library/bash:5.2."
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                                    timeoutSeconds:
                                      description: Timeout in seconds. tcp and http probes retry until it expires.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 300
                                      default: 30
                                  required:
                                  - name
                                  x-kubernetes-validations:
                                  - rule: "[has(self.tcp), has(self.http), has(self.exec)].filter(one, one).size() == 1"
                                    message: "a probe must set exactly one of tcp, http and exec"
                                  - rule: "has(self.exec) ? has(self.image) : has(self.vm)"
                                    message: tcp and http probes require vm; exec probes require image
                                maxItems: 16
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                - name
                          keepNetworks:
                            description: Lets the test VMs keep their interfaces and addresses. See spec.keepNetworks of TestFailover.
                            type: boolean
                          probeAddresses:
                            description: Addresses for the probes. See spec.probeAddresses of TestFailover.
                            type: array
                            items:
                              type: string
                              pattern: "^(([0-9]{1,3}[.]){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)/[0-9]{1,3}$"
                              maxLength: 49
                            maxItems: 16
                        required:
                        - cron
                        x-kubernetes-validations:
                        - rule: '!has(self.verification)'
                          message: "a plan's tests run its verify steps: move the probes to spec.verify"
                    required:
                    - stages
                  unresolved:
                    description: Problems of an invalid plan. An emergency run goes on without these parts.
                    type: array
                    items:
                      type: string
                      maxLength: 1024
                    maxItems: 32
                  groups:
                    description: "With allGroups.followPlans: the groups and plans that the run chose, in the form of spec.groups."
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
                        force:
                          description: Sets force on this group's Failover. It lapses like spec.force.
                          type: boolean
                        plan:
                          description: "RecoveryPlan that recovers this group, in a run of its own. If that run is refused or lacks the group, the group fails over without it. Ignored if spec.plan is set."
                          type: string
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                          maxLength: 253
                      required:
                      - namespace
                      - name
                    maxItems: 256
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
                      description: "Name of the stage. Unset in beforeStop, verify and afterRollback."
                      type: string
                      maxLength: 63
                    state:
                      description: "State of the step. Held: the group is stopped and verified. Waiting: an approval is required. Unknown: the hook may or may not have run."
                      type: string
                      enum:
                      - Pending
                      - Running
                      - Held
                      - Waiting
                      - RollingBack
                      - Succeeded
                      - Failed
                      - Unknown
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
                      description: "Name of the attempt's Failover or TestFailover, or <namespace>/<name> of its Job."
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
                    exitCode:
                      description: Exit code of a hook's container.
                      type: integer
                      format: int32
                    rule:
                      description: Rule that verified the group's replication. See status.operation.rule of Failover.
                      type: string
                      maxLength: 8
                    overrides:
                      description: Safety checks that force overrode for the group.
                      type: string
                      maxLength: 1024
                    dataLossDetail:
                      description: Which writes of the group may be missing.
                      type: string
                      maxLength: 1024
                    epoch:
                      description: Epoch of the group's ownership on which the run acts.
                      type: integer
                      format: int64
                    overtakenBy:
                      description: What changed the group's ownership outside the run. The run then leaves the group alone.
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
              earlierAttempts:
                description: "Attempts that were repeated, oldest first. Only the latest 128 are kept."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: "Name of the step, or <namespace>/<name> of a group."
                      type: string
                      maxLength: 256
                    stage:
                      description: "Name of the stage. Unset in beforeStop, verify and afterRollback."
                      type: string
                      maxLength: 63
                    state:
                      description: "State of the step. Held: the group is stopped and verified. Waiting: an approval is required. Unknown: the hook may or may not have run."
                      type: string
                      enum:
                      - Pending
                      - Running
                      - Held
                      - Waiting
                      - RollingBack
                      - Succeeded
                      - Failed
                      - Unknown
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
                      description: "Name of the attempt's Failover or TestFailover, or <namespace>/<name> of its Job."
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
                    exitCode:
                      description: Exit code of a hook's container.
                      type: integer
                      format: int32
                    rule:
                      description: Rule that verified the group's replication. See status.operation.rule of Failover.
                      type: string
                      maxLength: 8
                    overrides:
                      description: Safety checks that force overrode for the group.
                      type: string
                      maxLength: 1024
                    dataLossDetail:
                      description: Which writes of the group may be missing.
                      type: string
                      maxLength: 1024
                    epoch:
                      description: Epoch of the group's ownership on which the run acts.
                      type: integer
                      format: int64
                    overtakenBy:
                      description: What changed the group's ownership outside the run. The run then leaves the group alone.
                      type: string
                      maxLength: 1024
                  required:
                  - name
                  - state
                  - attempt
                maxItems: 128
              suspended:
                description: "VMs at the target that the run stops to make room, as <namespace>/<name>."
                type: array
                items:
                  type: string
                  maxLength: 317
                maxItems: 256
              releasedAt:
                description: Time when the suspended VMs were restarted.
                type: string
                format: date-time
              warnings:
                description: "Problems that did not stop the run, and what a test did not cover."
                type: array
                items:
                  type: string
                  maxLength: 1024
                maxItems: 32
              heartbeatAt:
                description: Time when a control plane last attended to the run. It is renewed once a minute.
                type: string
                format: date-time
              needsConfirmation:
                description: "True if the heartbeat was missing for 5 minutes, as after a restore of the quorum cluster. The run does nothing until it is confirmed or cancelled."
                type: boolean
              reportVersion:
                description: "Version of the run's report, set when the run finishes. Unset means 1."
                type: integer
                format: int32
                minimum: 1
              outcomes:
                description: "Result of each VM, by group."
                type: array
                items:
                  type: object
                  properties:
                    group:
                      description: "The ProtectionGroup, as <namespace>/<name>."
                      type: string
                      maxLength: 256
                    total:
                      description: Number of VMs.
                      type: integer
                      format: int32
                      minimum: 0
                    succeeded:
                      description: "Number of VMs that were recovered, or passed the test or dry run."
                      type: integer
                      format: int32
                      minimum: 0
                    virtualMachines:
                      description: Result of each VM. Unset if the run has too many VMs to list them all.
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            description: Name of the VM.
                            type: string
                            maxLength: 253
                          result:
                            description: "Running or Stopped: the VM was recovered, and is Stopped if it was meant to be off. AtTarget: it was at the target already. Passed, Failed and NotTested apply to tests and dry runs."
                            type: string
                            enum:
                            - Running
                            - Stopped
                            - AtTarget
                            - NotRecovered
                            - RolledBack
                            - Passed
                            - Failed
                            - NotTested
                          message:
                            description: "What was checked, or why the VM failed."
                            type: string
                            maxLength: 512
                        required:
                        - name
                        - result
                      maxItems: 256
                    confirmedBy:
                      description: "Who confirmed that unreachable nodes of the source were off: a user, or the nodes' out-of-service taint."
                      type: string
                      enum:
                      - User
                      - OutOfServiceTaint
                    lossyFailovers:
                      description: UIDs of the group's Failovers that may have lost data.
                      type: array
                      items:
                        type: string
                        maxLength: 64
                      maxItems: 16
                    confirmingUser:
                      description: Name of the user who confirmed it. Unset if the name could not be verified.
                      type: string
                      maxLength: 1024
                    networks:
                      description: "In a test with keepNetworks, the networks of the group's test VMs. Unset if the run is too large to list them."
                      type: object
                      properties:
                        type:
                          description: Type of the test networks. See spec.testIsolation of ProtectionZone.
                          type: string
                          enum:
                          - Bridge
                          - OVNKubernetes
                        node:
                          description: Node on which all test VMs run. Set for the type Bridge.
                          type: string
                          maxLength: 253
                        kept:
                          description: The Multus networks of the VMs.
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                description: "NetworkAttachmentDefinition of the original VMs, as <namespace>/<name>."
                                type: string
                                maxLength: 317
                              testNetwork:
                                description: NetworkAttachmentDefinition in the test namespace that replaces it.
                                type: string
                                maxLength: 63
                              virtualMachines:
                                description: VMs that have an interface on the network.
                                type: array
                                items:
                                  type: string
                                  maxLength: 253
                                maxItems: 256
                            required:
                            - name
                            - testNetwork
                            - virtualMachines
                          maxItems: 32
                        verified:
                          description: True once a pod has been attached to all test networks. No test VM starts earlier.
                          type: boolean
                        warnings:
                          description: "Guests that may not work on these networks, such as those that need DHCP."
                          type: array
                          items:
                            type: string
                            maxLength: 512
                          maxItems: 4
                      required:
                      - type
                  required:
                  - group
                  - total
                  - succeeded
                maxItems: 256
              plans:
                description: "In the recovery of a site, the result of each plan that it followed."
                type: array
                items:
                  type: object
                  properties:
                    plan:
                      description: Name of the RecoveryPlan.
                      type: string
                      maxLength: 253
                    run:
                      description: Name of the plan's RecoveryRun.
                      type: string
                      maxLength: 253
                    result:
                      description: Outcome of that run.
                      type: string
                      enum:
                      - Verified
                      - Unverified
                      - Partial
                      - RolledBack
                      - Refused
                      - Ready
                    objectiveSeconds:
                      description: "Recovery time objective of the plan, in seconds."
                      type: integer
                      format: int32
                    rtoSeconds:
                      description: "Recovery time of that run, in seconds. Unset if it did not restore the service."
                      type: integer
                      format: int64
                    skippedApprovals:
                      description: Approvals that the run reached and went on without.
                      type: array
                      items:
                        type: string
                        maxLength: 63
                      maxItems: 64
                  required:
                  - plan
                  - run
                  - result
                maxItems: 256
              measuredLosses:
                description: "Data loss that was measured when the source returned. It is added after the run has finished, and is not covered by the report's digest."
                type: array
                items:
                  type: object
                  properties:
                    failoverUid:
                      description: UID of the Failover.
                      type: string
                      maxLength: 64
                    dataLoss:
                      description: Whether writes are missing at the target.
                      type: string
                      enum:
                      - NoLoss
                      - Lossy
                      - Unknown
                    dataLossDetail:
                      description: Which writes are missing.
                      type: string
                      maxLength: 1024
                  required:
                  - failoverUid
                  - dataLoss
                  - dataLossDetail
                maxItems: 512
              summary:
                description: The message without its instructions for users of kubectl. Unset if it has none.
                type: string
                maxLength: 32768
              awaited:
                description: Decisions that the run is waiting for.
                type: array
                items:
                  type: object
                  properties:
                    step:
                      description: Name of the step.
                      type: string
                      maxLength: 256
                    attempt:
                      description: Attempt that a decision must name.
                      type: integer
                      format: int32
                    actions:
                      description: Actions that the run accepts.
                      type: array
                      items:
                        type: string
                        enum:
                        - Approve
                        - Reject
                        - Retry
                        - Skip
                        - Confirm
                      maxItems: 8
                    approvers:
                      description: Users who may approve. Unset unless the step is an approval.
                      type: array
                      items:
                        type: string
                        maxLength: 256
                      maxItems: 16
                    instructions:
                      description: What the plan asks the approver to check.
                      type: string
                      maxLength: 1024
                  required:
                  - step
                  - attempt
                  - actions
                maxItems: 320
    storage: true
