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
    - name: RTO
      type: integer
      jsonPath: .spec.rtoSeconds
    - name: P95
      type: integer
      jsonPath: .status.forecast.p95Seconds
    - name: Tested
      type: date
      jsonPath: .status.lastTestedAt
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
                description: "Conditions of the plan. Ready is False if the plan is invalid, or one of its groups is not ready. MeetsObjective compares the forecast with spec.rtoSeconds."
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
              forecast:
                description: "Expected duration of an emergency run, without the time to detect the outage and start the run. Unset until every step has been measured."
                type: object
                properties:
                  p50Seconds:
                    description: "Median duration, in seconds."
                    type: integer
                    format: int64
                  p95Seconds:
                    description: "95th percentile of the duration, in seconds."
                    type: integer
                    format: int64
                  samples:
                    description: Number of measurements of the step that has the fewest.
                    type: integer
                    format: int32
                  basis:
                    description: Least realistic type of run whose measurements were used. Only emergencies include the delays of a site loss.
                    type: string
                    enum:
                    - emergency
                    - planned
                    - test
                  criticalPath:
                    description: "The steps, and the slowest group of each stage, in start order."
                    type: array
                    items:
                      type: string
                      maxLength: 256
                    maxItems: 320
                required:
                - p50Seconds
                - p95Seconds
                - samples
                - basis
                - criticalPath
              lastTestedAt:
                description: Time when the latest successful test finished.
                type: string
                format: date-time
              history:
                description: "Durations from completed runs, kept here because runs can be deleted."
                type: object
                properties:
                  until:
                    description: Time when the latest run that is included finished.
                    type: string
                    format: date-time
                  steps:
                    description: Durations by step and type of run.
                    type: array
                    items:
                      type: object
                      properties:
                        step:
                          description: "Name of the step, or <namespace>/<name> of a group."
                          type: string
                          maxLength: 256
                        type:
                          description: Type of run.
                          type: string
                          maxLength: 16
                        millis:
                          description: "Durations in milliseconds, oldest first."
                          type: array
                          items:
                            type: integer
                            format: int64
                          maxItems: 20
                      required:
                      - step
                      - type
                      - millis
                    maxItems: 960
                required:
                - until
                - steps
              siteRecovery:
                description: The plan's part in the recovery of a whole site.
                type: object
                properties:
                  stages:
                    description: "The groups that follow this plan, by stage in start order. A group in several plans follows the one with the most groups, or else the first by name."
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: Name of the stage.
                          type: string
                          maxLength: 63
                        groups:
                          description: "Its groups, as <namespace>/<name>."
                          type: array
                          items:
                            type: string
                            maxLength: 317
                          maxItems: 256
                      required:
                      - name
                      - groups
                    maxItems: 16
                  approvals:
                    description: "The approvals that a run waits for, by its type and target."
                    type: array
                    items:
                      type: object
                      properties:
                        step:
                          description: Name of the step.
                          type: string
                          maxLength: 63
                        type:
                          description: Type of run.
                          type: string
                          maxLength: 16
                        targetCluster:
                          description: Name of the run's target cluster.
                          type: string
                          maxLength: 253
                        users:
                          description: Users who may approve.
                          type: array
                          items:
                            type: string
                            maxLength: 256
                          maxItems: 16
                      required:
                      - step
                      - type
                      - targetCluster
                      - users
                    maxItems: 256
                required:
                - stages
                - approvals
              estimateSeconds:
                description: "Median duration of an emergency run without its approvals, in seconds. Unset until every other step has been measured."
                type: integer
                format: int64
              warnings:
                description: "Side effects that a run would have now, such as the removal of test VMs, and hooks that NetworkPolicies block."
                type: array
                items:
                  type: string
                  maxLength: 1024
                maxItems: 32
              groups:
                description: "Groups that the plan names or selects, as <namespace>/<name>. None is removed while a site is unreachable, unless the plan is edited."
                type: array
                items:
                  type: string
                  maxLength: 317
                maxItems: 256
    storage: true
