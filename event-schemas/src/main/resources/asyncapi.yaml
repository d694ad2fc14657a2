asyncapi: "3.0.0"
info:
  title: "Site Recovery deployment event stream"
  version: "1.0.0"
  description: "All observations and actions of Site Recovery for one deployment, as CloudEvents 1.0 in Kafka binary mode: attributes are headers (ce_*), and the value is JSON.\n\nNotes for consumers:\n- A deployment's topics can only be read with its own reader credential (the kafka-reader Secret in its namespace). The credential is read-only and can use consumer groups that start with dr-<deployment>.\n- Records with the same key are ordered. Each topic has one partition.\n- The record timestamp is the broker's append time; ce_time is the time of the observation.\n- Delivery is at least once. Duplicates have the same ce_id.\n- Later versions may add event types, properties and enum values; ignore any that you do not recognize. Existing ones do not change while the type keeps its .v<n> suffix.\n"
defaultContentType: "application/json"
servers:
  kafka:
    host: "{bootstrapServers}"
    protocol: "kafka-secure"
    variables:
      bootstrapServers:
        description: "The bootstrap.servers key of the kafka-reader Secret."
    security:
      - $ref: "#/components/securitySchemes/reader"
channels:
  clusters:
    address: "dr-{deployment}.clusters"
    description: "The observed state of the deployment's clusters. The latest record for a key is the current state of that object. A tombstone (a record without a value) means that the object was deleted."
    parameters:
      deployment:
        description: "Name of the deployment."
    messages:
      io.siterecovery.virtual-machine.observed.v1:
        $ref: "#/components/messages/io.siterecovery.virtual-machine.observed.v1"
      io.siterecovery.virtual-machine-instance.observed.v1:
        $ref: "#/components/messages/io.siterecovery.virtual-machine-instance.observed.v1"
      io.siterecovery.launcher-pod.observed.v1:
        $ref: "#/components/messages/io.siterecovery.launcher-pod.observed.v1"
      io.siterecovery.persistent-volume-claim.observed.v1:
        $ref: "#/components/messages/io.siterecovery.persistent-volume-claim.observed.v1"
      io.siterecovery.persistent-volume.observed.v1:
        $ref: "#/components/messages/io.siterecovery.persistent-volume.observed.v1"
      io.siterecovery.storage-class.observed.v1:
        $ref: "#/components/messages/io.siterecovery.storage-class.observed.v1"
      io.siterecovery.node.observed.v1:
        $ref: "#/components/messages/io.siterecovery.node.observed.v1"
      io.siterecovery.volume-attachment.observed.v1:
        $ref: "#/components/messages/io.siterecovery.volume-attachment.observed.v1"
      io.siterecovery.fence.observed.v1:
        $ref: "#/components/messages/io.siterecovery.fence.observed.v1"
      io.siterecovery.configuration.observed.v1:
        $ref: "#/components/messages/io.siterecovery.configuration.observed.v1"
      io.siterecovery.custom-resource.observed.v1:
        $ref: "#/components/messages/io.siterecovery.custom-resource.observed.v1"
      io.siterecovery.cluster.reachability-observed.v1:
        $ref: "#/components/messages/io.siterecovery.cluster.reachability-observed.v1"
      gone:
        $ref: "#/components/messages/gone"
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - "compact"
          delete.retention.ms: 3600000
        bindingVersion: "0.5.0"
  drbd:
    address: "dr-{deployment}.drbd"
    description: "The state of the deployment's DRBD resources, with one key per resource and node, and the latest node agent heartbeats once per second. A tombstone means that the resource was removed from the node."
    parameters:
      deployment:
        description: "Name of the deployment."
    messages:
      io.siterecovery.drbd-resource.routed.v1:
        $ref: "#/components/messages/io.siterecovery.drbd-resource.routed.v1"
      io.siterecovery.drbd-agents.alive.v1:
        $ref: "#/components/messages/io.siterecovery.drbd-agents.alive.v1"
      gone:
        $ref: "#/components/messages/gone"
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - "compact"
          delete.retention.ms: 3600000
        bindingVersion: "0.5.0"
  operations:
    address: "dr-{deployment}.operations"
    description: "Operation steps, site status changes, findings, test failover reports and recovery runs."
    parameters:
      deployment:
        description: "Name of the deployment."
    messages:
      io.siterecovery.operation.step-taken.v1:
        $ref: "#/components/messages/io.siterecovery.operation.step-taken.v1"
      io.siterecovery.site.diagnosed.v1:
        $ref: "#/components/messages/io.siterecovery.site.diagnosed.v1"
      io.siterecovery.test-failover.ended.v1:
        $ref: "#/components/messages/io.siterecovery.test-failover.ended.v1"
      io.siterecovery.recovery-run.step-taken.v1:
        $ref: "#/components/messages/io.siterecovery.recovery-run.step-taken.v1"
      io.siterecovery.recovery-run.decided.v1:
        $ref: "#/components/messages/io.siterecovery.recovery-run.decided.v1"
      io.siterecovery.recovery-run.ended.v1:
        $ref: "#/components/messages/io.siterecovery.recovery-run.ended.v1"
      io.siterecovery.finding.changed.v1:
        $ref: "#/components/messages/io.siterecovery.finding.changed.v1"
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - "delete"
          retention.ms: 2592000000
        bindingVersion: "0.5.0"
  poison:
    address: "dr-{deployment}.poison"
    description: "Dead-letter topic for records that failed schema validation, stored unmodified. The siterecovery-poison-reason header gives the reason, and siterecovery-poison-origin the original position (topic@offset)."
    parameters:
      deployment:
        description: "Name of the deployment."
    messages:
      asReceived:
        $ref: "#/components/messages/asReceived"
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - "delete"
          retention.ms: 604800000
        bindingVersion: "0.5.0"
operations:
  tellClusters:
    action: "send"
    channel:
      $ref: "#/channels/clusters"
    summary: "Published by Site Recovery; read-only for consumers."
  tellDrbd:
    action: "send"
    channel:
      $ref: "#/channels/drbd"
    summary: "Published by Site Recovery; read-only for consumers."
  tellOperations:
    action: "send"
    channel:
      $ref: "#/channels/operations"
    summary: "Published by Site Recovery; read-only for consumers."
  tellPoison:
    action: "send"
    channel:
      $ref: "#/channels/poison"
    summary: "Published by Site Recovery; read-only for consumers."
