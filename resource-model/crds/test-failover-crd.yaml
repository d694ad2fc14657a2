# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: testfailovers.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: TestFailover
    listKind: TestFailoverList
    plural: testfailovers
    singular: testfailover
    shortNames:
    - tfo
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Group
      type: string
      jsonPath: .spec.protectionGroupRef.name
      priority: 1
    - name: Namespace
      type: string
      jsonPath: .spec.testNamespace
      priority: 1
    - name: Message
      type: string
      jsonPath: .status.message
      priority: 1
    - name: Ordered By
      type: string
      jsonPath: .status.orderedBy
      priority: 1
    schema:
      openAPIV3Schema:
        description: "Starts copies of a ProtectionGroup's VMs in a namespace of their own, from snapshots, and says whether they work."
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
              protectionGroupRef:
                description: The ProtectionGroup to try out.
                type: object
                properties:
                  name:
                    description: Name of the ProtectionGroup.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    maxLength: 253
                  namespace:
                    description: "Namespace of its VMs; absent: the TestFailover's own."
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                required:
                - name
              testNamespace:
                description: "Namespace for the copies. It must not exist: it is created for the test and deleted with it."
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
                default: dr-test-isolated
              snapshotClassName:
                description: "Accepted for manifests that name one. LINSTOR takes the snapshots itself, from the replicas of the site, and needs no class."
                type: string
                maxLength: 253
              verification:
                description: What is checked besides that each VM runs.
                type: object
                properties:
                  dataConsistency:
                    description: Whether the guest agent of each VM that has one in production must answer and show mounted file systems.
                    type: boolean
                    default: true
                  probes:
                    description: Checks of the applications in the copies. Jobs in the test's namespace run them when all VMs work.
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: "Name of the probe, for the report."
                          type: string
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          maxLength: 40
                        vm:
                          description: The VM whose copy is asked.
                          type: string
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                          maxLength: 253
                        tcp:
                          description: Succeeds when the port is open.
                          type: object
                          properties:
                            port:
                              description: The port.
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                          required:
                          - port
                        http:
                          description: Succeeds when a GET is answered with the wanted status.
                          type: object
                          properties:
                            port:
                              description: The port.
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 65535
                            path:
                              description: "The path, with its query."
                              type: string
                              pattern: "^/[!-~]*$"
                              maxLength: 1024
                              default: /
                            status:
                              description: "The wanted status; absent: 200 to 399."
                              type: integer
                              format: int32
                              minimum: 100
                              maximum: 599
                          required:
                          - port
                        exec:
                          description: Succeeds when the command ends with 0.
                          type: object
                          properties:
                            command:
                              description: The program and its arguments. No shell reads them.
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
                          description: "The container's image. For tcp and http it needs bash and timeout; absent: docker.io/library/bash:5.2."
                          type: string
                          minLength: 1
                          maxLength: 512
                        timeoutSeconds:
                          description: How long the probe may take. tcp and http try again until then.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 300
                          default: 30
                      required:
                      - name
                      x-kubernetes-validations:
                      - rule: "[has(self.tcp), has(self.http), has(self.exec)].filter(one, one).size() == 1"
                        message: "a probe has one of tcp, http and exec"
                      - rule: "has(self.exec) ? has(self.image) : has(self.vm)"
                        message: tcp and http need vm; exec needs image
                    maxItems: 16
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
              cleanupPolicy:
                description: "Manual: the copies stay until the TestFailover is deleted or retentionTime is over. Automatic: they are removed as soon as they were checked; the report stays."
                type: string
                enum:
                - Manual
                - Automatic
                default: Manual
              retentionTime:
                description: "How long the copies stay at most after the check, for example 2h or 1h30m."
                type: string
                minLength: 2
                maxLength: 15
                default: 24h
                x-kubernetes-validations:
                - rule: "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')"
                  message: "retentionTime must be a time such as 2h, 90m or 1h30m; with 0h the copies are removed after the check"
              startBefore:
                description: "Until when the test may begin. Until then it waits while a failover or another test of the deployment runs. Absent: it begins at once."
                type: string
                format: date-time
            required:
            - protectionGroupRef
            x-kubernetes-validations:
            - rule: self.protectionGroupRef == oldSelf.protectionGroupRef
              message: "protectionGroupRef is immutable: make another TestFailover"
            - rule: self.testNamespace == oldSelf.testNamespace
              message: "testNamespace is immutable: make another TestFailover"
            - rule: '!has(self.protectionGroupRef.__namespace__) || self.protectionGroupRef.__namespace__ != self.testNamespace'
              message: "testNamespace must not be the group's own namespace: name one that does not exist"
          status:
            description: What was seen.
            type: object
            properties:
              phase:
                description: "The present work, or the result."
                type: string
                enum:
                - CreatingSnapshots
                - CreatingVolumes
                - CreatingVMs
                - VerifyingData
                - Succeeded
                - Failed
                - CleaningUp
              result:
                description: "How the test ended, also while it is cleaned up."
                type: string
                enum:
                - Succeeded
                - Failed
              message:
                description: "The observation, and the remedy."
                type: string
                maxLength: 4096
              startedAt:
                description: When the test began.
                type: string
                format: date-time
              finishedAt:
                description: When its result was known.
                type: string
                format: date-time
              removedAt:
                description: When nothing was left of the copies.
                type: string
                format: date-time
              cluster:
                description: The cluster with the copies.
                type: string
                maxLength: 253
              writePause:
                description: The pause of production's writes that a snapshot needs.
                type: object
                properties:
                  by:
                    description: "The orderer: an instance of the control plane."
                    type: string
                    maxLength: 253
                  since:
                    description: When it was ordered.
                    type: string
                    format: date-time
                  until:
                    description: When the node agents confirmed that all disks take writes again.
                    type: string
                    format: date-time
                  milliseconds:
                    description: "Milliseconds without writes, as reported by the nodes; the longest pause of all disks."
                    type: integer
                    format: int64
                required:
                - by
                - since
              snapshot:
                description: Name of the snapshot in LINSTOR.
                type: string
                maxLength: 63
              disks:
                description: The disks and their copies.
                type: array
                items:
                  type: object
                  properties:
                    claim:
                      description: "The claim, in both namespaces."
                      type: string
                      maxLength: 253
                    resource:
                      description: Its resource in LINSTOR.
                      type: string
                      maxLength: 253
                    volume:
                      description: Number of the volume in the resource.
                      type: integer
                      format: int32
                    node:
                      description: The node whose replica is copied.
                      type: string
                      maxLength: 253
                    copy:
                      description: The copy's resource in LINSTOR.
                      type: string
                      maxLength: 253
                  required:
                  - claim
                  - resource
                  - volume
                  - node
                  - copy
                maxItems: 4096
              virtualMachines:
                description: The VMs and what was seen of their copies.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: The VM.
                      type: string
                      maxLength: 253
                    state:
                      description: The state of its copy.
                      type: string
                      enum:
                      - Waiting
                      - Starting
                      - Running
                      - Verified
                      - Failed
                    since:
                      description: When its copy was made.
                      type: string
                      format: date-time
                    seconds:
                      description: Seconds until it ran.
                      type: integer
                      format: int64
                    agent:
                      description: Whether production's guest agent answered when the test began.
                      type: boolean
                    message:
                      description: What was seen of it.
                      type: string
                      maxLength: 1024
                  required:
                  - name
                  - state
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              group:
                description: "The group, as namespace/name."
                type: string
                maxLength: 317
              report:
                description: What the test has shown.
                type: object
                properties:
                  inconclusive:
                    description: "Whether the test ended without a result about the group: a failover began, it could not begin itself, or it was deleted."
                    type: boolean
                  recoverySeconds:
                    description: Seconds from the start of the first copy until all of them ran.
                    type: integer
                    format: int64
                  estimateSeconds:
                    description: Seconds that a whole failover of the group usually took before.
                    type: integer
                    format: int64
                  probes:
                    description: "The probes, one by one."
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: The probe.
                          type: string
                          maxLength: 40
                        state:
                          description: Its state.
                          type: string
                          enum:
                          - Running
                          - Succeeded
                          - Failed
                        message:
                          description: Its message.
                          type: string
                          maxLength: 1024
                      required:
                      - name
                      - state
                    maxItems: 16
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                    - name
                  isolation:
                    description: The check of network isolation that ran before the VMs started.
                    type: object
                    properties:
                      state:
                        description: The result of the check.
                        type: string
                        enum:
                        - Checking
                        - Isolated
                        - NotIsolated
                        - Unknown
                      message:
                        description: "What is reachable, or why the check did not run."
                        type: string
                        maxLength: 1024
                    required:
                    - state
              orderedBy:
                description: The user who ordered the test. Absent if no API server vouches for the name.
                type: string
                maxLength: 1024
    storage: true
