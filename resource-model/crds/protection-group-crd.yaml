# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: protectiongroups.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: ProtectionGroup
    listKind: ProtectionGroupList
    plural: protectiongroups
    singular: protectiongroup
    shortNames:
    - pg
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: State
      type: string
      jsonPath: .status.state
    - name: VMs
      type: integer
      jsonPath: .status.vmCount
    - name: Replication
      type: string
      jsonPath: .status.replication
    - name: Health
      type: string
      jsonPath: .status.replicationHealth
    - name: Desired
      type: string
      jsonPath: .spec.desiredState
    - name: Current
      type: string
      jsonPath: .status.currentState
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Sync
      type: string
      jsonPath: .status.syncState
      priority: 1
    - name: Active On
      type: string
      jsonPath: .status.activeCluster
      priority: 1
    - name: Failover
      type: string
      jsonPath: ".status.conditions[?(@.type==\"ReadyForFailover\")].reason"
    - name: Tested
      type: date
      jsonPath: .status.lastTest.provenAt
      priority: 1
    schema:
      openAPIV3Schema:
        description: Virtual machines that are protected and moved between two sites together.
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
                maxLength: 120
          spec:
            description: What is wished.
            type: object
            properties:
              virtualMachines:
                description: "The VMs that are protected and moved together; all in one namespace, at most 256."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: The VM's name.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                    namespace:
                      description: "The VM's namespace; absent: the group's own."
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      maxLength: 63
                    bootGroup:
                      description: Groups start in the order 1 to 5 and stop in the order 5 to 1.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 5
                      default: 3
                    dependsOn:
                      description: VMs of this group that must be ready before this one starts.
                      type: array
                      items:
                        type: string
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                        maxLength: 253
                      maxItems: 32
                      x-kubernetes-list-type: set
                    readiness:
                      description: "The condition for the start of VMs that depend on this one. Ready, also if it is absent: its own probes succeed. GuestAgent: the agent in its guest answers."
                      type: string
                      enum:
                      - Ready
                      - GuestAgent
                    startTimeoutSeconds:
                      description: "Seconds that this VM may take to start in a failover; absent: VM_START_TIMEOUT. VMs whose turn it is at the same time have as long as the slowest of them."
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 86400
                  required:
                  - name
                minItems: 1
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              desiredState:
                description: "The power state of the VMs. It applies to all of them: a VM that is stopped by hand is started again, unless vmPower is Owner. On the site that does not hold the group, VMs always stay stopped."
                type: string
                enum:
                - running
                - stopped
                default: running
              replicationPolicy:
                description: How the volumes are replicated.
                type: object
                properties:
                  type:
                    description: "synchronous: a write is acknowledged when both sites have it. asynchronous: when the active one has it."
                    type: string
                    enum:
                    - synchronous
                    - asynchronous
                    default: synchronous
                  remoteCluster:
                    description: The cluster that the replicas live on.
                    type: string
                    minLength: 1
                    maxLength: 253
              paused:
                description: "Do not start or stop VMs for desiredState, and copy no definitions. On the site that does not hold the group VMs are stopped all the same."
                type: boolean
                default: false
              priority:
                description: "When many groups fail over to a cluster at once, those with a low number are served first. 1 is the most important."
                type: integer
                format: int32
                minimum: 1
                maximum: 5
                default: 3
              driftPolicy:
                description: "What to do when a copied definition at the other site was changed there: Mend it, or only Report it in condition Synced."
                type: string
                enum:
                - Mend
                - Report
                default: Mend
              vmPower:
                description: "The owner of the VMs' power state. Group, also if it is absent: desiredState holds for all of them. Owner: a VM that its owner stops stays off, is protected, and moves without being started."
                type: string
                enum:
                - Group
                - Owner
              testSchedule:
                description: "When the control plane tests a failover of the group at the other site; absent: only TestFailovers that users create."
                type: object
                properties:
                  cron:
                    description: "Minute, hour, day of the month, month and day of the week, as cron reads them: 0 3 1 * * is three o'clock on the first of each month."
                    type: string
                    maxLength: 120
                    x-kubernetes-validations:
                    - rule: "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')"
                      message: "cron must have five fields: minute, hour, day of the month, month and day of the week; for example 0 3 1 * *"
                  timeZone:
                    description: "The time zone of the expression, for example Europe/Berlin."
                    type: string
                    pattern: "^[A-Za-z][-+A-Za-z0-9_/]*$"
                    maxLength: 64
                    default: UTC
                  window:
                    description: "How long after that time the test may begin, for example 2h. It begins when no failover and no other test of the deployment runs."
                    type: string
                    minLength: 2
                    maxLength: 15
                    default: 2h
                    x-kubernetes-validations:
                    - rule: "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')"
                      message: "window must be a time such as 2h, 90m or 1h30m"
                  keep:
                    description: "How many of its TestFailovers are kept, with their reports."
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 30
                    default: 3
                  testNamespace:
                    description: As in a TestFailover.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                    default: dr-test-isolated
                  verification:
                    description: As in a TestFailover.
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
                required:
                - cron
              shutdown:
                description: "The way to stop VMs in a planned failover. Guest, also if it is absent: each guest shuts down. Quiesce: its guest agent freezes the file systems, and the VM is powered off. Its applications are not told to stop. A VM whose agent does not answer shuts down."
                type: string
                enum:
                - Guest
                - Quiesce
            required:
            - virtualMachines
          status:
            description: What was seen.
            type: object
            properties:
              observedGeneration:
                description: The generation of the object that was looked at.
                type: integer
                format: int64
              state:
                description: "Active when the group passed validation. Failed when not: condition ValidationFailed lists what to correct."
                type: string
                enum:
                - Active
                - Failed
              vmCount:
                description: VMs that passed validation.
                type: integer
                format: int32
                minimum: 0
              replication:
                description: How the volumes are replicated.
                type: string
                enum:
                - synchronous
                - asynchronous
              currentState:
                description: "The power state of the VMs on this cluster; mixed: some of them run; unknown: the cluster has not reported it."
                type: string
                enum:
                - running
                - stopped
                - mixed
                - unknown
                default: unknown
              replicationHealth:
                description: "Healthy: every volume is complete on both sites and connected. Unknown: not all of that was seen lately."
                type: string
                enum:
                - Healthy
                - Degraded
                - Unknown
              syncState:
                description: Whether the other site has all the data.
                type: string
                enum:
                - InSync
                - Syncing
                - OutOfSync
                - Unknown
              warnings:
                description: Problems that do not prevent a failover.
                type: array
                items:
                  type: string
                maxItems: 256
              activeCluster:
                description: The cluster that may run the group.
                type: string
                maxLength: 253
              ownershipEpoch:
                description: Changes of the group's holder so far.
                type: integer
                format: int64
                minimum: 0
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
                    state:
                      description: What was seen of the VM.
                      type: string
                      maxLength: 63
                    reason:
                      description: "The reason, if the state is not the desired one."
                      type: string
                      maxLength: 1024
                    volumes:
                      description: "Its volumes, one by one."
                      type: array
                      items:
                        type: object
                        properties:
                          pvc:
                            description: The PersistentVolumeClaim's name.
                            type: string
                            maxLength: 253
                          drbdResource:
                            description: The DRBD resource that holds it.
                            type: string
                            maxLength: 253
                          volume:
                            description: The volume's number in that resource.
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 65535
                          localDisk:
                            description: "Disk state on this site, in DRBD's words."
                            type: string
                            maxLength: 63
                          peerDisk:
                            description: "Disk state on the other site, in DRBD's words."
                            type: string
                            maxLength: 63
                          replication:
                            description: "Replication state, in DRBD's words."
                            type: string
                            maxLength: 63
                          outOfSyncBytes:
                            description: "Bytes the other site lacks, rounded up to a power of two."
                            type: integer
                            format: int64
                            minimum: 0
                          since:
                            description: When this state began.
                            type: string
                            format: date-time
                        required:
                        - pvc
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                      - pvc
                    divergence:
                      description: "Set after a split brain: what the VM wrote that the active site does not have."
                      type: object
                      properties:
                        cluster:
                          description: The cluster that has these writes.
                          type: string
                          maxLength: 253
                        bytes:
                          description: Size of the changed blocks. Absent if DRBD did not report it.
                          type: integer
                          format: int64
                          minimum: 0
                        since:
                          description: The writes were made after this time. Absent if unknown.
                          type: string
                          format: date-time
                        until:
                          description: The writes were made before this time. Absent while the VM can still write.
                          type: string
                          format: date-time
                        nodes:
                          description: The nodes that have these writes.
                          type: array
                          items:
                            type: string
                            maxLength: 253
                          maxItems: 256
                        ids:
                          description: "To approve discarding the writes, list these ids in spec.reprotect.discard of a Failover. They change with each further write."
                          type: array
                          items:
                            type: string
                            maxLength: 32
                          maxItems: 256
                      required:
                      - cluster
                      - nodes
                      - ids
                  required:
                  - name
                  - state
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              dataAtRisk:
                description: What a loss of the active site would cost now.
                type: object
                properties:
                  bytes:
                    description: "An upper bound in bytes. If unknown is true, only what was measured so far."
                    type: integer
                    format: int64
                    minimum: 0
                  since:
                    description: The last time at which all volumes are known to have been in sync.
                    type: string
                    format: date-time
                  unknown:
                    description: True if no upper bound is known; 0 bytes then does not mean no loss.
                    type: boolean
                required:
                - bytes
              conditions:
                description: The group's conditions.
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
              lastTest:
                description: The last test failover with a result.
                type: object
                properties:
                  name:
                    description: "The TestFailover: cluster, namespace and name."
                    type: string
                    maxLength: 400
                  result:
                    description: How it ended.
                    type: string
                    enum:
                    - Succeeded
                    - Failed
                  finishedAt:
                    description: When it ended.
                    type: string
                    format: date-time
                  provenAt:
                    description: When a test last showed that copies of all VMs work.
                    type: string
                    format: date-time
                  message:
                    description: Its message.
                    type: string
                    maxLength: 4096
                  recoverySeconds:
                    description: Seconds until all copies ran; of the last test that showed it.
                    type: integer
                    format: int64
                required:
                - name
                - result
                - finishedAt
              pastDataAtRisk:
                description: "History of the data at risk in the last day, the oldest entry first. Each entry holds until the next one."
                type: array
                items:
                  type: object
                  properties:
                    at:
                      description: When it began.
                      type: string
                      format: date-time
                    bytes:
                      description: "An upper bound in bytes. If unknown is true, only what was measured so far."
                      type: integer
                      format: int64
                      minimum: 0
                    unknown:
                      description: True if no upper bound is known; 0 bytes then does not mean no loss.
                      type: boolean
                  required:
                  - at
                  - bytes
                maxItems: 50
    storage: true