components:
  messages:
    io.siterecovery.virtual-machine.observed.v1:
      name: "io.siterecovery.virtual-machine.observed.v1"
      summary: "A KubeVirt VirtualMachine."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.virtual-machine.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.virtual-machine.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            runStrategy: "Always"
            claims:
              - "web-01-root"
              - "web-01-data"
            unprotectable:
              - "scratch (emptyDisk)"
            printableStatus: "Running"
            definition:
              digest: "3q2-7wABAgMEBQYH"
              needs:
                - kind: "Secret"
                  namespace: "production"
                  name: "web-cloudinit"
                - kind: "ConfigMap"
                  namespace: "production"
                  name: "motd"
                  optional: true
              openInterfaces:
                - "default"
              keepsState: false
              openFirmware: true
    io.siterecovery.virtual-machine-instance.observed.v1:
      name: "io.siterecovery.virtual-machine-instance.observed.v1"
      summary: "A VirtualMachineInstance. Its VM may write to its disks as long as it exists and is not final."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.virtual-machine-instance.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.virtual-machine-instance.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations:
                siterecovery.trilio.io/claim: "prod/7"
              deletedAt: "2026-11-20T22:50:00Z"
            phase: "Running"
            node: "worker-1"
            ready: true
            macs:
              default: "02:00:00:00:00:01"
            firmwareUuid: "5d307ca9-b3ef-428c-8861-06e72d69f223"
            addedClaims:
              - "web-01-scratch"
            agentConnected: true
    io.siterecovery.launcher-pod.observed.v1:
      name: "io.siterecovery.launcher-pod.observed.v1"
      summary: "A virt-launcher pod."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.launcher-pod.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.launcher-pod.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            vm: "web-01"
            phase: "Running"
            node: "worker-1"
    io.siterecovery.persistent-volume-claim.observed.v1:
      name: "io.siterecovery.persistent-volume-claim.observed.v1"
      summary: "A PersistentVolumeClaim."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.persistent-volume-claim.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.persistent-volume-claim.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            storageClass: "linstor-sync"
            volumeName: "pvc-0d6f"
            phase: "Bound"
            digest: "3q2-7wABAgMEBQYH"
    io.siterecovery.persistent-volume.observed.v1:
      name: "io.siterecovery.persistent-volume.observed.v1"
      summary: "A PersistentVolume."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.persistent-volume.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.persistent-volume.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            driver: "linstor.csi.linbit.com"
            volumeHandle: "pvc-0d6f"
            claimNamespace: "production"
            claimName: "web-01-root"
            phase: "Bound"
            digest: "3q2-7wABAgMEBQYH"
    io.siterecovery.storage-class.observed.v1:
      name: "io.siterecovery.storage-class.observed.v1"
      summary: "A StorageClass."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.storage-class.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.storage-class.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            provisioner: "linstor.csi.linbit.com"
            parameters:
              linstor.csi.linbit.com/placementCount: "2"
    io.siterecovery.node.observed.v1:
      name: "io.siterecovery.node.observed.v1"
      summary: "A Node."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.node.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.node.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            ready: true
            unschedulable: false
            taints:
              - "drbd.linbit.com/lost-quorum:NoSchedule"
    io.siterecovery.volume-attachment.observed.v1:
      name: "io.siterecovery.volume-attachment.observed.v1"
      summary: "A VolumeAttachment. The volume may be open on that node as long as it exists."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.volume-attachment.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.volume-attachment.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            volume: "pvc-0d6f"
            node: "worker-1"
            attached: true
    io.siterecovery.fence.observed.v1:
      name: "io.siterecovery.fence.observed.v1"
      summary: "The ConfigMap that fences VMs of a namespace."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.fence.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.fence.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            claims:
              web-01: "prod/7"
    io.siterecovery.configuration.observed.v1:
      name: "io.siterecovery.configuration.observed.v1"
      summary: "The existence of an object that VMs may refer to: a Secret, a ConfigMap, a network, an instance type. Its content is not published."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.configuration.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.configuration.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
    io.siterecovery.custom-resource.observed.v1:
      name: "io.siterecovery.custom-resource.observed.v1"
      summary: "One of Site Recovery's custom resources, or an alias of one; its CRD publishes the schema."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.custom-resource.observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.custom-resource.observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for cluster-scoped objects"
            pattern: "^[^/]+/[^/]+/[^/]*/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            meta:
              uid: "7f1c0de2-55aa-4a0e-9c3e-0f6f1d6c2b11"
              resourceVersion: "48213"
              generation: 3
              createdAt: "2026-11-01T08:00:00Z"
              annotations: {}
            finalizers:
              - "siterecovery.trilio.io/failover"
            spec:
              protectionGroup: "web"
              targetCluster: "dr-cluster"
            status:
              phase: "Pending"
              conditions:
                - type: "LockHeld"
                  status: "True"
            labels:
              tier: "web"
    io.siterecovery.cluster.reachability-observed.v1:
      name: "io.siterecovery.cluster.reachability-observed.v1"
      summary: "Whether a cluster's API server is reachable, and whether all its objects have been listed."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.cluster.reachability-observed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.cluster.reachability-observed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>"
            pattern: "^[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            reachable: false
            complete: false
            since: "2026-11-20T22:50:02.902750Z"
            siteId: "0a1b2c3d-4e5"
            detail: "connect timed out"
    gone:
      name: "gone"
      summary: "Tombstone: the object with this key was deleted."
      payload:
        type: "null"
      bindings:
        kafka:
          key:
            type: "string"
            description: "the key of the deleted object"
            pattern: "^.+$"
          bindingVersion: "0.5.0"
    io.siterecovery.drbd-resource.routed.v1:
      name: "io.siterecovery.drbd-resource.routed.v1"
      summary: "A resource state, forwarded by the router to the deployment that owns the resource."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.drbd-resource.routed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.drbd-resource.routed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>/<node>/<resource>"
            pattern: "^[^/]+/[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            cluster: "primary"
            siteId: "0a1b2c3d-4e5"
            offset: 1009
            appendedAt: "2026-11-20T22:50:02.902750Z"
            state:
              node: "bravo"
              resource: "r0"
              incarnation: "1c2f6a0e-8f0e-4b7a-a6f3-2f1d3a9f5f10"
              sequence: 42
              observedAt: "2026-11-20T22:50:02.902750Z"
              role: "Secondary"
              suspended:
                - "quorum"
              forceIoFailures: false
              mayPromote: false
              promotionScore: 0
              volumes:
                - volume: 0
                  disk: "Consistent"
                  quorum: true
                  open: false
                  sizeBytes: 67067904
                  upperPending: 0
                  client: false
                - volume: 1
                  disk: "Sparkling"
              peers:
                - name: "alpha"
                  nodeId: 0
                  connection: "NetworkFailure"
                  role: "Unknown"
                  apInFlightBytes: 1015808
                  volumes:
                    - volume: 0
                      replication: "SyncTarget"
                      peerDisk: "DUnknown"
                      resyncSuspended:
                        - "peer"
                        - "dependency"
                      donePercent: 28.14
                      outOfSyncBytes: 48193536
                      pending: 4
                      unacked: 0
                      client: false
                      resyncBytesPerSecond: 104857600
                  protocol: "A"
                  allowTwoPrimaries: false
                  inSync: false
                  lastInSyncAt: "2026-11-20T22:49:58.102750Z"
                  interruption:
                    at: "2026-11-20T22:50:09.102750Z"
                    lastWriteAfter: "2026-11-20T22:49:58.102750Z"
                    lastWriteBy: "2026-11-20T22:50:03.102750Z"
                - name: "charlie"
                  nodeId: 2
                  connection: "Connected"
                  role: "Secondary"
                  volumes:
                    - volume: 0
                      replication: "Established"
                      peerDisk: "Diskless"
                      resyncSuspended: []
                      client: true
              options:
                quorum: "majority"
                onNoQuorum: "suspend-io"
              quorumWithoutPeer: false
              bootId: "5f0c1b7e-3a52-4d1e-9c47-0b6f2d8e91a4"
              crashedBefore: "2026-11-20T22:41:12.500Z"
    io.siterecovery.drbd-agents.alive.v1:
      name: "io.siterecovery.drbd-agents.alive.v1"
      summary: "The latest heartbeat of every agent in one cluster, published once per second."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.drbd-agents.alive.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.drbd-agents.alive.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>"
            pattern: "^[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            cluster: "primary"
            siteId: "0a1b2c3d-4e5"
            beats:
              bravo:
                offset: 1010
                appendedAt: "2026-11-20T22:50:02.902750Z"
                incarnation: "1c2f6a0e-8f0e-4b7a-a6f3-2f1d3a9f5f10"
                sequence: 42
                complete: true
                acknowledgedOffset: 1008
                stream: "Following"
                actions: "Enabled"
    io.siterecovery.operation.step-taken.v1:
      name: "io.siterecovery.operation.step-taken.v1"
      summary: "One step of an operation on a group."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.operation.step-taken.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.operation.step-taken.v1"
      correlationId:
        $ref: "#/components/correlationIds/failover"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<group's namespace>/<group>"
            pattern: "^[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            groupNamespace: "production"
            group: "web"
            failover: "web-to-dr"
            uid: "9c2d3b10-0000-4000-8000-000000000001"
            step: "Proving"
            message: "r0 on worker-1 is Secondary and closed"
            epoch: 7
            at: "2026-11-20T22:50:02.902750Z"
            details:
              waitedMillis: "312"
    io.siterecovery.site.diagnosed.v1:
      name: "io.siterecovery.site.diagnosed.v1"
      summary: "A change in a site's status."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.site.diagnosed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.site.diagnosed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<cluster>"
            pattern: "^[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            cluster: "cluster1"
            verdict: "SiteDown"
            since: "2026-11-21T13:51:07.006277Z"
            witnesses:
              - "API silent since 2026-11-21T13:51:07.006277Z"
              - "agents silent since 2026-11-21T13:51:06.914112Z"
              - "no DRBD connection to it"
            at: "2026-11-21T13:51:10.098732Z"
    io.siterecovery.test-failover.ended.v1:
      name: "io.siterecovery.test-failover.ended.v1"
      summary: "The report of a test failover."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.test-failover.ended.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.test-failover.ended.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<group's namespace>/<group>"
            pattern: "^[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            groupNamespace: "default"
            group: "web-tier"
            test: "quorum/dr-prod/default.web-tier-20261201-0200"
            uid: "6f3c6f0e-5a55-4c13-b9f1-0c9a1f4c7d21"
            result: "Failed"
            message: "1 of 2 probes failed: probe shop: port 80: HTTP status 503"
            at: "2026-12-01T02:03:11.402Z"
            cluster: "cluster2"
            writePauseMillis: 312
            recoverySeconds: 41
            estimateSeconds: 60
            virtualMachines:
              - name: "vm-database"
                state: "Verified"
                message: "the guest agent answers; file systems mounted: 2"
              - name: "vm-web-server"
                state: "Verified"
            probes:
              - name: "database"
                state: "Succeeded"
              - name: "shop"
                state: "Failed"
                message: "port 80: HTTP status 503"
    io.siterecovery.recovery-run.step-taken.v1:
      name: "io.siterecovery.recovery-run.step-taken.v1"
      summary: "A change in the state of a group or step of a recovery run."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.recovery-run.step-taken.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.recovery-run.step-taken.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<deployment's namespace>/<run>"
            pattern: "^[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            run: "shop-1"
            uid: "7c1e52a0-93b4-4f0e-8d55-0a6f1c2b9e47"
            step: "db/postgres"
            attempt: 1
            state: "Succeeded"
            at: "2027-01-09T02:01:10.250Z"
            child: "run-7c1e52a093b4-db.postgres-1"
            message: "all VMs are running on cluster2"
    io.siterecovery.recovery-run.decided.v1:
      name: "io.siterecovery.recovery-run.decided.v1"
      summary: "A decision that a recovery run accepted."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.recovery-run.decided.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.recovery-run.decided.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<deployment's namespace>/<run>"
            pattern: "^[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            run: "shop-1"
            uid: "7c1e52a0-93b4-4f0e-8d55-0a6f1c2b9e47"
            step: "dba"
            attempt: 1
            action: "Approve"
            at: "2027-01-09T02:01:10.250Z"
            user: "dba-oncall"
            reason: "ledger checked"
    io.siterecovery.recovery-run.ended.v1:
      name: "io.siterecovery.recovery-run.ended.v1"
      summary: "The outcome of a recovery run."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.recovery-run.ended.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.recovery-run.ended.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<deployment's namespace>/<run>"
            pattern: "^[^/]+/[^/]+$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            run: "shop-1"
            uid: "7c1e52a0-93b4-4f0e-8d55-0a6f1c2b9e47"
            type: "planned"
            dryRun: false
            state: "Completed"
            result: "Unverified"
            message: "all groups were recovered on cluster2"
            at: "2027-01-09T02:01:10.250Z"
            plan: "shop"
            planDigest: "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"
            requestedBy: "prod-operator"
            rtoSeconds: 184
            reportDigest: "sha256:2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae"
    io.siterecovery.finding.changed.v1:
      name: "io.siterecovery.finding.changed.v1"
      summary: "A change in the findings of a deployment. The key identifies the finding."
      headers:
        allOf:
          - $ref: "#/components/schemas/headers"
          - type: "object"
            properties:
              ce_type:
                const: "io.siterecovery.finding.changed.v1"
      payload:
        $ref: "#/components/schemas/io.siterecovery.finding.changed.v1"
      bindings:
        kafka:
          key:
            type: "string"
            description: "<reason>[/<site, group, plan or run>]"
            pattern: "^[^/]+(/[^/]+){0,2}$"
          bindingVersion: "0.5.0"
      examples:
        - payload:
            change: "Raised"
            severity: "Critical"
            reason: "CannotWrite"
            since: "2026-12-21T08:20:05Z"
            subjects:
              - "VirtualMachine/staging/web-vm-1"
            count: 1
            message: "staging/web-tier: 1 of 2 VMs cannot write on cluster1: web-vm-1"
            action: "FailOver"
            at: "2026-12-21T08:20:06Z"
    asReceived:
      name: "as received"
      summary: "A record that failed schema validation."
      contentType: "application/octet-stream"
      headers:
        type: "object"
        required:
          - "siterecovery-poison-reason"
          - "siterecovery-poison-origin"
        properties:
          siterecovery-poison-reason:
            type: "string"
            description: "The validation error and its location in the record"
          siterecovery-poison-origin:
            type: "string"
            description: "Position of the original record: <topic>@<offset>"
      payload:
        description: "Any bytes."
  schemas:
    headers:
      type: "object"
      description: "The attributes of CloudEvents 1.0 in Kafka's binary mode."
      required:
        - "ce_specversion"
        - "ce_id"
        - "ce_type"
        - "ce_source"
        - "ce_subject"
        - "ce_time"
        - "content-type"
      properties:
        ce_specversion:
          type: "string"
          description: "1.0"
        ce_id:
          type: "string"
          description: "Unique among the events of the same source"
        ce_type:
          type: "string"
          description: "Type of the value: io.siterecovery.<noun>.<fact>.v<n>"
        ce_source:
          type: "string"
          description: "The observer: /clusters/<cluster>[/nodes/<node>]"
        ce_subject:
          type: "string"
          description: "The record's key"
        ce_time:
          type: "string"
          description: "Time of the observation, RFC 3339"
          format: "date-time"
        ce_tenant:
          type: "string"
          description: "The deployment"
        ce_sequence:
          type: "string"
          description: "Increases with each event from the same source; optional"
        ce_correlationid:
          type: "string"
          description: "UID of the Failover that the event belongs to"
        ce_term:
          type: "string"
          description: "Writer generation of a compacted topic; increases with each new writer"
        content-type:
          type: "string"
          description: "application/json"
    io.siterecovery.virtual-machine.observed.v1:
      title: "io.siterecovery.virtual-machine.observed.v1"
      type: "object"
      description: "A KubeVirt VirtualMachine."
      required:
        - "meta"
        - "claims"
        - "unprotectable"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        running:
          type: "boolean"
          description: "spec.running; absent when the VM uses runStrategy"
        runStrategy:
          type: "string"
          description: "spec.runStrategy; absent when the VM uses running"
        claims:
          type: "array"
          description: "Names of the PersistentVolumeClaims its disks use, DataVolumes included, in order"
          items:
            type: "string"
        unprotectable:
          type: "array"
          description: "Disks that cannot be replicated, as <volume> (<source>)"
          items:
            type: "string"
        printableStatus:
          type: "string"
          description: "KubeVirt's status, for display only"
        definition:
          $ref: "#/components/schemas/VirtualMachineDefinition"
        problem:
          type: "string"
          description: "KubeVirt's reason why the VM fails to start; absent if there is none"
        lockedBy:
          type: "string"
          description: "A snapshot, restore or volume migration in progress. Until it finishes, KubeVirt does not stop the VM, or would not start it again"
        startRequested:
          type: "boolean"
          description: "True while status.stateChangeRequests has a start request"
        pins:
          type: "array"
          description: "Instance type and preference revisions pinned in the spec; absent if there are none"
          items:
            $ref: "#/components/schemas/RevisionPin"
    RevisionPin:
      type: "object"
      description: "A revisionName in the spec of a VM."
      required:
        - "field"
        - "revision"
        - "inStatus"
      properties:
        field:
          type: "string"
          description: "instancetype or preference"
        revision:
          type: "string"
          description: "Name of the ControllerRevision"
        inStatus:
          type: "boolean"
          description: "Whether the status names the same revision, so that the VM keeps it without the pin"
    ObjectMeta:
      type: "object"
      description: "Identity and version of the observed object."
      required:
        - "uid"
        - "resourceVersion"
        - "generation"
        - "createdAt"
        - "annotations"
      properties:
        uid:
          type: "string"
          description: "metadata.uid"
        resourceVersion:
          type: "string"
          description: "metadata.resourceVersion of this observation"
        generation:
          type: "integer"
          description: "metadata.generation; 0 if the kind has none"
          minimum: 0
        createdAt:
          type: "string"
          format: "date-time"
          description: "metadata.creationTimestamp"
        deletedAt:
          type: "string"
          format: "date-time"
          description: "metadata.deletionTimestamp; absent unless deletion was requested"
        annotations:
          type: "object"
          description: "Only annotations with the prefix siterecovery.trilio.io/"
          additionalProperties:
            type: "string"
    VirtualMachineDefinition:
      type: "object"
      description: "The definition of a VM, independent of whether it is powered on; absent in records of older versions."
      required:
        - "digest"
        - "needs"
        - "openInterfaces"
        - "keepsState"
      properties:
        digest:
          type: "string"
          description: "Hash of the definition without cluster-specific fields"
        needs:
          type: "array"
          description: "Objects that the VM references, other than its disks"
          items:
            $ref: "#/components/schemas/Need"
        openInterfaces:
          type: "array"
          description: "Network interfaces without a MAC address, for which the cluster chooses one"
          items:
            type: "string"
        keepsState:
          type: "boolean"
          description: "Whether the VM has a backend volume for persistent TPM or firmware state"
        openFirmware:
          type: "boolean"
          description: "True if the definition has no firmware UUID or serial number, so that the cluster chooses one"
        nodes:
          type: "array"
          description: "Label selectors, at least one of which a node must match; absent if any node is acceptable"
          items:
            type: "string"
        host:
          $ref: "#/components/schemas/HostNeeds"
        discs:
          type: "array"
          description: "PersistentVolumeClaims attached as read-only CD-ROMs; absent if there are none"
          items:
            type: "string"
        replicaAffinity:
          type: "object"
          description: "Weights of the nodes that Site Recovery has made the VM prefer at this site, which the digest ignores; absent if there are none"
          additionalProperties:
            type: "integer"
        ownPreferences:
          type: "boolean"
          description: "True if the user has given the VM scheduling preferences"
        managedBy:
          type: "string"
          description: "Kind and name of the object that creates and deletes the VM, such as a pool; absent if there is none"
    Need:
      type: "object"
      description: "An object that a VM refers to."
      required:
        - "kind"
        - "namespace"
        - "name"
      properties:
        kind:
          type: "string"
          description: "Kind and API group, <kind>.<group>; the kind alone for the core group"
        namespace:
          type: "string"
          description: "Empty for cluster-scoped objects"
        name:
          type: "string"
          description: "metadata.name"
        optional:
          type: "boolean"
          description: "True if the VM also starts without it"
    HostNeeds:
      type: "object"
      description: "The VM's node requirements other than labels; absent if there are none."
      properties:
        processor:
          type: "array"
          description: "CPU model and features"
          items:
            type: "string"
        tolerations:
          type: "array"
          description: "As <key>=<value>:<effect>; an omitted part matches anything"
          items:
            type: "string"
        amounts:
          type: "object"
          description: "Required resources: memory in bytes, cpu in millicores, devices as a count"
          additionalProperties:
            type: "integer"
        apart:
          type: "array"
          description: "Required pod anti-affinity rules, as <node label> <labels of the VMs>"
          items:
            type: "string"
        beside:
          type: "array"
          description: "Required pod affinity rules, as <namespace> <labels>"
          items:
            type: "string"
        launcher:
          $ref: "#/components/schemas/PodSize"
        vcpus:
          type: "integer"
          description: "The guest's CPUs; absent if the VM states no memory"
    PodSize:
      type: "object"
      description: "The requests and limits of a launcher pod, which include KubeVirt's overhead."
      required:
        - "memory"
        - "cpu"
      properties:
        memory:
          type: "integer"
          description: "Requested bytes"
        cpu:
          type: "integer"
          description: "Requested millicores"
        memoryLimit:
          type: "integer"
          description: "In bytes; absent if the pod has none"
        cpuLimit:
          type: "integer"
          description: "In millicores; absent if the pod has none"
    io.siterecovery.virtual-machine-instance.observed.v1:
      title: "io.siterecovery.virtual-machine-instance.observed.v1"
      type: "object"
      description: "A VirtualMachineInstance. Its VM may write to its disks as long as it exists and is not final."
      required:
        - "meta"
        - "phase"
        - "ready"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        phase:
          type: "string"
          description: "status.phase; empty when new"
        node:
          type: "string"
          description: "status.nodeName; absent until scheduled"
        ready:
          type: "boolean"
          description: "Whether the Ready condition is true"
        macs:
          type: "object"
          description: "MAC addresses of the guest by interface name; absent in records of older versions"
          additionalProperties:
            type: "string"
        firmwareUuid:
          type: "string"
          description: "spec.domain.firmware.uuid, which the guest sees"
        addedClaims:
          type: "array"
          description: "PersistentVolumeClaims of disks that were hot-plugged; absent if there are none"
          items:
            type: "string"
        agentConnected:
          type: "boolean"
          description: "True while the AgentConnected condition is true"
        amounts:
          type: "object"
          description: "Resources required on the node: memory in bytes, cpu in millicores, devices as a count; present only if the size comes from an instance type"
          additionalProperties:
            type: "integer"
        firmwareSerial:
          type: "string"
          description: "spec.domain.firmware.serial, which the guest sees"
        claims:
          type: "array"
          description: "PersistentVolumeClaims of the other disks that the guest writes to; absent if there are none"
          items:
            type: "string"
        paused:
          type: "string"
          description: "the reason of the condition Paused, or Frozen while the guest's file systems are frozen; absent otherwise"
    io.siterecovery.launcher-pod.observed.v1:
      title: "io.siterecovery.launcher-pod.observed.v1"
      type: "object"
      description: "A virt-launcher pod."
      required:
        - "meta"
        - "vm"
        - "phase"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        vm:
          type: "string"
          description: "Name of the VM it runs"
        phase:
          type: "string"
          description: "status.phase"
        node:
          type: "string"
          description: "spec.nodeName; absent until scheduled"
        size:
          $ref: "#/components/schemas/PodSize"
    io.siterecovery.persistent-volume-claim.observed.v1:
      title: "io.siterecovery.persistent-volume-claim.observed.v1"
      type: "object"
      description: "A PersistentVolumeClaim."
      required:
        - "meta"
        - "phase"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        storageClass:
          type: "string"
          description: "spec.storageClassName"
        volumeName:
          type: "string"
          description: "spec.volumeName; absent until bound"
        phase:
          type: "string"
          description: "status.phase"
        digest:
          type: "string"
          description: "Hash of the definition without cluster-specific fields; absent in records of older versions"
        stateOf:
          type: "string"
          description: "Name of the VM whose TPM and firmware state the PVC stores"
        sharedFiles:
          type: "boolean"
          description: "True if multiple nodes can mount it as a file system: ReadWriteMany without volumeMode Block; otherwise absent"
        consistencyGroup:
          type: "string"
          description: "Value of the label linstor.csi.linbit.com/consistency-group"
    io.siterecovery.persistent-volume.observed.v1:
      title: "io.siterecovery.persistent-volume.observed.v1"
      type: "object"
      description: "A PersistentVolume."
      required:
        - "meta"
        - "phase"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        driver:
          type: "string"
          description: "spec.csi.driver; drbdvolumes.drbd.io if a DRBDVolume references the PVC"
        volumeHandle:
          type: "string"
          description: "spec.csi.volumeHandle: <resource>[/<volume number>] for LINSTOR; the DRBD resource if a DRBDVolume references the PVC"
        claimNamespace:
          type: "string"
          description: "spec.claimRef.namespace"
        claimName:
          type: "string"
          description: "spec.claimRef.name"
        phase:
          type: "string"
          description: "status.phase"
        digest:
          type: "string"
          description: "Hash of the definition without cluster-specific fields; absent in records of older versions"
    io.siterecovery.storage-class.observed.v1:
      title: "io.siterecovery.storage-class.observed.v1"
      type: "object"
      description: "A StorageClass."
      required:
        - "meta"
        - "provisioner"
        - "parameters"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        provisioner:
          type: "string"
          description: "The provisioner"
        parameters:
          type: "object"
          description: "As written"
          additionalProperties:
            type: "string"
    io.siterecovery.node.observed.v1:
      title: "io.siterecovery.node.observed.v1"
      type: "object"
      description: "A Node."
      required:
        - "meta"
        - "ready"
        - "unschedulable"
        - "taints"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        ready:
          type: "boolean"
          description: "Whether the Ready condition is true"
        unschedulable:
          type: "boolean"
          description: "spec.unschedulable"
        taints:
          type: "array"
          description: "As <key>=<value>:<effect> or <key>:<effect>"
          items:
            type: "string"
        labels:
          type: "object"
          description: "metadata.labels, except KubeVirt's CPU feature labels"
          additionalProperties:
            type: "string"
        processor:
          type: "string"
          description: "CPU models and features that KubeVirt detected on the node, separated by commas"
        allocatable:
          type: "object"
          description: "status.allocatable: memory in bytes, cpu in millicores, devices as a count"
          additionalProperties:
            type: "integer"
        bootId:
          type: "string"
          description: "status.nodeInfo.bootID; empty until the kubelet reports one"
    io.siterecovery.volume-attachment.observed.v1:
      title: "io.siterecovery.volume-attachment.observed.v1"
      type: "object"
      description: "A VolumeAttachment. The volume may be open on that node as long as it exists."
      required:
        - "meta"
        - "volume"
        - "node"
        - "attached"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        volume:
          type: "string"
          description: "Name of the PersistentVolume"
        node:
          type: "string"
          description: "Name of the node"
        attached:
          type: "boolean"
          description: "status.attached"
    io.siterecovery.fence.observed.v1:
      title: "io.siterecovery.fence.observed.v1"
      type: "object"
      description: "The ConfigMap that fences VMs of a namespace."
      required:
        - "meta"
        - "claims"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        claims:
          type: "object"
          description: "Fencing token by VM name"
          additionalProperties:
            type: "string"
    io.siterecovery.configuration.observed.v1:
      title: "io.siterecovery.configuration.observed.v1"
      type: "object"
      description: "The existence of an object that VMs may refer to: a Secret, a ConfigMap, a network, an instance type. Its content is not published."
      required:
        - "meta"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
    io.siterecovery.custom-resource.observed.v1:
      title: "io.siterecovery.custom-resource.observed.v1"
      type: "object"
      description: "One of Site Recovery's custom resources, or an alias of one; its CRD publishes the schema."
      required:
        - "meta"
        - "finalizers"
        - "spec"
        - "status"
      properties:
        meta:
          $ref: "#/components/schemas/ObjectMeta"
        finalizers:
          type: "array"
          description: "metadata.finalizers"
          items:
            type: "string"
        spec:
          type: "object"
          description: "As stored; empty if absent"
        status:
          type: "object"
          description: "As stored; empty if absent"
        labels:
          type: "object"
          description: "metadata.labels; absent if there are none"
          additionalProperties:
            type: "string"
    io.siterecovery.cluster.reachability-observed.v1:
      title: "io.siterecovery.cluster.reachability-observed.v1"
      type: "object"
      description: "Whether a cluster's API server is reachable, and whether all its objects have been listed."
      required:
        - "reachable"
        - "complete"
        - "since"
        - "siteId"
        - "detail"
      properties:
        reachable:
          type: "boolean"
          description: "Whether the API server is reachable"
        complete:
          type: "boolean"
          description: "Whether all objects have been listed since the watchers last started. Only then does a missing record prove that the object does not exist"
        since:
          type: "string"
          format: "date-time"
          description: "When reachable last changed"
        siteId:
          type: "string"
          description: "First 12 characters of the UID of its kube-system namespace; empty until known"
        detail:
          type: "string"
          description: "The error of the last failed call; empty while reachable"
        credentialRejected:
          type: "boolean"
          description: "True if the API server is unreachable only because it rejects the control plane's credential; otherwise absent"
        clockAheadSeconds:
          type: "integer"
          description: "How far the API server's clock is ahead of the quorum cluster's; absent if they agree"
    io.siterecovery.drbd-resource.routed.v1:
      title: "io.siterecovery.drbd-resource.routed.v1"
      type: "object"
      description: "A resource state, forwarded by the router to the deployment that owns the resource."
      required:
        - "cluster"
        - "siteId"
        - "offset"
        - "appendedAt"
        - "state"
      properties:
        cluster:
          type: "string"
          description: "The deployment's name for the cluster"
        siteId:
          type: "string"
          description: "ID of the physical cluster"
        offset:
          type: "integer"
          description: "Offset of the original record in site-<id>.drbd"
          minimum: 0
        appendedAt:
          type: "string"
          format: "date-time"
          description: "When the broker appended the original"
        state:
          $ref: "#/components/schemas/DrbdResourceState"
    Options:
      type: "object"
      description: "The options that drbdsetup show prints for the resource; absent until read."
      properties:
        quorum:
          type: "string"
          description: "off, majority, all or a number of nodes"
        onNoQuorum:
          type: "string"
          description: "io-error or suspend-io"
    DrbdResourceState:
      type: "object"
      description: "Full merged state of one DRBD resource as one node sees it. Fields that the node's drbd-utils do not report are absent and have no default."
      required:
        - "node"
        - "resource"
        - "incarnation"
        - "sequence"
        - "observedAt"
        - "role"
        - "suspended"
        - "volumes"
        - "peers"
      properties:
        node:
          type: "string"
          description: "Name of the Kubernetes node"
        resource:
          type: "string"
          description: "Name of the DRBD resource"
        incarnation:
          type: "string"
          description: "Identifies one run of the agent's stream; a new run starts without any state"
        sequence:
          type: "integer"
          description: "Increases with each record of the incarnation; never reused within it"
          minimum: 0
        observedAt:
          type: "string"
          format: "date-time"
          description: "Timestamp from the node's clock"
        role:
          type: "string"
          description: "Role of this node. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "Unknown"
            - "Primary"
            - "Secondary"
        suspended:
          type: "array"
          description: "Reasons why I/O is suspended: user, no-data, fencing, quorum; empty if it is not; one empty string if DRBD did not report it"
          items:
            type: "string"
        forceIoFailures:
          type: "boolean"
          description: "Whether I/O failures are forced"
        mayPromote:
          type: "boolean"
          description: "As computed by drbdsetup; reliable only if quorum is configured"
        promotionScore:
          type: "integer"
          description: "As computed by drbdsetup; higher is better"
          minimum: 0
        volumes:
          type: "array"
          description: "All local volumes"
          items:
            $ref: "#/components/schemas/Volume"
        peers:
          type: "array"
          description: "All connections"
          items:
            $ref: "#/components/schemas/Peer"
        options:
          $ref: "#/components/schemas/Options"
        quorumWithoutPeer:
          type: "boolean"
          description: "Whether quorum may come from a forced promotion. True if, in this stream, the node regained quorum without a majority of replicas connected, and no majority has connected since. False if a majority was observed and that has not happened since. Absent if unknown"
        lastAction:
          $ref: "#/components/schemas/DrbdActionResult"
        bootId:
          type: "string"
          description: "Identifies this boot of the node; absent if it is unknown"
        crashedBefore:
          type: "string"
          format: "date-time"
          description: "Set if an earlier boot ended while the node was Primary and replicated asynchronously, so that acknowledged writes may have been lost. The time at which the agent found that out (node clock). Absent again once the other site has been Primary"
    Volume:
      type: "object"
      description: "A local volume."
      required:
        - "volume"
        - "disk"
      properties:
        volume:
          type: "integer"
          description: "Volume number"
          minimum: 0
        disk:
          type: "string"
          description: "State of the local disk. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "Diskless"
            - "Attaching"
            - "Detaching"
            - "Failed"
            - "Negotiating"
            - "Inconsistent"
            - "Outdated"
            - "DUnknown"
            - "Consistent"
            - "UpToDate"
        quorum:
          type: "boolean"
          description: "Whether this node has quorum for the volume; also true if quorum is off"
        open:
          type: "boolean"
          description: "Whether a process holds the device open; absent before drbd-utils 9.29"
        sizeBytes:
          type: "integer"
          description: "Usable size, in bytes"
          minimum: 0
        upperPending:
          type: "integer"
          description: "Number of pending application requests"
          minimum: 0
        client:
          type: "boolean"
          description: "Whether this node is intentionally diskless"
    PeerVolume:
      type: "object"
      description: "A volume of a peer as this node sees it."
      required:
        - "volume"
        - "replication"
        - "peerDisk"
        - "resyncSuspended"
      properties:
        volume:
          type: "integer"
          description: "Volume number"
          minimum: 0
        replication:
          type: "string"
          description: "State of the replication. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "Off"
            - "Established"
            - "StartingSyncS"
            - "StartingSyncT"
            - "WFBitMapS"
            - "WFBitMapT"
            - "WFSyncUUID"
            - "SyncSource"
            - "SyncTarget"
            - "VerifyS"
            - "VerifyT"
            - "PausedSyncS"
            - "PausedSyncT"
            - "Ahead"
            - "Behind"
        peerDisk:
          type: "string"
          description: "State of the peer's disk. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "Diskless"
            - "Attaching"
            - "Detaching"
            - "Failed"
            - "Negotiating"
            - "Inconsistent"
            - "Outdated"
            - "DUnknown"
            - "Consistent"
            - "UpToDate"
        resyncSuspended:
          type: "array"
          description: "Reasons why the resync is suspended: user, peer, dependency, max-parallel; empty if it is not; one empty string if DRBD did not report it"
          items:
            type: "string"
        donePercent:
          type: "number"
          description: "Progress of a resync or verification, in percent; absent if neither is running"
          minimum: 0
          maximum: 100
        outOfSyncBytes:
          type: "integer"
          description: "Data missing on the peer according to this node, in bytes; during a resync from the peer, data missing on this node"
          minimum: 0
        pending:
          type: "integer"
          description: "Number of requests waiting for the peer"
          minimum: 0
        unacked:
          type: "integer"
          description: "Number of unacknowledged requests from the peer"
          minimum: 0
        client:
          type: "boolean"
          description: "Whether the peer is intentionally diskless, as far as this node knows"
        resyncBytesPerSecond:
          type: "integer"
          description: "Recent speed of a resync, in bytes per second; absent if no resync is running or DRBD has no estimate yet"
          minimum: 0
        generation:
          $ref: "#/components/schemas/Generation"
        verifyNeeded:
          type: "boolean"
          description: "True if DRBD has connected the disks without copying the blocks that were out of sync. These count in outOfSyncBytes until an online verify has ended"
        newer:
          type: "boolean"
          description: "True if that verify or a resync left differences, and this node has the newer blocks"
        unexplained:
          type: "boolean"
          description: "True if the disks may differ for another reason than writes that the peer has missed, such as a corrupt block on either of them"
        verifiedBytes:
          type: "integer"
          description: "How far from the start of the disk interrupted runs of the needed verify have come, in bytes"
    Peer:
      type: "object"
      description: "A connection to a peer node."
      required:
        - "name"
        - "nodeId"
        - "connection"
        - "role"
        - "volumes"
      properties:
        name:
          type: "string"
          description: "conn-name: the peer's node name"
        nodeId:
          type: "integer"
          description: "The peer's DRBD node id"
          minimum: 0
        connection:
          type: "string"
          description: "State of the connection. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "StandAlone"
            - "Disconnecting"
            - "Unconnected"
            - "Timeout"
            - "BrokenPipe"
            - "NetworkFailure"
            - "ProtocolError"
            - "TearDown"
            - "Connecting"
            - "Connected"
        role:
          type: "string"
          description: "The peer's role. Values not listed in the examples are passed through unchanged. Empty if DRBD did not report it."
          examples:
            - "Unknown"
            - "Primary"
            - "Secondary"
        apInFlightBytes:
          type: "integer"
          description: "Application data sent or queued and not yet acknowledged, in bytes. This data is lost if the node fails now"
          minimum: 0
        volumes:
          type: "array"
          description: "All volumes of this peer"
          items:
            $ref: "#/components/schemas/PeerVolume"
        protocol:
          type: "string"
          description: "A, B or C; absent until the options were read"
        allowTwoPrimaries:
          type: "boolean"
          description: "As configured; absent until the options were read"
        inSync:
          type: "boolean"
          description: "Whether the peer has every byte that was acknowledged here, according to the latest statistics. This requires replication Established, both disks UpToDate, nothing out of sync, and nothing in flight unless the protocol is C. Absent if DRBD did not report it or the peer has no disk"
        lastInSyncAt:
          type: "string"
          format: "date-time"
          description: "When inSync was last true (node clock); absent while it is true, or if this stream has never observed it as true"
        tiebreaker:
          type: "boolean"
          description: "peer-tiebreaker as configured: false if a diskless peer does not count towards quorum; absent if DRBD did not report it"
        interruption:
          $ref: "#/components/schemas/Interruption"
          description: "Absent while writes cross this connection, and if this stream has never observed them doing so"
    Generation:
      type: "object"
      description: "Identifies the data of a node's volume relative to one disconnected peer. The role bit of the UUIDs is cleared."
      required:
        - "currentUuid"
        - "bitmapUuid"
        - "writtenKib"
      properties:
        currentUuid:
          type: "string"
          description: "Changes at the first write after a peer is lost"
        bitmapUuid:
          type: "string"
          description: "The generation last shared with the peer; zero if the node has not written since"
        writtenKib:
          type: "integer"
          description: "DRBD's written counter, in KiB"
          minimum: 0
    DrbdActionResult:
      type: "object"
      description: "The outcome of the last request that the agent received for the resource."
      required:
        - "id"
        - "action"
        - "outcome"
        - "message"
        - "at"
      properties:
        id:
          type: "string"
          description: "ID of the request"
        action:
          type: "string"
          description: "The requested action"
          examples:
            - "RegainQuorum"
            - "ReleaseFrozenSource"
            - "Demote"
            - "Reconnect"
            - "Connect"
            - "DiscardDivergedData"
            - "Verify"
            - "Resync"
            - "Outdate"
        outcome:
          type: "string"
          description: "Refused: no command was run"
          examples:
            - "Running"
            - "Succeeded"
            - "Refused"
            - "Failed"
        message:
          type: "string"
          description: "What was done, or why it was not"
        at:
          type: "string"
          format: "date-time"
          description: "Timestamp from the node's clock"
    Interruption:
      type: "object"
      description: "When a connection stopped carrying writes, and when the last write was received from the peer or confirmed by it. If the stream observed no write, both bounds are the time at which it first observed the connection working."
      required:
        - "at"
        - "lastWriteAfter"
        - "lastWriteBy"
      properties:
        at:
          type: "string"
          format: "date-time"
          description: "When DRBD noticed the interruption (node clock)"
        lastWriteAfter:
          type: "string"
          format: "date-time"
          description: "The last reading of DRBD's counters that did not yet include the last write (node clock)"
        lastWriteBy:
          type: "string"
          format: "date-time"
          description: "The first reading that included it (node clock)"
    io.siterecovery.drbd-agents.alive.v1:
      title: "io.siterecovery.drbd-agents.alive.v1"
      type: "object"
      description: "The latest heartbeat of every agent in one cluster, published once per second."
      required:
        - "cluster"
        - "siteId"
        - "beats"
      properties:
        cluster:
          type: "string"
          description: "The deployment's name for the cluster"
        siteId:
          type: "string"
          description: "ID of the physical cluster"
        beats:
          type: "object"
          description: "Latest heartbeat by node name"
          additionalProperties:
            $ref: "#/components/schemas/RoutedBeat"
    RoutedBeat:
      type: "object"
      description: "The last heartbeat of one node's agent."
      required:
        - "offset"
        - "appendedAt"
        - "incarnation"
        - "sequence"
        - "complete"
      properties:
        offset:
          type: "integer"
          description: "Offset of the original heartbeat in site-<id>.drbd"
          minimum: 0
        appendedAt:
          type: "string"
          format: "date-time"
          description: "When the broker appended the original"
        incarnation:
          type: "string"
          description: "The agent's incarnation"
        sequence:
          type: "integer"
          description: "The last record of the incarnation that Kafka had acknowledged"
          minimum: 0
        complete:
          type: "boolean"
          description: "The agent's stream is complete, and the router has read every record up to that sequence"
        acknowledgedOffset:
          type: "integer"
          description: "As in the original heartbeat, which was created after that record was appended"
          minimum: 0
        stream:
          type: "string"
          description: "State of the agent's stream: Starting, Following, NoKernelModule, OldKernelModule, Failing"
        actions:
          type: "string"
          description: "Whether the agent can run DRBD actions; absent for an older agent"
          examples:
            - "Enabled"
            - "Disabled"
            - "NoAccess"
            - "OtherNetwork"
        drbdVersion:
          type: "string"
          description: "Version of the node's DRBD kernel module; absent if unknown"
        observedAt:
          type: "string"
          format: "date-time"
          description: "When the agent made the heartbeat, by the node's clock; absent in older records"
    io.siterecovery.operation.step-taken.v1:
      title: "io.siterecovery.operation.step-taken.v1"
      type: "object"
      description: "One step of an operation on a group."
      required:
        - "groupNamespace"
        - "group"
        - "failover"
        - "uid"
        - "step"
        - "message"
        - "epoch"
        - "at"
        - "details"
      properties:
        groupNamespace:
          type: "string"
          description: "The group's namespace"
        group:
          type: "string"
          description: "The group's name"
        failover:
          type: "string"
          description: "Name of the Failover in dr-<d>"
        uid:
          type: "string"
          description: "UID of the Failover, used as the correlation ID"
        step:
          type: "string"
          description: "e.g. Closing, Proving, Completed"
        message:
          type: "string"
          description: "Message for display"
        epoch:
          type: "integer"
          description: "The group's ownership epoch"
          minimum: 0
        at:
          type: "string"
          format: "date-time"
          description: "When the step was taken"
        details:
          type: "object"
          description: "Observed values by name"
          additionalProperties:
            type: "string"
    io.siterecovery.site.diagnosed.v1:
      title: "io.siterecovery.site.diagnosed.v1"
      type: "object"
      description: "A change in a site's status."
      required:
        - "cluster"
        - "verdict"
        - "since"
        - "witnesses"
        - "at"
      properties:
        cluster:
          type: "string"
          description: "The site's name in the deployment"
        verdict:
          type: "string"
          description: "Healthy, ApiOnlyDown, LinkDown, SiteDown, AgentsDown, NoDrbd or Unknown"
        since:
          type: "string"
          format: "date-time"
          description: "When the site entered this status"
        witnesses:
          type: "array"
          description: "The result of each health check, for display"
          items:
            type: "string"
        at:
          type: "string"
          format: "date-time"
          description: "When the status was published"
    io.siterecovery.test-failover.ended.v1:
      title: "io.siterecovery.test-failover.ended.v1"
      type: "object"
      description: "The report of a test failover."
      required:
        - "groupNamespace"
        - "group"
        - "test"
        - "uid"
        - "result"
        - "message"
        - "at"
        - "virtualMachines"
        - "probes"
      properties:
        groupNamespace:
          type: "string"
          description: "The group's namespace"
        group:
          type: "string"
          description: "The group's name"
        test:
          type: "string"
          description: "The TestFailover: <cluster>/<namespace>/<name>; <cluster> is quorum if it was created in dr-<d>"
        uid:
          type: "string"
          description: "UID of the TestFailover"
        result:
          type: "string"
          description: "Succeeded or Failed"
        message:
          type: "string"
          description: "Message for display"
        at:
          type: "string"
          description: "When the result was known"
          format: "date-time"
        cluster:
          type: "string"
          description: "The cluster that ran the test VMs; absent if the test failed before any were created"
        inconclusive:
          type: "boolean"
          description: "Whether the test ended without showing if the group can be recovered: it could not start, was interrupted by a failover, was deleted, or tested an earlier time"
        writePauseMillis:
          type: "integer"
          description: "How long production writes were paused for the snapshot, in milliseconds; 0 if too short to measure"
          minimum: 0
        recoverySeconds:
          type: "integer"
          description: "Time from starting the first test VM until all were running, in seconds"
          minimum: 0
        estimateSeconds:
          type: "integer"
          description: "Typical duration of the group's previous failovers, in seconds"
          minimum: 0
        virtualMachines:
          type: "array"
          description: "Result of each test VM"
          items:
            $ref: "#/components/schemas/Part"
        probes:
          type: "array"
          description: "Result of each probe"
          items:
            $ref: "#/components/schemas/Part"
        orderedBy:
          type: "string"
          description: "The user who requested the test; absent unless an API server verified the name"
    Part:
      type: "object"
      description: "The result of a test VM or a probe."
      required:
        - "name"
        - "state"
      properties:
        name:
          type: "string"
          description: "Name of the VM or probe"
        state:
          type: "string"
          description: "As in the status of the TestFailover, e.g. Verified, Succeeded, Failed"
        message:
          type: "string"
          description: "Message for display"
    io.siterecovery.recovery-run.step-taken.v1:
      title: "io.siterecovery.recovery-run.step-taken.v1"
      type: "object"
      description: "A change in the state of a group or step of a recovery run."
      required:
        - "run"
        - "uid"
        - "step"
        - "attempt"
        - "state"
        - "at"
      properties:
        run:
          type: "string"
          description: "Name of the RecoveryRun"
        uid:
          type: "string"
          description: "The RecoveryRun's UID"
        step:
          type: "string"
          description: "Name of the step, or namespace/name of a group"
        attempt:
          type: "integer"
          description: "Number of the attempt"
        state:
          type: "string"
          description: "As in status.steps of the run"
        at:
          type: "string"
          format: "date-time"
          description: "When it happened"
        child:
          type: "string"
          description: "The Failover of the attempt"
        message:
          type: "string"
          description: "Outcome of the attempt"
    io.siterecovery.recovery-run.decided.v1:
      title: "io.siterecovery.recovery-run.decided.v1"
      type: "object"
      description: "A decision that a recovery run accepted."
      required:
        - "run"
        - "uid"
        - "step"
        - "attempt"
        - "action"
        - "at"
      properties:
        run:
          type: "string"
          description: "Name of the RecoveryRun"
        uid:
          type: "string"
          description: "The RecoveryRun's UID"
        step:
          type: "string"
          description: "Name of the step, or namespace/name of a group"
        attempt:
          type: "integer"
          description: "Number of the attempt"
        action:
          type: "string"
          description: "Approve, Reject, Retry, Skip or Confirm"
        at:
          type: "string"
          format: "date-time"
          description: "When it happened"
        user:
          type: "string"
          description: "Who decided; absent if unknown"
        reason:
          type: "string"
          description: "The reason that the user gave"
    io.siterecovery.recovery-run.ended.v1:
      title: "io.siterecovery.recovery-run.ended.v1"
      type: "object"
      description: "The outcome of a recovery run."
      required:
        - "run"
        - "uid"
        - "type"
        - "dryRun"
        - "state"
        - "result"
        - "message"
        - "at"
      properties:
        run:
          type: "string"
          description: "Name of the RecoveryRun"
        uid:
          type: "string"
          description: "The RecoveryRun's UID"
        type:
          type: "string"
          description: "As in the spec of the run"
        dryRun:
          type: "boolean"
          description: "Whether it was a dry run"
        state:
          type: "string"
          description: "Completed or Failed"
        result:
          type: "string"
          description: "As in the status of the run"
        message:
          type: "string"
          description: "The outcome, for display"
        at:
          type: "string"
          format: "date-time"
          description: "When it happened"
        plan:
          type: "string"
          description: "Name of the RecoveryPlan; absent for allGroups"
        planDigest:
          type: "string"
          description: "Digest of the resolved plan; absent if there is none"
        requestedBy:
          type: "string"
          description: "Who requested the run; absent if unknown"
        rtoSeconds:
          type: "integer"
          description: "Duration of the outage; absent unless the run completed"
        reportDigest:
          type: "string"
          description: "SHA-256 digest of what pgctl plan report -o json prints for the run"
    io.siterecovery.finding.changed.v1:
      title: "io.siterecovery.finding.changed.v1"
      type: "object"
      description: "A change in the findings of a deployment. The key identifies the finding."
      required:
        - "change"
        - "severity"
        - "reason"
        - "since"
        - "subjects"
        - "count"
        - "message"
        - "at"
      properties:
        change:
          type: "string"
          description: "Raised, Changed or Resolved"
        severity:
          type: "string"
          description: "Critical, Warning or Info"
        reason:
          type: "string"
          description: "The reason, as in the status of the ProtectionZone"
        since:
          type: "string"
          format: "date-time"
          description: "When the situation began, or was first observed"
        subjects:
          type: "array"
          description: "The first of the affected VMs, groups or sites, as <kind>/[<namespace>/]<name>"
          items:
            type: "string"
        count:
          type: "integer"
          description: "The number of subjects, including those that are not listed"
        message:
          type: "string"
          description: "What is the case, for display"
        action:
          type: "string"
          description: "The type of the next step; absent if there is none"
        at:
          type: "string"
          format: "date-time"
          description: "When the change was published"
  securitySchemes:
    reader:
      type: "scramSha512"
      description: "The user and password keys of the kafka-reader Secret. Its optional sasl.mechanism key selects the mechanism. If it has user.crt and user.key, use them as a client certificate."
  correlationIds:
    failover:
      description: "UID of the Failover that the event belongs to"
      location: "$message.header#/ce_correlationid"
