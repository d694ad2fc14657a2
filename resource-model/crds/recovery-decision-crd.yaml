# Generated from the records of resource-model.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: recoverydecisions.siterecovery.trilio.io
spec:
  group: siterecovery.trilio.io
  scope: Namespaced
  names:
    kind: RecoveryDecision
    listKind: RecoveryDecisionList
    plural: recoverydecisions
    singular: recoverydecision
    shortNames:
    - rdec
  versions:
  - name: v1alpha1
    served: true
    subresources:
      status: {}
    additionalPrinterColumns:
    - name: Run
      type: string
      jsonPath: .spec.run
    - name: Step
      type: string
      jsonPath: .spec.step
    - name: Action
      type: string
      jsonPath: .spec.action
    - name: State
      type: string
      jsonPath: .status.state
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Message
      type: string
      jsonPath: .status.message
      priority: 1
    schema:
      openAPIV3Schema:
        description: RecoveryDecision is a user's answer to a RecoveryRun that is waiting.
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
              run:
                description: Name of the RecoveryRun in this namespace.
                type: string
                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                maxLength: 253
              runUid:
                description: The metadata.uid of the RecoveryRun.
                type: string
                minLength: 1
                maxLength: 64
              step:
                description: "Name of the step, as in status.steps of the run."
                type: string
                minLength: 1
                maxLength: 256
              attempt:
                description: "Attempt of the step, as in status.steps of the run."
                type: integer
                format: int32
                minimum: 0
              action:
                description: "Approve and Reject answer an approval. Retry repeats a failed step. Skip continues without it; skipping an approval requires an emergency run and a reason. Confirm renews a lapsed force, and retries the failed group. It also resumes a run with status.needsConfirmation."
                type: string
                enum:
                - Approve
                - Reject
                - Retry
                - Skip
                - Confirm
              reason:
                description: "Reason for the decision, recorded for auditing."
                type: string
                maxLength: 512
            required:
            - run
            - runUid
            - step
            - attempt
            - action
            x-kubernetes-validations:
            - rule: self == oldSelf
              message: "a decision is immutable: create a new RecoveryDecision"
          status:
            description: Most recently observed state.
            type: object
            properties:
              state:
                description: Whether the run accepted the decision. Unset until it is read.
                type: string
                enum:
                - Accepted
                - Ignored
              message:
                description: "Why the decision was ignored, and what to do."
                type: string
                maxLength: 32768
    storage: true
