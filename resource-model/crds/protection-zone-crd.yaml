# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: protectionzones.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: ProtectionZone
    listKind: ProtectionZoneList
    plural: protectionzones
    singular: protectionzone
    shortNames:
    - pz
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Primary
      type: string
      jsonPath: .spec.primary.name
    - name: DR
      type: string
      jsonPath: .spec.dr.name
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Storage
      type: string
      jsonPath: .spec.storageModel
      priority: 1
    - name: On Failure
      type: string
      jsonPath: .spec.failureResponse
      priority: 1
    - name: Sites
      type: string
      jsonPath: .status.verdicts
    schema:
      openAPIV3Schema:
        description: ProtectionZone defines the two clusters of a deployment and its failover settings.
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
              primary:
                description: The site where the VMs normally run.
                type: object
                properties:
                  name:
                    description: Name of the cluster in this deployment.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                  aliases:
                    description: Alternative names that a Failover can use as targetCluster.
                    type: array
                    items:
                      type: string
                      minLength: 1
                      maxLength: 253
                    maxItems: 16
                    x-kubernetes-list-type: set
                  clusterId:
                    description: "UID of the cluster's kube-system namespace, which identifies the physical cluster."
                    type: string
                    minLength: 1
                    maxLength: 128
                required:
                - name
              dr:
                description: The disaster recovery site.
                type: object
                properties:
                  name:
                    description: Name of the cluster in this deployment.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                  aliases:
                    description: Alternative names that a Failover can use as targetCluster.
                    type: array
                    items:
                      type: string
                      minLength: 1
                      maxLength: 253
                    maxItems: 16
                    x-kubernetes-list-type: set
                  clusterId:
                    description: "UID of the cluster's kube-system namespace, which identifies the physical cluster."
                    type: string
                    minLength: 1
                    maxLength: 128
                required:
                - name
              storageModel:
                description: Storage backend that replicates the volumes.
                type: string
                enum:
                - linstor
                - drbd-operator
                default: linstor
              namespaces:
                description: Namespaces on both clusters that belong to this deployment. Defaults to all namespaces. Required if a cluster is shared with another deployment.
                type: array
                items:
                  type: string
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                  maxLength: 63
                minItems: 1
                maxItems: 1024
                x-kubernetes-list-type: set
              failureResponse:
                description: "What to do when a site goes down. Manual: wait for a user to request a failover. Automatic: fail over the groups for which DRBD quorum shows that the failed site cannot write."
                type: string
                enum:
                - Manual
                - Automatic
                default: Manual
              automaticDelaySeconds:
                description: Seconds to wait after a site is confirmed down before starting an automatic failover.
                type: integer
                format: int32
                minimum: 60
                maximum: 86400
                default: 60
              taintPolicy:
                description: "What to do when DRBD taints prevent a group's VMs from being scheduled at the target. Remove: remove the taints. Tolerate: add tolerations to the group's VMs."
                type: string
                enum:
                - Remove
                - Tolerate
                default: Remove
              drbdTaints:
                description: Keys of the node taints that DRBD sets. Defaults to drbd.linbit.com/lost-quorum and drbd.linbit.com/force-io-error.
                type: array
                items:
                  type: string
                  pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                  maxLength: 317
                minItems: 1
                maxItems: 16
                x-kubernetes-list-type: set
              storageClassMappings:
                description: Maps storage classes at the primary site to their equivalents at the DR site.
                type: array
                items:
                  type: object
                  properties:
                    primaryStorageClass:
                      description: Storage class at the primary site.
                      type: string
                      minLength: 1
                      maxLength: 253
                    drStorageClass:
                      description: Storage class at the DR site.
                      type: string
                      minLength: 1
                      maxLength: 253
                  required:
                  - primaryStorageClass
                  - drStorageClass
                maxItems: 64
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - primaryStorageClass
              timeouts:
                description: "Timeouts in seconds. Supported keys: FAILOVER_TIMEOUT, OPERATOR_TIMEOUT, VM_START_TIMEOUT, DRBD_WAIT_TIME and TAINT_REMOVAL_WINDOW."
                type: object
                additionalProperties:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 86400
                maxProperties: 16
                x-kubernetes-validations:
                - rule: "self.all(name, name in ['FAILOVER_TIMEOUT', 'OPERATOR_TIMEOUT', 'VM_START_TIMEOUT', 'DRBD_WAIT_TIME', 'TAINT_REMOVAL_WINDOW'])"
                  message: "supported timeouts are FAILOVER_TIMEOUT, OPERATOR_TIMEOUT, VM_START_TIMEOUT, DRBD_WAIT_TIME and TAINT_REMOVAL_WINDOW"
              linstor:
                description: "Address of the LINSTOR controller, used for test failovers. Defaults to the Piraeus Service linstor-controller on the quorum cluster."
                type: object
                properties:
                  cluster:
                    description: "Cluster that hosts the Service: quorum, primary or dr."
                    type: string
                    enum:
                    - quorum
                    - primary
                    - dr
                    default: quorum
                  namespace:
                    description: Namespace of the Service.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                    default: piraeus-datastore
                  service:
                    description: "The Service as <name>:<port>, or https:<name>:<port> if it uses TLS."
                    type: string
                    pattern: "^(https?:)?[a-z]([-a-z0-9]*[a-z0-9])?:[a-z0-9-]{1,15}$"
                    maxLength: 90
                    default: linstor-controller:3370
                  testSpacePercent:
                    description: "Free space that a storage pool needs before a test failover, as a percentage of the size of the copied disks. The test VMs are removed if free space drops below half of this."
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 100
                    default: 10
                  url:
                    description: "URL of the controller, such as https://linstor.example.com:3371. If set, the controller is called directly with the credentials in the Secret linstor-credentials in this namespace, and cluster, namespace and service are ignored."
                    type: string
                    pattern: "^https?://([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?/?$"
                    maxLength: 280
              drbdActions:
                description: "Who runs the DRBD commands that a recovery needs. Agent: the node agents. Manual (default): an administrator, using the commands shown in the status."
                type: string
                enum:
                - Agent
                - Manual
              testIsolation:
                description: "Settings for the networks of test failovers, and for the isolation check that runs before their VMs start."
                type: object
                properties:
                  policy:
                    description: "What happens if isolation cannot be confirmed. Enforce (default): the test fails before any VM starts. Warn: the VMs start, and the result includes a warning."
                    type: string
                    enum:
                    - Enforce
                    - Warn
                  image:
                    description: Container image for the check. It must include bash and timeout. Defaults to docker.io/library/bash:5.2.
                    type: string
                    minLength: 1
                    maxLength: 512
                  dnsImage:
                    description: CoreDNS image for the test of a plan. Defaults to registry.k8s.io/coredns/coredns:v1.12.1.
                    type: string
                    minLength: 1
                    maxLength: 512
                  networkType:
                    description: "Type of the networks that are created for tests with keepNetworks. Bridge (default): Linux bridges without an uplink; all test VMs run on one node. OVNKubernetes: layer 2 overlays that span nodes; this type has not been tested on a real cluster."
                    type: string
                    enum:
                    - Bridge
                    - OVNKubernetes
              historyLimit:
                description: "Number of finished Failovers to keep. The limit applies separately to dry runs and rejected Failovers (counted together), to TestFailovers with spec.at, and to other TestFailovers. Objects that are managed by GitOps tools, or that would run again if reapplied, are never deleted. If unset, all are kept."
                type: integer
                format: int32
                minimum: 1
                maximum: 100000
              networkMappings:
                description: Maps networks at the primary site to their equivalents at the DR site. Not needed for networks with the same name at both.
                type: array
                items:
                  type: object
                  properties:
                    primary:
                      description: The network at the primary site.
                      type: object
                      properties:
                        network:
                          description: "NetworkAttachmentDefinition as <namespace>/<name>. The namespace must be default, or belong to the deployment."
                          type: string
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                          maxLength: 317
                        cidr:
                          description: "Address range, such as 10.1.0.0/24. If both ranges have the same size, requested addresses keep their host part."
                          type: string
                          pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                          maxLength: 49
                      required:
                      - network
                    dr:
                      description: The network at the DR site.
                      type: object
                      properties:
                        network:
                          description: "NetworkAttachmentDefinition as <namespace>/<name>. The namespace must be default, or belong to the deployment."
                          type: string
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                          maxLength: 317
                        cidr:
                          description: "Address range, such as 10.1.0.0/24. If both ranges have the same size, requested addresses keep their host part."
                          type: string
                          pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                          maxLength: 49
                      required:
                      - network
                  required:
                  - primary
                  - dr
                maxItems: 64
                x-kubernetes-validations:
                - rule: "self.all(m, self.exists_one(n, n.primary.network == m.primary.network) && self.exists_one(n, n.dr.network == m.dr.network))"
                  message: each network can be in only one mapping
              acceptedDrbdVersions:
                description: "DRBD versions to use although they can lose acknowledged writes, such as 9.3.3. A new deployment does not become Active on such a version unless it is listed here."
                type: array
                items:
                  type: string
                  pattern: "^9\\.[0-9]{1,3}\\.[0-9]{1,3}([-~+.a-z][-~+.0-9A-Za-z_]{0,32})?$"
                  maxLength: 48
                maxItems: 16
                x-kubernetes-list-type: set
            required:
            - primary
            - dr
            x-kubernetes-validations:
            - rule: self.primary.name != self.dr.name
              message: primary and dr must be two different clusters
            - rule: '!has(self.primary.clusterId) || !has(self.dr.clusterId) || self.primary.clusterId != self.dr.clusterId'
              message: "primary and dr must be two different clusters: clusterId is the same"
          status:
            description: Most recently observed state.
            type: object
            properties:
              observedGeneration:
                description: The metadata.generation that this status is based on.
                type: integer
                format: int64
              phase:
                description: Current phase of the deployment.
                type: string
                maxLength: 63
              sites:
                description: Status of each site.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the cluster.
                      type: string
                      maxLength: 253
                    verdict:
                      description: Status of the site.
                      type: string
                      enum:
                      - Healthy
                      - ApiOnlyDown
                      - LinkDown
                      - SiteDown
                      - AgentsDown
                      - NoDrbd
                      - Unknown
                    since:
                      description: Time when the site entered this status.
                      type: string
                      format: date-time
                    witnesses:
                      description: Result and age of each health check.
                      type: array
                      items:
                        type: string
                      maxItems: 16
                    warnings:
                      description: "Risks that do not affect the status, such as a DRBD version with known faults."
                      type: array
                      items:
                        type: string
                      maxItems: 16
                    checking:
                      description: "True in the first seconds after the site stopped answering, until DRBD shows whether it is down."
                      type: boolean
                  required:
                  - name
                  - verdict
                maxItems: 2
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              limits:
                description: Limits of the deployment and their current usage.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: Name of the limit.
                      type: string
                      enum:
                      - groups
                      - virtualMachines
                      - failoversAtOnce
                      - eventBytesPerSecond
                    used:
                      description: "Current usage, updated periodically."
                      type: integer
                      format: int64
                      minimum: 0
                    limit:
                      description: The limit. Unset if unlimited.
                      type: integer
                      format: int64
                      minimum: 0
                  required:
                  - name
                  - used
                maxItems: 16
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              conditions:
                description: Conditions of the deployment.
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
              namespaces:
                description: "Namespaces reserved for this deployment, as <first 12 characters of clusterId>/<namespace>, with * for all namespaces. No other deployment can use them."
                type: array
                items:
                  type: string
                  maxLength: 76
                maxItems: 2048
                x-kubernetes-list-type: set
              verdicts:
                description: "Summary of site status: Healthy, or the status of each site."
                type: string
                maxLength: 1024
              dataAtRisk:
                description: "History of the data at risk across all groups over the last day, oldest first. Each entry applies until the next one."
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
                maxItems: 200
              findings:
                description: "What users should know about the deployment, the most urgent first."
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
                description: "Time when a control plane last confirmed this status. It is renewed every 20 seconds; after 60 seconds, the status is stale."
                type: string
                format: date-time
    storage: true
