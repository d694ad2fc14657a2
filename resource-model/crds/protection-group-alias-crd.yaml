# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: drlinstorprotectiongroups.dr.linstor.io
spec:
  group: dr.linstor.io
  scope: Namespaced
  names:
    kind: ProtectionGroup
    listKind: ProtectionGroupList
    plural: drlinstorprotectiongroups
    singular: drlinstorprotectiongroup
    shortNames:
    - drpg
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
        description: Alias of ProtectionGroup.siterecovery.trilio.io.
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
            description: Desired state.
            type: object
            properties:
              virtualMachines:
                description: "VMs that are protected and fail over together. They must be in the same namespace. Optional if selector is set. Maximum: 256."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                    namespace:
                      description: Namespace of the VM. Defaults to the namespace of the ProtectionGroup.
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      maxLength: 63
                    bootGroup:
                      description: Boot group of the VM. Boot groups start in order from 1 to 5 and stop in reverse order.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 5
                      default: 3
                    dependsOn:
                      description: VMs in this group that must be ready before this VM starts.
                      type: array
                      items:
                        type: string
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                        maxLength: 253
                      maxItems: 32
                      x-kubernetes-list-type: set
                    readiness:
                      description: "When this VM counts as ready, so that dependent VMs can start. Ready (default): its readiness probe succeeds. GuestAgent: its guest agent is connected."
                      type: string
                      enum:
                      - Ready
                      - GuestAgent
                    startTimeoutSeconds:
                      description: Seconds that this VM may take to start during a failover. Defaults to VM_START_TIMEOUT. VMs that start together share the longest of their timeouts.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 86400
                    stopOnJoin:
                      description: "Lets a stopped group shut this VM down when you add it. By default, a running VM stays unprotected until you stop it or start the group."
                      type: boolean
                  required:
                  - name
                minItems: 1
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              desiredState:
                description: "Desired power state of all VMs in the group. A VM that is stopped manually is restarted, unless vmPower is Owner. At the standby site, VMs always stay stopped."
                type: string
                enum:
                - running
                - stopped
                default: running
              replicationPolicy:
                description: Replication settings for the group's volumes.
                type: object
                properties:
                  type:
                    description: "The replication that you expect. It does not configure DRBD, but a difference is reported. synchronous: a write is acknowledged once both sites have it. asynchronous: a write is acknowledged once the active site has it."
                    type: string
                    enum:
                    - synchronous
                    - asynchronous
                    default: synchronous
                  remoteCluster:
                    description: Cluster that the volumes are replicated to. Informational only.
                    type: string
                    minLength: 1
                    maxLength: 253
              paused:
                description: Suspends enforcing desiredState and syncing resources to the standby site. VMs at the standby site are still kept stopped.
                type: boolean
                default: false
              priority:
                description: "Failover priority when several groups fail over to a cluster at the same time, from 1 (highest) to 5 (lowest)."
                type: integer
                format: int32
                minimum: 1
                maximum: 5
                default: 3
              driftPolicy:
                description: "What to do when a synced resource is changed at the standby site. Mend: revert the change. Report: only report it in the Synced condition."
                type: string
                enum:
                - Mend
                - Report
                default: Mend
              vmPower:
                description: "Who controls the power state of the VMs. Group (default): desiredState applies to all VMs. Owner: a VM that its owner stops stays stopped; it remains protected and fails over without being started."
                type: string
                enum:
                - Group
                - Owner
              testSchedule:
                description: "Schedule for automatic test failovers. If unset, tests run only when you create a TestFailover."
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
                - rule: '!has(self.probeAddresses) || (has(self.keepNetworks) && self.keepNetworks)'
                  message: "probeAddresses requires keepNetworks: true"
              shutdown:
                description: "How VMs are stopped in a planned failover. Guest (default): each guest shuts down normally. Quiesce: the guest agent freezes the file systems and the VM is powered off, without stopping its applications first. A VM whose guest agent does not respond shuts down normally."
                type: string
                enum:
                - Guest
                - Quiesce
              selector:
                description: Adds the VMs with these labels to virtualMachines. Removing a label does not remove a VM from the group.
                type: object
                properties:
                  namespace:
                    description: Namespace of the VMs. Needed only for a group that is defined on the quorum cluster.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                  matchLabels:
                    description: Labels that a VirtualMachine must have.
                    type: object
                    additionalProperties:
                      type: string
                      maxLength: 63
                    maxProperties: 32
                  matchExpressions:
                    description: Further requirements for its labels.
                    type: array
                    items:
                      type: object
                      properties:
                        key:
                          description: Key of the label.
                          type: string
                          pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                          maxLength: 317
                        operator:
                          description: Relation of the label to the values.
                          type: string
                          enum:
                          - In
                          - NotIn
                          - Exists
                          - DoesNotExist
                        values:
                          description: Values for In and NotIn.
                          type: array
                          items:
                            type: string
                            maxLength: 63
                          minItems: 1
                          maxItems: 64
                      required:
                      - key
                      - operator
                      x-kubernetes-validations:
                      - rule: "(self.operator in ['In', 'NotIn']) == has(self.values)"
                        message: "In and NotIn require values, and the other operators accept none"
                    maxItems: 32
              include:
                description: "Other resources to sync to the standby site. Namespace: the VMs' namespace and its user-defined networks. Services: those that select a VM of the group. Routes: the Ingresses, Routes and HTTPRoutes of those Services. NetworkPolicies: the NetworkPolicies and MultiNetworkPolicies that select a VM of the group."
                type: array
                items:
                  type: string
                  enum:
                  - Namespace
                  - Services
                  - Routes
                  - NetworkPolicies
                maxItems: 4
                x-kubernetes-list-type: set
              keepAddresses:
                description: "Requests the same IP addresses at the other site: for VMs on kube-ovn or on a primary user-defined network of OVN-Kubernetes, and for included Services that have an address from MetalLB."
                type: boolean
              dns:
                description: DNS names that follow the active site. Each must be in a domain that the platform has granted to the deployment.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: "Fully qualified name, without a trailing dot."
                      type: string
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      maxLength: 253
                    ttlSeconds:
                      description: How long clients may cache the record. They may use the old site for this long after a failover.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 3600
                      default: 30
                    targets:
                      description: "What the name points to at each site: IP addresses, or one host name. Both sites need the same record types."
                      type: object
                      properties:
                        primary:
                          description: Targets while the primary site is active.
                          type: array
                          items:
                            type: string
                            pattern: "^[a-z0-9:]([-a-z0-9.:]*[a-z0-9:])?$"
                            maxLength: 253
                          minItems: 1
                          maxItems: 8
                          x-kubernetes-list-type: set
                        dr:
                          description: Targets while the DR site is active.
                          type: array
                          items:
                            type: string
                            pattern: "^[a-z0-9:]([-a-z0-9.:]*[a-z0-9:])?$"
                            maxLength: 253
                          minItems: 1
                          maxItems: 8
                          x-kubernetes-list-type: set
                      required:
                      - primary
                      - dr
                  required:
                  - name
                  - targets
                maxItems: 16
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              rpoSeconds:
                description: Recovery point objective. A critical finding is raised when the standby site has not been known to be in sync for this many seconds.
                type: integer
                format: int32
                minimum: 1
                maximum: 604800
              snapshots:
                description: "Schedule for snapshots of the VMs' disks, which pgctl restore can go back to. It requires LINSTOR and a VolumeSnapshotClass."
                type: object
                properties:
                  cron:
                    description: "Schedule in cron format: minute, hour, day of the month, month and day of the week. For example, 0 3 * * * runs at 03:00 each day. A VM without a scheduled snapshot gets its first one at once."
                    type: string
                    maxLength: 120
                    x-kubernetes-validations:
                    - rule: "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')"
                      message: "cron must have five fields: minute, hour, day of the month, month and day of the week. Each may contain only numbers, names and the characters * , - and /, so write * instead of ?. For example: 0 3 * * *"
                  timeZone:
                    description: "Time zone of the schedule, for example Europe/Berlin."
                    type: string
                    pattern: "^[A-Za-z][-+A-Za-z0-9_/]*$"
                    maxLength: 64
                    default: UTC
                  window:
                    description: "How long after the scheduled time a snapshot may still start, for example 2h. A deployment takes one at a time, and waits for failovers, tests and resyncs."
                    type: string
                    minLength: 2
                    maxLength: 15
                    default: 2h
                    x-kubernetes-validations:
                    - rule: "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')"
                      message: "window must be a duration such as 2h, 90m or 1h30m"
                  keep:
                    description: Number of successful scheduled snapshots to keep for each VM.
                    type: integer
                    format: int32
                    minimum: 1
                    maximum: 60
                    default: 7
                required:
                - cron
            x-kubernetes-validations:
            - rule: has(self.virtualMachines) || has(self.selector)
              message: spec.virtualMachines or spec.selector is required
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              state:
                description: "Active if the group passed validation. If Failed, the ValidationFailed condition lists the errors."
                type: string
                enum:
                - Active
                - Failed
              vmCount:
                description: Number of VMs that passed validation.
                type: integer
                format: int32
                minimum: 0
              replication:
                description: "The replication that DRBD runs between the sites: asynchronous if that of any disk is. Unset until a node agent has reported it."
                type: string
                enum:
                - synchronous
                - asynchronous
              currentState:
                description: "Power state of the VMs on this cluster. mixed: some VMs are running, starting or stopping. unknown: the cluster has not reported all VMs."
                type: string
                enum:
                - running
                - stopped
                - mixed
                - unknown
                default: unknown
              replicationHealth:
                description: "Replication health. Healthy: every volume is up to date and connected at both sites. Degraded: a problem was reported. Unknown: recent reports are missing."
                type: string
                enum:
                - Healthy
                - Degraded
                - Unknown
              syncState:
                description: Whether the standby site has all data.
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
                description: "The active cluster, which owns the group and may run its VMs."
                type: string
                maxLength: 253
              ownershipEpoch:
                description: Ownership epoch. It increases with every change of ownership.
                type: integer
                format: int64
                minimum: 0
              virtualMachines:
                description: Status of each VM in the group.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      maxLength: 253
                    state:
                      description: Observed state of the VM.
                      type: string
                      maxLength: 63
                    reason:
                      description: "Why the VM is not in its desired state, or which replica its node lacks."
                      type: string
                      maxLength: 1024
                    volumes:
                      description: Replication status of each volume of the VM.
                      type: array
                      items:
                        type: object
                        properties:
                          pvc:
                            description: Name of the PVC.
                            type: string
                            maxLength: 253
                          drbdResource:
                            description: DRBD resource that backs the PVC.
                            type: string
                            maxLength: 253
                          volume:
                            description: Volume number within the DRBD resource.
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 65535
                          localDisk:
                            description: DRBD disk state at this site.
                            type: string
                            maxLength: 63
                          peerDisk:
                            description: DRBD disk state at the other site.
                            type: string
                            maxLength: 63
                          replication:
                            description: DRBD replication state.
                            type: string
                            maxLength: 63
                          outOfSyncBytes:
                            description: "Bytes that are out of sync, rounded up to a power of two."
                            type: integer
                            format: int64
                            minimum: 0
                          since:
                            description: Time when the volume entered this state.
                            type: string
                            format: date-time
                          standby:
                            description: "The data at the standby site, relative to the active site. Asynchronous: it lacks only the writes in flight."
                            type: string
                            enum:
                            - InSync
                            - Asynchronous
                            - Behind
                            - Diverged
                            - Unknown
                          lastInSync:
                            description: Time when the standby site was last known to have all writes. Unset while it has them.
                            type: string
                            format: date-time
                        required:
                        - pvc
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                      - pvc
                    divergence:
                      description: "Set after a split brain: data that the VM wrote and the active site does not have."
                      type: object
                      properties:
                        cluster:
                          description: Cluster that has the diverged data.
                          type: string
                          maxLength: 253
                        bytes:
                          description: Size of the diverged blocks in bytes. Unset if DRBD did not report it.
                          type: integer
                          format: int64
                          minimum: 0
                        since:
                          description: The diverged data was written after this time. Unset if unknown.
                          type: string
                          format: date-time
                        until:
                          description: "The diverged data was written before this time. Unset while the VM can still write, and if there is no split brain."
                          type: string
                          format: date-time
                        nodes:
                          description: Nodes that have the diverged data.
                          type: array
                          items:
                            type: string
                            maxLength: 253
                          maxItems: 256
                        ids:
                          description: "To approve discarding the diverged data, list these IDs in spec.reprotect.discard of a Failover. They change with every further write."
                          type: array
                          items:
                            type: string
                            maxLength: 32
                          maxItems: 256
                      required:
                      - cluster
                      - nodes
                      - ids
                    launcher:
                      description: "Size of the VM's last launcher pod, which the capacity check expects at the other site."
                      type: object
                      properties:
                        memoryBytes:
                          description: Requested memory in bytes.
                          type: integer
                          format: int64
                          minimum: 0
                        cpuMillis:
                          description: Requested CPU in millicores.
                          type: integer
                          format: int64
                          minimum: 0
                        memoryLimitBytes:
                          description: Memory limit in bytes.
                          type: integer
                          format: int64
                          minimum: 0
                        cpuLimitMillis:
                          description: CPU limit in millicores.
                          type: integer
                          format: int64
                          minimum: 0
                        vmSize:
                          description: "Hash of the size in the VM's spec at that time. After a resize, the pod's size is estimated instead."
                          type: string
                          maxLength: 16
                      required:
                      - memoryBytes
                      - cpuMillis
                      - vmSize
                    availability:
                      description: Whether the VM does its work at the active site. Stopped means on purpose. It is the same on every cluster.
                      type: string
                      enum:
                      - Running
                      - CannotWrite
                      - Stopped
                      - Down
                      - Unknown
                    ranAtBothSites:
                      description: The last time that the VM ran at both sites at once.
                      type: object
                      properties:
                        at:
                          description: Time when it was observed.
                          type: string
                          format: date-time
                        restarted:
                          description: True once the VM has been stopped or restarted.
                          type: boolean
                      required:
                      - at
                      - restarted
                    ranElsewhereOn:
                      description: Standby site at which the VM could write. Set until the replicas agree again.
                      type: string
                      maxLength: 253
                    snapshots:
                      description: "Times of the VM's latest successful scheduled snapshots, newest first. pgctl restore --list shows all snapshots."
                      type: array
                      items:
                        type: string
                        format: date-time
                      maxItems: 14
                  required:
                  - name
                  - state
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              dataAtRisk:
                description: Data that would be lost if the active site failed now.
                type: object
                properties:
                  bytes:
                    description: "Upper bound of the data at risk, in bytes. If unknown is true, only the amount measured so far."
                    type: integer
                    format: int64
                    minimum: 0
                  since:
                    description: Time when all volumes were last known to be in sync.
                    type: string
                    format: date-time
                  unknown:
                    description: "True if no upper bound is known. In that case, 0 bytes does not mean that no data is at risk."
                    type: boolean
                  lastContact:
                    description: The last report of the active site. Set only while it is unreachable.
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
                required:
                - bytes
              conditions:
                description: Conditions of the group.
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
              lastTest:
                description: The most recent conclusive test failover.
                type: object
                properties:
                  name:
                    description: "Cluster, namespace and name of the TestFailover."
                    type: string
                    maxLength: 400
                  result:
                    description: Result of the test.
                    type: string
                    enum:
                    - Succeeded
                    - Failed
                  finishedAt:
                    description: Time when the test finished.
                    type: string
                    format: date-time
                  provenAt:
                    description: Time of the last successful test.
                    type: string
                    format: date-time
                  message:
                    description: Status message of the test.
                    type: string
                    maxLength: 4096
                  recoverySeconds:
                    description: "Seconds until all test VMs were running, from the last test that measured it."
                    type: integer
                    format: int64
                required:
                - name
                - result
                - finishedAt
              pastDataAtRisk:
                description: "History of dataAtRisk over the last day, oldest first. Each entry applies until the next one."
                type: array
                items:
                  type: object
                  properties:
                    at:
                      description: Time from which this entry applies.
                      type: string
                      format: date-time
                    bytes:
                      description: "Upper bound of the data at risk, in bytes. If unknown is true, only the amount measured so far."
                      type: integer
                      format: int64
                      minimum: 0
                    unknown:
                      description: "True if no upper bound is known. In that case, 0 bytes does not mean that no data is at risk."
                      type: boolean
                  required:
                  - at
                  - bytes
                maxItems: 50
              unprotected:
                description: "VMs that the group lists or selects, and cannot protect."
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      maxLength: 253
                    reason:
                      description: "NoGroup: it has not joined the group. NotReplicated: a disk cannot fail over. Ambiguous: it matches several groups, or runs at both sites. OverLimit: the group or the deployment is full."
                      type: string
                      enum:
                      - NoGroup
                      - NotReplicated
                      - Ambiguous
                      - OverLimit
                    message:
                      description: Human-readable details.
                      type: string
                      maxLength: 400
                  required:
                  - name
                  - reason
                  - message
                maxItems: 512
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              planStage:
                description: The group's place in the plan that a site recovery follows. It is stored at the sites for pgctl force-start.
                type: object
                properties:
                  plan:
                    description: Name of the RecoveryPlan.
                    type: string
                    maxLength: 253
                  stage:
                    description: Name of the stage.
                    type: string
                    maxLength: 63
                  position:
                    description: "Position of the stage in the start order, from 1."
                    type: integer
                    format: int32
                    minimum: 1
                required:
                - plan
                - stage
                - position
              findings:
                description: "Findings about the group, the most severe first. The ProtectionZone lists those of the whole deployment."
                type: array
                items:
                  type: object
                  properties:
                    severity:
                      description: "Critical: VMs are down or may be, or data is being lost. Warning: a risk. Info: advice."
                      type: string
                      enum:
                      - Critical
                      - Warning
                      - Info
                    reason:
                      description: "Machine-readable reason, which pgctl explain describes."
                      type: string
                      maxLength: 128
                    about:
                      description: "The site, node, group, plan or run that the finding is about. Unset if it sums up several."
                      type: object
                      properties:
                        kind:
                          description: "Site, or the kind of the object."
                          type: string
                          maxLength: 63
                        namespace:
                          description: "Namespace of a VM, or of a group's VMs."
                          type: string
                          maxLength: 63
                        name:
                          description: Name of the site or the object.
                          type: string
                          maxLength: 253
                      required:
                      - kind
                      - name
                    since:
                      description: "Time when the situation began, or was first observed."
                      type: string
                      format: date-time
                    subjects:
                      description: "The first of the affected VMs, groups or sites."
                      type: array
                      items:
                        type: object
                        properties:
                          kind:
                            description: "Site, or the kind of the object."
                            type: string
                            maxLength: 63
                          namespace:
                            description: "Namespace of a VM, or of a group's VMs."
                            type: string
                            maxLength: 63
                          name:
                            description: Name of the site or the object.
                            type: string
                            maxLength: 253
                        required:
                        - kind
                        - name
                      maxItems: 10
                    count:
                      description: "Number of subjects, including those that are not listed."
                      type: integer
                      format: int32
                      minimum: 0
                    message:
                      description: "What is the case, in one line."
                      type: string
                      maxLength: 1024
                    details:
                      description: "Technical details, one line each."
                      type: array
                      items:
                        type: string
                        maxLength: 1024
                      maxItems: 20
                    action:
                      description: "The next step. Unset if there is none, or if it would be refused."
                      type: object
                      properties:
                        type:
                          description: "What to do with the site, node, group or run that the finding is about."
                          type: string
                          enum:
                          - RecoverSite
                          - FailOver
                          - FailBack
                          - Repair
                          - Approve
                          - Decide
                          - WatchRun
                          - WatchFailover
                          - RunCommands
                          - ReplaceCredential
                          - Unfreeze
                          - Explain
                          - RecoverNode
                          - ReplaceNode
                          - Restore
                        target:
                          description: "The site at which to start the VMs, or whose data a repair keeps."
                          type: string
                          maxLength: 253
                        name:
                          description: "The Failover to watch, the step to approve, the site of the node, the VM to restore, or the role of the site with the credential."
                          type: string
                          maxLength: 256
                        emergency:
                          description: True for an emergency failover.
                          type: boolean
                        confirm:
                          description: True if a user may have to confirm that the source is off.
                          type: boolean
                        commands:
                          description: Commands for an administrator. Further ones follow when these have run.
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
                      required:
                      - type
                  required:
                  - severity
                  - reason
                  - subjects
                  - count
                  - message
                  - details
                maxItems: 100
              reportedAt:
                description: "Time when the control plane last confirmed this status, by the clock of the active site. It is set, and renewed every 20 seconds, only while a VM is down and a node of the active site is not ready."
                type: string
                format: date-time
              lastSnapshot:
                description: Time of the newest successful scheduled snapshot of any VM in the group.
                type: string
                format: date-time
              specRevision:
                description: "On the copy of a group that is defined on the quorum cluster: the number and digest of the last spec that it got from there."
                type: string
                maxLength: 128
    storage: true
