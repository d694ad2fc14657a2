# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: recoveryplans.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: RecoveryPlan
    listKind: RecoveryPlanList
    plural: recoveryplans
    singular: recoveryplan
    shortNames:
    - rplan
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Ready
      type: string
      jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
    - name: Groups
      type: integer
      jsonPath: .status.groupCount
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Message
      type: string
      jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      priority: 1
    schema:
      openAPIV3Schema:
        description: RecoveryPlan defines the order in which the ProtectionGroups of a service are recovered.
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
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              groupCount:
                description: Number of groups that the plan names or selects. Unset if the plan is invalid.
                type: integer
                format: int32
              conditions:
                description: Conditions of the plan. Ready is False if the plan is invalid.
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
    storage: true
