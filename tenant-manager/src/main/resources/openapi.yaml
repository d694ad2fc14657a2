openapi: 3.1.0
info:
  title: Site Recovery onboarding API
  version: 1.0.0
  description: >-
    A deployment pairs a primary cluster with a DR cluster. Use this API to create, inspect, validate and remove
    deployments, and to rotate their credentials. Authenticate with a bearer token from the quorum cluster. A deployment
    that you are not allowed to view returns 404. All errors are application/problem+json. Each request is checked for
    authorization first, then body size (at most 1 MiB), then content.
servers:
  - url: /api/v1
security:
  - token: []
paths:
  /deployments:
    get:
      operationId: listDeployments
      summary: Lists the deployments that the caller can view, sorted by name.
      parameters:
        - {name: limit, in: query, required: false, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - name: continue
          in: query
          required: false
          description: The `continue` value from the previous page.
          schema: {type: string, minLength: 1, maxLength: 63}
      responses:
        '200': {description: One page., content: {application/json: {schema: {$ref: '#/components/schemas/DeploymentList'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: createDeployment
      summary: Creates a deployment asynchronously. Poll its `phase` to follow progress.
      parameters:
        - name: Idempotency-Key
          in: header
          required: false
          description: Makes retries safe. Requests with the same key and body create only one deployment.
          schema: {type: string, minLength: 1, maxLength: 128, pattern: '^[!-~]+$', x-rule: consist of ASCII characters without spaces}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/DeploymentOrder'}}}
      responses:
        '202': {description: The deployment is being created., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: getDeployment
      summary: Returns a deployment.
      responses:
        '200': {description: The deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: changeDeployment
      summary: Updates a deployment with a JSON merge patch. Omitted fields are left unchanged.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/DeploymentChange'}}}
      responses:
        '200': {description: The updated deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: removeDeployment
      summary: Removes a deployment and all resources created for it. VMs and their data are left unchanged.
      parameters:
        - name: force
          in: query
          required: false
          description: >-
            Removes the deployment even if a group is failed over or an operation is in progress. Waits up to one minute for groups to be released.
          schema: {type: boolean, default: false}
      responses:
        '202': {description: The deployment is being removed., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/preflight:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: preflight
      summary: Runs the preflight checks against both clusters.
      responses:
        '200': {description: The results of all checks., content: {application/json: {schema: {$ref: '#/components/schemas/Preflight'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/events:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: followEvents
      summary: Streams the deployment's operations as server-sent events. Send `Last-Event-ID` to resume after an event. The stream ends when the deployment is removed or the caller loses access to it.
      parameters:
        - name: Last-Event-ID
          in: header
          required: false
          schema: {type: string, pattern: '^[0-9]{1,18}$', x-rule: be the id of an event}
        - name: from
          in: query
          required: false
          description: Where the stream starts if Last-Event-ID is not set.
          schema: {type: string, enum: [beginning, now], default: now}
      responses:
        '200': {description: 'A stream; each `data` is a CloudEvent in JSON.', content: {text/event-stream: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/resources:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: followResources
      summary: Streams the current state of the deployment's resources on all its clusters, then every change, as server-sent events. The stream ends when the deployment is removed or the caller loses access to it.
      description: >-
        A `resource` event has `key`, `cluster`, `kind`, `namespace`, `name` and `object`, which is null if the resource was deleted.
        For VirtualMachines, PersistentVolumeClaims, StorageClasses and Nodes, `object` has only a few status fields. `listed` marks the end of the initial state. `beat` is a heartbeat, sent every
        second while nothing changes and Kafka is reachable. Its `controlPlane` field is false if no control plane is running the deployment.
      responses:
        '200': {description: 'A stream of `resource`, `listed` and `beat` events.', content: {text/event-stream: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/replicas:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: followReplicas
      summary: Streams the current state of the deployment's DRBD replicas and node agents, then every change, as server-sent events.
      description: >-
        The events have the form of those of `/resources`. The kind `Replica` has the node as its `namespace` and the DRBD resource as
        its `name`. The kind `Agents` has the latest heartbeats of a cluster's node agents. The AsyncAPI document describes both objects.
      responses:
        '200': {description: 'A stream of `resource` and `listed` events.', content: {text/event-stream: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/credentials:rotate:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: rotateCredentials
      summary: Rotates a credential. The new one is validated before it replaces the old one.
      description: >-
        The previous Kafka credential remains valid for ten minutes, or for one day in the case of node agents. During that grace
        period, another rotation of the same credential fails with 409 /problems/too-soon, which states when to retry.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Rotation'}}}
      responses:
        '200': {description: The updated deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/sites:replace:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: replaceSite
      summary: Replaces a permanently lost site with a new cluster. The old cluster can never rejoin.
      description: >-
        VMs keep running at the other site. The request is idempotent and requires permission to create deployments. It fails
        with 409 /problems/in-use while the old cluster is reachable, a failover is in progress, or VMs have not been recovered.
        It fails with 422 if the new cluster fails preflight checks, is the other site, or was retired.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SiteReplacement'}}}
      responses:
        '200': {description: The updated deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}:cordon:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: cordonDeployment
      summary: Cordons or uncordons a deployment. A cordon blocks new groups and planned failovers, but not emergency failovers.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Cordon'}}}
      responses:
        '200': {description: The updated deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: A Kubernetes token issued by the quorum cluster.}
  parameters:
    Deployment:
      name: deployment
      in: path
      required: true
      schema: {$ref: '#/components/schemas/Name'}
  responses:
    Problem:
      description: Why the request failed.
      content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
    TooOften:
      description: This caller has sent too many requests, or too many event streams are open. Other callers are not affected.
      headers:
        Retry-After: {required: true, description: Seconds to wait., schema: {type: integer, minimum: 1}}
      content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
  schemas:
    Name: {type: string, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', minLength: 1, maxLength: 40, x-rule: 'consist of lowercase letters, digits and -, and begin and end with a letter or digit'}
    ClusterName: {type: string, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', minLength: 1, maxLength: 63, x-rule: 'consist of lowercase letters, digits and -, and begin and end with a letter or digit'}
    Cidr: {type: string, minLength: 3, maxLength: 49, pattern: '^[0-9a-fA-F.:]+/[0-9]{1,3}$', x-rule: be an address range such as 10.0.0.0/8}
    Kubeconfig:
      type: string
      minLength: 1
      maxLength: 262144
      writeOnly: true
      description: >-
        A kubeconfig in YAML or JSON. Only the server address, certificate authority and embedded credential of the current
        context are stored. A context that uses a credential plugin, references a file or skips TLS verification is rejected,
        and the error includes a command that creates a suitable kubeconfig.
    Cluster:
      type: object
      additionalProperties: false
      required: [name, kubeconfig]
      properties:
        name: {$ref: '#/components/schemas/ClusterName'}
        aliases: {type: array, maxItems: 16, uniqueItems: true, items: {type: string, minLength: 1, maxLength: 253}}
        kubeconfig: {$ref: '#/components/schemas/Kubeconfig'}
    Namespaces: {type: array, minItems: 1, maxItems: 1024, uniqueItems: true, items: {$ref: '#/components/schemas/ClusterName'}}
    Mappings:
      type: array
      maxItems: 64
      items:
        type: object
        additionalProperties: false
        required: [primaryStorageClass, drStorageClass]
        properties:
          primaryStorageClass: {type: string, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$', minLength: 1, maxLength: 253, x-rule: 'consist of lowercase letters, digits, - and ., and begin and end with a letter or digit'}
          drStorageClass: {type: string, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$', minLength: 1, maxLength: 253, x-rule: 'consist of lowercase letters, digits, - and ., and begin and end with a letter or digit'}
    Timeouts:
      type: object
      additionalProperties: false
      description: Timeouts in seconds.
      properties:
        FAILOVER_TIMEOUT: {type: integer, minimum: 1, maximum: 86400}
        OPERATOR_TIMEOUT: {type: integer, minimum: 1, maximum: 86400}
        VM_START_TIMEOUT: {type: integer, minimum: 1, maximum: 86400}
        DRBD_WAIT_TIME: {type: integer, minimum: 1, maximum: 86400}
        TAINT_REMOVAL_WINDOW: {type: integer, minimum: 1, maximum: 86400}
    Limits:
      type: object
      additionalProperties: false
      description: Limits of the deployment. None of them applies to emergency failovers.
      properties:
        groups: {type: integer, minimum: 0, maximum: 10000}
        virtualMachines: {type: integer, minimum: 0, maximum: 100000}
        failoversAtOnce: {type: integer, minimum: 1, maximum: 10000}
        snapshotsPerVm:
          type: integer
          minimum: 0
          maximum: 60
          description: The most scheduled snapshots that a group may keep of each VM. With 0, none are taken, and the existing ones stay.
        eventBytesPerSecond:
          type: integer
          minimum: 1024
          maximum: 1000000000
          description: >-
            The Kafka quota for the deployment's consumers. It also limits how fast the control plane publishes cluster state: above the
            limit, updates are delayed and only the latest state of each object is published. Failover records are never delayed.
    Use:
      type: object
      description: >-
        Current usage of each limit, updated at most every ten seconds. Empty until the control plane starts running the deployment.
      properties:
        groups: {type: integer, description: Groups that have an active site.}
        virtualMachines: {type: integer, description: VMs in those groups.}
        failoversAtOnce: {type: integer, description: Running failovers.}
        eventBytesPerSecond: {type: integer, description: 'Bytes per second written to its topics, rounded up to a power of two.'}
    AllowedCidrs: {type: array, maxItems: 64, uniqueItems: true, items: {$ref: '#/components/schemas/Cidr'}}
    AcceptedDrbdVersions:
      type: array
      maxItems: 16
      uniqueItems: true
      items:
        type: string
        maxLength: 48
        pattern: '^9\.[0-9]{1,3}\.[0-9]{1,3}([-~+.a-z][-~+.0-9A-Za-z_]{0,32})?$'
        x-rule: be one version of DRBD 9, such as 9.3.3
      description: >-
        DRBD versions to use although they can lose acknowledged writes. A new deployment does not become Active on such a
        version unless it is listed here.
    PlatformSite:
      type: boolean
      description: >-
        Allows one of the sites to be the cluster that the platform itself runs on. If true, `namespaces` must list the VMs'
        namespaces. Only platform administrators can set this field.
    DeploymentOrder:
      type: object
      additionalProperties: false
      required: [name, clusters]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        storageModel: {type: string, enum: [linstor, drbd-operator], default: linstor}
        clusters:
          type: object
          additionalProperties: false
          required: [primary, dr]
          properties:
            primary: {$ref: '#/components/schemas/Cluster'}
            dr: {$ref: '#/components/schemas/Cluster'}
        protocol: {type: string, enum: [C, A], default: C}
        failureResponse: {type: string, enum: [Manual, Automatic], default: Manual}
        automaticDelaySeconds: {type: integer, minimum: 60, maximum: 86400}
        taintPolicy: {type: string, enum: [Remove, Tolerate], default: Remove}
        drbdActions: {type: string, enum: [Agent, Manual], description: Whether node agents or an operator run DRBD recovery commands. Defaults to Manual.}
        acceptedDrbdVersions: {$ref: '#/components/schemas/AcceptedDrbdVersions'}
        historyLimit: {type: integer, minimum: 1, maximum: 100000, default: 500, description: The number of finished Failovers to keep.}
        isolation: {type: string, enum: [pooled, dedicated], default: pooled}
        namespaces: {$ref: '#/components/schemas/Namespaces'}
        storageClassMappings: {$ref: '#/components/schemas/Mappings'}
        timeouts: {$ref: '#/components/schemas/Timeouts'}
        allowedCidrs: {$ref: '#/components/schemas/AllowedCidrs'}
        limits: {$ref: '#/components/schemas/Limits'}
        platformSite: {$ref: '#/components/schemas/PlatformSite'}
    DeploymentChange:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        failureResponse: {type: string, enum: [Manual, Automatic]}
        automaticDelaySeconds: {type: integer, minimum: 60, maximum: 86400}
        taintPolicy: {type: string, enum: [Remove, Tolerate]}
        drbdActions: {type: string, enum: [Agent, Manual]}
        acceptedDrbdVersions: {$ref: '#/components/schemas/AcceptedDrbdVersions'}
        historyLimit: {type: integer, minimum: 1, maximum: 100000}
        namespaces: {$ref: '#/components/schemas/Namespaces'}
        storageClassMappings: {$ref: '#/components/schemas/Mappings'}
        timeouts: {$ref: '#/components/schemas/Timeouts'}
        isolation: {type: string, enum: [pooled, dedicated], description: Platform administrators only.}
        allowedCidrs: {$ref: '#/components/schemas/AllowedCidrs'}
        limits: {$ref: '#/components/schemas/Limits'}
        platformSite: {$ref: '#/components/schemas/PlatformSite'}
    Rotation:
      type: object
      additionalProperties: false
      required: [credential]
      properties:
        credential:
          type: string
          enum: [primary-kubeconfig, dr-kubeconfig, kafka-reader, kafka-controller, primary-agents, dr-agents]
          description: >-
            All deployments on a cluster share its node agent credential (primary-agents, dr-agents), so only platform
            administrators may rotate it.
        kubeconfig: {$ref: '#/components/schemas/Kubeconfig'}
    SiteReplacement:
      type: object
      additionalProperties: false
      required: [site, kubeconfig]
      properties:
        site: {$ref: '#/components/schemas/ClusterName'}
        kubeconfig: {$ref: '#/components/schemas/Kubeconfig'}
        abandon:
          type: array
          maxItems: 1024
          items: {type: string, maxLength: 317, pattern: '^[a-z0-9-]+/[a-z0-9.-]+$', x-rule: have the form namespace/name}
          description: Groups, as namespace/name, with VMs that cannot be recovered. These VMs stay stopped, and nothing is deleted.
        dryRun: {type: boolean, description: Validates the request without applying it.}
    Cordon:
      type: object
      additionalProperties: false
      required: [cordoned]
      properties:
        cordoned: {type: boolean}
        reason: {type: string, minLength: 1, maxLength: 200}
    Deployment:
      type: object
      required: [name, namespace, phase]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        namespace: {type: string}
        phase: {type: string, enum: [Provisioning, Observing, Active, Removing, Failed]}
        message: {type: string, description: 'What is in progress, or what is blocking it.'}
        cordoned: {type: string, description: 'Why the deployment is cordoned. Absent if it is not.'}
        storageModel: {type: string}
        protocol: {type: string}
        failureResponse: {type: string}
        taintPolicy: {type: string}
        drbdActions: {type: string, description: Manual if not set.}
        acceptedDrbdVersions: {$ref: '#/components/schemas/AcceptedDrbdVersions'}
        historyLimit: {type: integer, description: All finished Failovers are kept if not set.}
        isolation: {type: string}
        namespaces: {type: array, items: {type: string}}
        allowedCidrs: {type: array, items: {type: string}}
        platformSite: {$ref: '#/components/schemas/PlatformSite'}
        limits: {$ref: '#/components/schemas/Limits'}
        use: {$ref: '#/components/schemas/Use'}
        clusters: {type: object}
        sites: {type: array, items: {type: object}}
        worstFinding: {type: object, description: The first of the findings in the status of the ProtectionZone.}
        reportedAt: {type: string, format: date-time, description: When a control plane last confirmed the status. It is stale after 60 seconds.}
        conditions: {type: array, items: {type: object}}
    DeploymentList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Deployment'}}
        continue: {type: string, description: 'Absent on the last page.'}
    Preflight:
      type: object
      required: [passed, clusters]
      properties:
        passed: {type: boolean}
        clusters:
          type: array
          items:
            type: object
            required: [name, role, findings]
            properties:
              name: {type: string}
              role: {type: string, enum: [primary, dr]}
              findings: {type: array, items: {$ref: '#/components/schemas/Finding'}}
    Finding:
      type: object
      required: [check, outcome, message]
      properties:
        check: {type: string}
        outcome: {type: string, enum: [ok, warning, failed, unknown]}
        message: {type: string}
    Problem:
      type: object
      required: [type, title, status, detail]
      properties:
        type: {type: string, format: uri-reference}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        pointer: {type: string, description: JSON pointer to the invalid field in the request body.}
        faults: {type: array, items: {type: string}}
