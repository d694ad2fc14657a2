# Rules of Prometheus. alerts-test.yaml beside it has the situation that each alert fires in.
groups:
  - name: site-recovery
    rules:
      - alert: SiteRecoveryControlPlaneMissing
        expr: absent(site_recovery_partitions_held) or sum(site_recovery_partitions_held) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No instance of the control plane runs deployments, so no failover would start.
          description: "See what the pods say: kubectl -n site-recovery logs deployment/control-plane"
          runbook: docs/runbook.md#no-instance-or-the-wrong-one-runs-a-deployment
      - alert: SiteRecoveryFailoverFailed
        # A counter that appears with its first failure has no earlier value to increase from.
        expr: |
          max by (tenant, type) (
            increase(site_recovery_failovers_total{result="Failed",type!="dry-run"}[15m]) > 0
            or site_recovery_failovers_total{result="Failed",type!="dry-run"}
              unless site_recovery_failovers_total{result="Failed",type!="dry-run"} offset 15m
          )
        labels: {severity: critical}
        annotations:
          summary: "A failover ({{ $labels.type }}) of the deployment {{ $labels.tenant }} failed."
          description: "Its message says why, and what to do: kubectl get failovers -n dr-{{ $labels.tenant }} -o wide"
          runbook: docs/runbook.md#refusals
      - alert: SiteRecoveryGroupFailed
        expr: max by (tenant) (site_recovery_groups{state="Failed"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups of {{ $labels.tenant }} are Failed and cannot be moved as planned."
          description: "kubectl describe protectiongroup names each fault."
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryReplicationDegraded
        expr: sum by (tenant) (max by (tenant, health) (site_recovery_groups_replication{health!="Healthy"})) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups of {{ $labels.tenant }} are not replicated completely."
          description: "A loss of the site would cost data, or it is unknown whether it would."
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryDataAtRisk
        expr: max by (tenant) (site_recovery_data_at_risk_seconds) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A group of {{ $labels.tenant }} has been out of sync for {{ $value | humanizeDuration }}."
          description: "A loss of the active site now would cost what was written since."
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryNotReadyForEmergency
        expr: sum by (tenant) (max by (tenant, readiness) (site_recovery_groups_emergency{readiness!~"Unattended|ConfirmationNeeded"})) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} protection groups of {{ $labels.tenant }} may lose VMs or data if their active site is lost."
          description: "The condition ReadyForEmergency names the VMs and the fix: kubectl describe protectiongroup"
          runbook: docs/runbook.md#check-readiness-for-a-site-loss
      - alert: SiteRecoveryStandbyLossFreezesProduction
        expr: max by (tenant) (site_recovery_groups_standby_loss{outcome="ProductionFreezes"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups of {{ $labels.tenant }} freeze if their standby site or the link to it is lost."
          description: "The condition ToleratesStandbyLoss names the VMs and the fix: kubectl describe protectiongroup"
          runbook: docs/runbook.md#check-readiness-for-a-site-loss
      - alert: SiteRecoveryProofOld
        expr: sum by (tenant) (max by (tenant, proof) (site_recovery_groups_tested{proof=~"Old|Failed|InvalidSchedule"})) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups of {{ $labels.tenant }} have no recent proof that they can fail over."
          description: "kubectl describe protectiongroup: the condition Tested says when a test failover last succeeded, and why none did since."
          runbook: docs/runbook.md#no-recent-proof
      - alert: SiteRecoveryCredentialRejected
        expr: max by (tenant, site) (site_recovery_credential_rejected) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.site }} site of {{ $labels.tenant }} rejects the control plane's credential, so no group can fail over to it."
          description: "Run: pgctl deployment replace-credential {{ $labels.tenant }} --site {{ $labels.site }}"
          runbook: docs/runbook.md#a-credential-is-rejected
      - alert: SiteRecoveryCredentialOld
        expr: max by (tenant, site) (site_recovery_credential_age_seconds) > 330 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The kubeconfig of {{ $labels.tenant }} for its site {{ $labels.site }} is {{ $value | humanizeDuration }} old."
          description: "Tokens usually end after a year. Replace it before."
          runbook: docs/onboarding.md#replace-credentials
      - alert: SiteRecoveryEventsWait
        expr: max by (tenant, topic) (site_recovery_queue_depth) >= 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The control plane is behind with {{ $labels.topic }}."
          description: "Reading pauses at 1,000 records, so states of clusters and disks are old."
          runbook: docs/runbook.md#when-the-quorum-cluster-or-kafka-is-lost
