openapi: 3.1.0
info:
  title: Site Recovery onboarding API
  version: 1.0.0
  description: >-
    A deployment is one primary and one DR cluster. This API creates, shows, checks and removes deployments, and changes
    their credentials. Callers send a bearer token of the quorum cluster. The answer for a deployment that the caller may
    not see is 404. Every error is application/problem+json. Rights are checked first, then the size of the body (at most
    1 MiB), then its content.
servers:
  - url: /api/v1
security:
  - token: []
paths:
  /deployments:
    get:
      operationId: listDeployments
      summary: Lists the deployments that the caller may see, by name.
      parameters:
        - {name: limit, in: query, required: false, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - name: continue
          in: query
          required: false
          description: The value of `continue` in the previous page.
          schema: {type: string, minLength: 1, maxLength: 63}
      responses:
        '200': {description: One page., content: {application/json: {schema: {$ref: '#/components/schemas/DeploymentList'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: createDeployment
      summary: Orders a deployment. The answer does not wait until it is complete; `phase` shows the progress.
      parameters:
        - name: Idempotency-Key
          in: header
          required: false
          description: Repeated requests with the same key and body count as one order.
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
      summary: Shows one deployment.
      responses:
        '200': {description: The deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: changeDeployment
      summary: Changes the fields in the body (JSON merge patch). Other fields stay unchanged.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/DeploymentChange'}}}
      responses:
        '200': {description: The changed deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: removeDeployment
      summary: Removes a deployment and all resources that were created for it. VMs and their data stay unchanged.
      parameters:
        - name: force
          in: query
          required: false
          description: >-
            Also removes the deployment while a group is failed over or an operation runs. The removal waits at most one minute for its groups.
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
      summary: Checks now whether both clusters meet all requirements.
      responses:
        '200': {description: The results of all checks., content: {application/json: {schema: {$ref: '#/components/schemas/Preflight'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/events:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    get:
      operationId: followEvents
      summary: Streams the operations of the deployment as server-sent events. With `Last-Event-ID`, it continues after that event. The stream ends when the deployment is removed or the caller loses the right to see it.
      parameters:
        - name: Last-Event-ID
          in: header
          required: false
          schema: {type: string, pattern: '^[0-9]{1,18}$', x-rule: be the id of an event}
        - name: from
          in: query
          required: false
          description: First event of a stream without a Last-Event-ID.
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
      summary: Streams the present state of the deployment's resources on all its clusters, and each change of it, as server-sent events. The stream ends when the deployment is removed or the caller loses the right to see it.
      description: >-
        `resource` has `key`, `cluster`, `kind`, `namespace`, `name` and `object`; a null object was removed. Of VirtualMachines only
        the names are sent. `listed` follows the resources that existed when the stream began. `beat` is sent every second without changes, unless Kafka does not answer; its `controlPlane` is false while no control plane runs the deployment.
      responses:
        '200': {description: A stream of the events resource, listed and beat., content: {text/event-stream: {schema: {type: string}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/credentials:rotate:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: rotateCredentials
      summary: Tests a new credential and replaces the old one if all tests pass.
      description: >-
        The previous Kafka credential stays valid for ten minutes, that of agents for a day. Until then, another rotation of the
        same credential is refused with 409, /problems/too-soon, and the time of the next possible rotation.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Rotation'}}}
      responses:
        '200': {description: The changed deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}/sites:replace:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: replaceSite
      summary: Gives the role of a site that is lost for good to a new cluster. The old cluster can never rejoin.
      description: >-
        VMs keep running at the other site. The request needs the right to create deployments, and can be repeated. It is refused
        with 409, /problems/in-use, while the old cluster is reachable, a failover is in progress, or VMs were not recovered. It is
        refused with 422 if the new cluster fails the preflight, is the other site, or was retired.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SiteReplacement'}}}
      responses:
        '200': {description: The changed deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
  /deployments/{deployment}:cordon:
    parameters:
      - {$ref: '#/components/parameters/Deployment'}
    post:
      operationId: cordonDeployment
      summary: Refuses new groups and planned failovers until the cordon is removed. Emergency failovers are not refused.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Cordon'}}}
      responses:
        '200': {description: The changed deployment., content: {application/json: {schema: {$ref: '#/components/schemas/Deployment'}}}}
        '429': {$ref: '#/components/responses/TooOften'}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: A Kubernetes token of the quorum cluster.}
  parameters:
    Deployment:
      name: deployment
      in: path
      required: true
      schema: {$ref: '#/components/schemas/Name'}
  responses:
    Problem:
      description: The reason why the request was not carried out.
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
        A kubeconfig as YAML or JSON. Its current context is used; only the address, the certificate authority and the embedded
        credential are stored. A context that needs a program, a file or a connection without verification is refused, with the
        command that makes one that is accepted.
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
          primaryStorageClass: {type: string, minLength: 1, maxLength: 253}
          drStorageClass: {type: string, minLength: 1, maxLength: 253}
    Timeouts:
      type: object
      additionalProperties: false
      description: Seconds.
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
        eventBytesPerSecond:
          type: integer
          minimum: 1024
          maximum: 1000000000
          description: >-
            Limit for the deployment's readers, enforced by the brokers. It also limits the cluster states that the control plane writes: above it,
            records wait, and only the latest state of each object is written. Records of failovers never wait.
    Use:
      type: object
      description: >-
        The present use of each limit, counted every ten seconds at most. Empty until the control plane runs the deployment.
      properties:
        groups: {type: integer, description: Groups with a holder.}
        virtualMachines: {type: integer, description: VMs of those groups.}
        failoversAtOnce: {type: integer, description: Running failovers.}
        eventBytesPerSecond: {type: integer, description: 'Bytes per second written to its topics, rounded up to a power of two.'}
    AllowedCidrs: {type: array, maxItems: 64, uniqueItems: true, items: {$ref: '#/components/schemas/Cidr'}}
    PlatformSite:
      type: boolean
      description: >-
        Whether one of the clusters may be the one that the platform itself runs on. Platform administrators only.
        namespaces has to list the namespaces of the VMs then.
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
        drbdActions: {type: string, enum: [Agent, Manual], description: Who runs the DRBD commands of a recovery. Absent means Manual.}
        historyLimit: {type: integer, minimum: 1, maximum: 100000, default: 500, description: How many finished Failovers are kept.}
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
            All deployments on a cluster share the credential of its agents (primary-agents, dr-agents), so only platform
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
        dryRun: {type: boolean, description: Only checks the request.}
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
        message: {type: string, description: 'The present work, or the reason why it does not continue.'}
        cordoned: {type: string, description: 'The reason; absent if the deployment is not cordoned.'}
        storageModel: {type: string}
        protocol: {type: string}
        failureResponse: {type: string}
        taintPolicy: {type: string}
        drbdActions: {type: string, description: Absent means Manual.}
        historyLimit: {type: integer, description: Absent means that all finished Failovers are kept.}
        isolation: {type: string}
        namespaces: {type: array, items: {type: string}}
        allowedCidrs: {type: array, items: {type: string}}
        platformSite: {$ref: '#/components/schemas/PlatformSite'}
        limits: {$ref: '#/components/schemas/Limits'}
        use: {$ref: '#/components/schemas/Use'}
        clusters: {type: object}
        sites: {type: array, items: {type: object}}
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
        pointer: {type: string, description: JSON pointer of the fault in the body.}
        faults: {type: array, items: {type: string}}
