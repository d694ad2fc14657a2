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
        description: "TestFailover starts copies of a ProtectionGroup's VMs from snapshots in a separate namespace, and reports whether they work."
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
              protectionGroupRef:
                description: The ProtectionGroup to test.
                type: object
                properties:
                  name:
                    description: Name of the ProtectionGroup.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    maxLength: 253
                  namespace:
                    description: Namespace of the ProtectionGroup. Defaults to the namespace of the TestFailover.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                required:
                - name
              testNamespace:
                description: Namespace for the test VMs. It must not already exist; it is created for the test and deleted during cleanup.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                maxLength: 63
                default: dr-test-isolated
              snapshotClassName:
                description: "Preferred VolumeSnapshotClass for disks that the DRBD Operator replicates. Ignored for LINSTOR volumes, which LINSTOR snapshots directly."
                type: string
                maxLength: 253
              verification:
                description: Checks to run in addition to verifying that each VM starts.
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
              cleanupPolicy:
                description: "When the test VMs are removed. Manual: when the TestFailover is deleted or retentionTime expires. Automatic: as soon as verification finishes. The report is kept as long as the TestFailover exists."
                type: string
                enum:
                - Manual
                - Automatic
                default: Manual
              retentionTime:
                description: "Maximum time to keep the test VMs after verification, for example 2h or 1h30m."
                type: string
                minLength: 2
                maxLength: 15
                default: 24h
                x-kubernetes-validations:
                - rule: "self.matches('^([0-9]{1,4}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')"
                  message: "retentionTime must be a duration such as 2h, 90m or 1h30m; use 0h to remove the test VMs right after verification"
              startBefore:
                description: "Latest time at which the test may start. Until then, it waits while a failover or another test is running in the deployment. If unset, the test starts immediately."
                type: string
                format: date-time
              shared:
                description: "Set by a RecoveryRun, whose TestFailovers share one test namespace."
                type: object
                properties:
                  runUid:
                    description: UID of the RecoveryRun.
                    type: string
                    minLength: 1
                    maxLength: 64
                  nameSuffix:
                    description: "Appended to the names of the copies, to keep them apart from those of other namespaces."
                    type: string
                    pattern: "^-[a-z0-9]+$"
                    maxLength: 16
                  hold:
                    description: "While true, the disks are copied and no test VM starts."
                    type: boolean
                required:
                - runUid
                - hold
                x-kubernetes-validations:
                - rule: self.runUid == oldSelf.runUid && has(self.nameSuffix) == has(oldSelf.nameSuffix) && (!has(self.nameSuffix) || self.nameSuffix == oldSelf.nameSuffix)
                  message: "only hold can be changed: create a new TestFailover"
              at:
                description: "Starts the copies from existing snapshots: a time with its zone, such as 2027-01-09T03:00Z, or latest. Production is not paused, and the test does not count as a test of the group. Requires LINSTOR. If unset, the current replicas are tested."
                type: string
                minLength: 1
                maxLength: 40
              keepNetworks:
                description: "If true, the test VMs keep their interfaces and MAC addresses, and so their static IP addresses, on isolated networks that exist only for the test. These have no DHCP, gateway or DNS. Requires Multus. By default, each test VM has only the pod network."
                type: boolean
              probeAddresses:
                description: "With keepNetworks, one free address with its prefix length for each subnet in which probes reach test VMs, such as 10.1.0.250/24."
                type: array
                items:
                  type: string
                  pattern: "^(([0-9]{1,3}[.]){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)/[0-9]{1,3}$"
                  maxLength: 49
                maxItems: 16
            required:
            - protectionGroupRef
            x-kubernetes-validations:
            - rule: self.protectionGroupRef == oldSelf.protectionGroupRef
              message: "protectionGroupRef is immutable: create a new TestFailover"
            - rule: self.testNamespace == oldSelf.testNamespace
              message: "testNamespace is immutable: create a new TestFailover"
            - rule: '!has(self.protectionGroupRef.__namespace__) || self.protectionGroupRef.__namespace__ != self.testNamespace'
              message: "testNamespace must not be the group's own namespace: choose a namespace that does not exist yet"
            - rule: has(self.at) == has(oldSelf.at)
              message: "at is immutable: create a new TestFailover"
            - rule: '!has(self.at) || !has(oldSelf.at) || self.at == oldSelf.at'
              message: "at is immutable: create a new TestFailover"
            - rule: has(self.keepNetworks) == has(oldSelf.keepNetworks)
              message: "keepNetworks is immutable: create a new TestFailover"
            - rule: '!has(self.keepNetworks) || !has(oldSelf.keepNetworks) || self.keepNetworks == oldSelf.keepNetworks'
              message: "keepNetworks is immutable: create a new TestFailover"
            - rule: '!has(self.probeAddresses) || (has(self.keepNetworks) && self.keepNetworks)'
              message: "probeAddresses requires keepNetworks: true"
          status:
            description: Most recently observed state.
            type: object
            properties:
              phase:
                description: "Current phase of the test, or its result."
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
                description: Result of the test. It remains set during cleanup.
                type: string
                enum:
                - Succeeded
                - Failed
              message:
                description: "Human-readable status, including the next step if action is required."
                type: string
                maxLength: 4096
              startedAt:
                description: Time when the test started.
                type: string
                format: date-time
              finishedAt:
                description: Time when the result was determined.
                type: string
                format: date-time
              removedAt:
                description: Time when cleanup finished.
                type: string
                format: date-time
              cluster:
                description: Cluster where the test VMs run.
                type: string
                maxLength: 253
              writePause:
                description: The pause in production writes caused by taking the snapshots.
                type: object
                properties:
                  by:
                    description: Control plane instance that requested the snapshots.
                    type: string
                    maxLength: 253
                  since:
                    description: Time when the snapshots were requested.
                    type: string
                    format: date-time
                  until:
                    description: Time when the node agents confirmed that writes had resumed on all disks.
                    type: string
                    format: date-time
                  milliseconds:
                    description: "Longest write pause of any disk in milliseconds, as reported by the nodes."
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
                description: Disks of the group and their test copies.
                type: array
                items:
                  type: object
                  properties:
                    claim:
                      description: "Name of the PVC, in both the production and test namespaces."
                      type: string
                      maxLength: 253
                    resource:
                      description: LINSTOR resource of the production disk.
                      type: string
                      maxLength: 253
                    volume:
                      description: Volume number within the resource.
                      type: integer
                      format: int32
                    node:
                      description: Node whose replica is copied.
                      type: string
                      maxLength: 253
                    copy:
                      description: LINSTOR resource of the test copy.
                      type: string
                      maxLength: 253
                    snapshot:
                      description: "With spec.at, the existing snapshot that is copied. The resource may then be one that the production disk has replaced."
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
                description: Status of each test VM.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the VM.
                      type: string
                      maxLength: 253
                    state:
                      description: State of the test VM.
                      type: string
                      enum:
                      - Waiting
                      - Starting
                      - Running
                      - Verified
                      - Failed
                    since:
                      description: Time when the test VM was created.
                      type: string
                      format: date-time
                    seconds:
                      description: Seconds that the test VM took to start.
                      type: integer
                      format: int64
                    agent:
                      description: Whether the production VM's guest agent was connected when the test started.
                      type: boolean
                    message:
                      description: Details about the test VM's state.
                      type: string
                      maxLength: 1024
                    snapshotTime:
                      description: "With spec.at, the time of the snapshot that the test VM starts from."
                      type: string
                      format: date-time
                    restoreCommand:
                      description: "With spec.at, the command that restores the production VM to that snapshot."
                      type: string
                      maxLength: 4096
                    warnings:
                      description: "If the test VM has failed, the last warnings about it, its VMI, its pod and its PVCs, oldest first."
                      type: array
                      items:
                        type: string
                        maxLength: 500
                      maxItems: 5
                  required:
                  - name
                  - state
                maxItems: 256
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              group:
                description: "The ProtectionGroup, as <namespace>/<name>."
                type: string
                maxLength: 317
              report:
                description: Test report.
                type: object
                properties:
                  inconclusive:
                    description: "True if the test ended without showing whether the group can be recovered: it could not start, was interrupted by a failover, or was deleted."
                    type: boolean
                  recoverySeconds:
                    description: Seconds from starting the first test VM until all were running.
                    type: integer
                    format: int64
                  estimateSeconds:
                    description: "Median duration of the group's earlier failovers, in seconds."
                    type: integer
                    format: int64
                  probes:
                    description: Result of each probe.
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          description: Name of the probe.
                          type: string
                          maxLength: 40
                        state:
                          description: State of the probe.
                          type: string
                          enum:
                          - Running
                          - Succeeded
                          - Failed
                        message:
                          description: "Output of the probe, or why it failed."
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
                    description: Result of the network isolation check that ran before the VMs started.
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
                description: "User who requested the test, as authenticated by the API server. Unset if the name could not be verified."
                type: string
                maxLength: 1024
              oldData:
                description: "The disks whose replicas were disconnected when they were copied, with the time of their data. Unset if all were connected."
                type: string
                maxLength: 1024
              networks:
                description: "With spec.keepNetworks, the networks that were created for the test."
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
              earlierData:
                description: "With spec.at, the times of the snapshots that the test uses, and the VMs that it leaves out."
                type: string
                maxLength: 1024
    storage: true
