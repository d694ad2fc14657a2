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
        description: The two clusters of a deployment and how it wants to be treated.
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
              primary:
                description: The site where the VMs run in normal times.
                type: object
                properties:
                  name:
                    description: The cluster's name in this deployment.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                  aliases:
                    description: Other names that a Failover may call it by.
                    type: array
                    items:
                      type: string
                      minLength: 1
                      maxLength: 253
                    maxItems: 16
                    x-kubernetes-list-type: set
                  clusterId:
                    description: UID of the cluster's namespace kube-system. It identifies a physical cluster.
                    type: string
                    minLength: 1
                    maxLength: 128
                required:
                - name
              dr:
                description: The site that they move to.
                type: object
                properties:
                  name:
                    description: The cluster's name in this deployment.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                  aliases:
                    description: Other names that a Failover may call it by.
                    type: array
                    items:
                      type: string
                      minLength: 1
                      maxLength: 253
                    maxItems: 16
                    x-kubernetes-list-type: set
                  clusterId:
                    description: UID of the cluster's namespace kube-system. It identifies a physical cluster.
                    type: string
                    minLength: 1
                    maxLength: 128
                required:
                - name
              storageModel:
                description: What replicates the volumes.
                type: string
                enum:
                - linstor
                - drbd-operator
                default: linstor
              namespaces:
                description: "Namespaces of both clusters that belong to this deployment; absent: all. Required where another deployment shares a cluster."
                type: array
                items:
                  type: string
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                  maxLength: 63
                minItems: 1
                maxItems: 1024
                x-kubernetes-list-type: set
              failureResponse:
                description: "What to do when a site is lost. Manual: wait for an order. Automatic: move the groups whose DRBD quorum proves that the lost site cannot write."
                type: string
                enum:
                - Manual
                - Automatic
                default: Manual
              automaticDelaySeconds:
                description: Seconds between a confirmed loss and an automatic failover.
                type: integer
                format: int32
                minimum: 60
                maximum: 86400
                default: 60
              taintPolicy:
                description: "What to do where DRBD's taints keep the group's VMs from the target's nodes: Remove the taints, or let the group's VMs Tolerate them."
                type: string
                enum:
                - Remove
                - Tolerate
                default: Remove
              drbdTaints:
                description: "Keys of the taints that DRBD's own agents set on nodes; absent: drbd.linbit.com/lost-quorum and drbd.linbit.com/force-io-error."
                type: array
                items:
                  type: string
                  pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                  maxLength: 317
                minItems: 1
                maxItems: 16
                x-kubernetes-list-type: set
              storageClassMappings:
                description: Which storage class stands for which on the other site.
                type: array
                items:
                  type: object
                  properties:
                    primaryStorageClass:
                      description: Class on the primary.
                      type: string
                      minLength: 1
                      maxLength: 253
                    drStorageClass:
                      description: Class on the DR site.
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
                description: "Seconds by name: FAILOVER_TIMEOUT, OPERATOR_TIMEOUT, VM_START_TIMEOUT, DRBD_WAIT_TIME, TAINT_REMOVAL_WINDOW."
                type: object
                additionalProperties:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 86400
                maxProperties: 16
                x-kubernetes-validations:
                - rule: "self.all(name, name in ['FAILOVER_TIMEOUT', 'OPERATOR_TIMEOUT', 'VM_START_TIMEOUT', 'DRBD_WAIT_TIME', 'TAINT_REMOVAL_WINDOW'])"
                  message: "known timeouts are FAILOVER_TIMEOUT, OPERATOR_TIMEOUT, VM_START_TIMEOUT, DRBD_WAIT_TIME and TAINT_REMOVAL_WINDOW"
              linstor:
                description: "Where LINSTOR's controller answers, for test failovers; absent: the service linstor-controller of Piraeus on the quorum cluster."
                type: object
                properties:
                  cluster:
                    description: "The cluster with the service: quorum, primary or dr."
                    type: string
                    enum:
                    - quorum
                    - primary
                    - dr
                    default: quorum
                  namespace:
                    description: Namespace of the service.
                    type: string
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    maxLength: 63
                    default: piraeus-datastore
                  service:
                    description: Name and port of the service; https:<name>:<port> where it speaks TLS.
                    type: string
                    pattern: "^(https?:)?[a-z]([-a-z0-9]*[a-z0-9])?:[a-z0-9-]{1,15}$"
                    maxLength: 90
                    default: linstor-controller:3370
                  testSpacePercent:
                    description: "Free space that a storage pool needs before a test failover, in percent of the size of the copied disks. When half of that is left, the copies are removed."
                    type: integer
                    format: int32
                    minimum: 0
                    maximum: 100
                    default: 10
                  url:
                    description: "URL of the controller, such as https://linstor.example.com:3371. If set, it is called directly, with the credentials in the Secret linstor-credentials of this namespace, and cluster, namespace and service are ignored."
                    type: string
                    pattern: "^https?://([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?/?$"
                    maxLength: 280
              drbdActions:
                description: "Who runs the DRBD commands that a recovery needs. Agent: the node agents. Manual: an administrator, from the commands in the status. Absent: Manual."
                type: string
                enum:
                - Agent
                - Manual
              testIsolation:
                description: The check of network isolation that runs before a test failover starts VMs.
                type: object
                properties:
                  policy:
                    description: "What happens if isolation is not confirmed. Enforce: the test fails before any VM starts. Warn: the VMs start, and the result has a warning. Absent: Enforce."
                    type: string
                    enum:
                    - Enforce
                    - Warn
                  image:
                    description: "Image of the check, with bash and timeout. Absent: docker.io/library/bash:5.2."
                    type: string
                    minLength: 1
                    maxLength: 512
              historyLimit:
                description: "How many finished Failovers are kept. Dry runs with refused Failovers, and TestFailovers, are each counted separately. Objects that would run again if they were applied again, and those of GitOps tools, are never deleted. Absent: all are kept."
                type: integer
                format: int32
                minimum: 1
                maximum: 100000
            required:
            - primary
            - dr
            x-kubernetes-validations:
            - rule: self.primary.name != self.dr.name
              message: primary and dr must be two different clusters
            - rule: '!has(self.primary.clusterId) || !has(self.dr.clusterId) || self.primary.clusterId != self.dr.clusterId'
              message: "primary and dr must be two different clusters: clusterId is the same"
          status:
            description: What was seen.
            type: object
            properties:
              observedGeneration:
                description: The generation of the object that was looked at.
                type: integer
                format: int64
              phase:
                description: The state of the deployment.
                type: string
                maxLength: 63
              sites:
                description: The two sites.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: The cluster's name.
                      type: string
                      maxLength: 253
                    verdict:
                      description: "The fault, if there is one."
                      type: string
                      enum:
                      - Healthy
                      - ApiOnlyDown
                      - LinkDown
                      - SiteDown
                      - AgentsDown
                      - Unknown
                    since:
                      description: When this verdict began.
                      type: string
                      format: date-time
                    witnesses:
                      description: "The report of each witness, with its age."
                      type: array
                      items:
                        type: string
                      maxItems: 16
                  required:
                  - name
                  - verdict
                maxItems: 2
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
              limits:
                description: The limits of the deployment and their use.
                type: array
                items:
                  type: object
                  properties:
                    name:
                      description: What is limited.
                      type: string
                      enum:
                      - groups
                      - virtualMachines
                      - failoversAtOnce
                      - eventBytesPerSecond
                    used:
                      description: "The present use, counted at intervals."
                      type: integer
                      format: int64
                      minimum: 0
                    limit:
                      description: "The limit; absent: none."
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
                description: The deployment's conditions.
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
              namespaces:
                description: "The namespaces of the deployment: the first 12 characters of a clusterId, a slash and a namespace of that cluster, or * for all. No other deployment gets them."
                type: array
                items:
                  type: string
                  maxLength: 76
                maxItems: 2048
                x-kubernetes-list-type: set
              verdicts:
                description: "The sites' verdicts in a few words: Healthy, or each site with its own."
                type: string
                maxLength: 1024
              dataAtRisk:
                description: "History of the data at risk of all groups in the last day, the oldest entry first. Each entry holds until the next one."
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
                maxItems: 200
    storage: true
