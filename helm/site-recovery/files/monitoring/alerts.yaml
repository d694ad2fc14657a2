# Prometheus alerting rules. alerts-test.yaml has a test case for each alert.
groups:
  - name: site-recovery
    interval: 15s
    rules:
      - alert: SiteRecoveryControlPlaneMissing
        expr: absent(site_recovery_partitions_held) or sum(site_recovery_partitions_held) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No control plane instance is managing deployments, so failovers cannot start.
          description: "Check the control plane's logs: kubectl -n site-recovery logs deployment/control-plane"
          runbook: docs/runbook.md#no-instance-or-the-wrong-one-runs-a-deployment
      - alert: SiteRecoveryFailoverFailed
        # After a gap in monitoring, a counter does not show whether its failures are new.
        expr: time() - max by (tenant, type) (site_recovery_last_failed_failover_timestamp_seconds) < 900
        labels: {severity: critical}
        annotations:
          summary: "A failover of type {{ $labels.type }} failed in deployment {{ $labels.tenant }}."
          description: "The Failover's message gives the cause and the next step: kubectl get failovers -n dr-{{ $labels.tenant }} -o wide"
          runbook: docs/runbook.md#refusals
      - alert: SiteRecoveryGroupFailed
        expr: max by (tenant) (site_recovery_groups{state="Failed"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups in deployment {{ $labels.tenant }} are in the Failed state, which blocks planned failovers."
          description: "To see the errors, run: kubectl describe protectiongroup"
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryReplicationDegraded
        # During a rolling upgrade of many agents, some group is always unknown. That counts only
        # beside a finding that could be its cause.
        expr: >-
          sum by (tenant) (max by (tenant, health) (
            site_recovery_groups_replication{health!~"Healthy|Unknown"}
            or (site_recovery_groups_replication{health="Unknown"} and on (tenant)
              site_recovery_findings{severity!="Info",reason!~"Unprotected.*|NotTested|NoRecentSnapshot|UnsafeStorageClass|ProductionFreezes|SiteWarning|Maintenance|CredentialExpires|LastCopy|NewDisks|StoragePool.*"} > 0)
          )) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Replication is not healthy for {{ $value }} protection groups in deployment {{ $labels.tenant }}."
          description: "Data may be lost if the active site fails. For details, run: kubectl describe protectiongroup"
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryDataAtRisk
        expr: max by (tenant) (site_recovery_data_at_risk_seconds) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A protection group in deployment {{ $labels.tenant }} has been out of sync for {{ $value | humanizeDuration }}."
          description: "If the active site fails now, everything written since the group was last in sync is lost. Check replication: kubectl describe protectiongroup"
          runbook: docs/runbook.md#first-what-is-wrong
      - alert: SiteRecoveryNotReadyForEmergency
        # Unknown counts as it does for SiteRecoveryReplicationDegraded.
        expr: >-
          sum by (tenant) (max by (tenant, readiness) (
            site_recovery_groups_emergency{readiness!~"Unattended|ConfirmationNeeded|Unknown"}
            or (site_recovery_groups_emergency{readiness="Unknown"} and on (tenant)
              site_recovery_findings{severity!="Info",reason!~"Unprotected.*|NotTested|NoRecentSnapshot|UnsafeStorageClass|ProductionFreezes|SiteWarning|Maintenance|CredentialExpires|LastCopy|NewDisks|StoragePool.*"} > 0)
          )) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} protection groups in deployment {{ $labels.tenant }} may lose VMs or data if their active site fails."
          description: "The ReadyForEmergency condition lists the affected VMs and the fix: kubectl describe protectiongroup"
          runbook: docs/runbook.md#check-readiness-for-a-site-loss
      - alert: SiteRecoveryStandbyLossFreezesProduction
        expr: max by (tenant) (site_recovery_groups_standby_loss{outcome="ProductionFreezes"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups in deployment {{ $labels.tenant }} will freeze if their standby site or the link to it fails."
          description: "The ToleratesStandbyLoss condition lists the affected VMs and the fix: kubectl describe protectiongroup"
          runbook: docs/runbook.md#check-readiness-for-a-site-loss
      - alert: SiteRecoveryProofOld
        expr: sum by (tenant) (max by (tenant, proof) (site_recovery_groups_tested{proof=~"Old|Failed|InvalidSchedule"})) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} protection groups in deployment {{ $labels.tenant }} are overdue for a successful test failover."
          description: "The Tested condition shows the last successful test and why none has succeeded since: kubectl describe protectiongroup"
          runbook: docs/runbook.md#no-recent-proof
      - alert: SiteRecoveryNoRecentSnapshot
        expr: max by (tenant) (site_recovery_findings{reason="NoRecentSnapshot"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Scheduled snapshots in deployment {{ $labels.tenant }} are overdue, have failed, or cannot be restored."
          description: "To see the groups and the cause, run: pgctl status"
          runbook: docs/runbook.md#no-recent-snapshot
      - alert: SiteRecoveryStoragePoolLow
        expr: max by (tenant) (site_recovery_findings{severity="Warning",reason="StoragePoolLow"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A storage pool of deployment {{ $labels.tenant }} has less than 20% of its data or metadata space free."
          description: "To see the pools and the commands that extend them, run: pgctl status"
          runbook: docs/runbook.md#a-storage-pool-is-low
      - alert: SiteRecoveryStoragePoolUnknown
        expr: max by (tenant) (site_recovery_findings{severity="Warning",reason="StoragePoolUnknown"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The control plane cannot read the storage pools of deployment {{ $labels.tenant }}, so it would not notice that one fills."
          description: "To see the cause, run: pgctl status"
          runbook: docs/runbook.md#the-space-of-a-pool-is-unknown
      - alert: SiteRecoveryWritesPaused
        expr: max by (tenant) (site_recovery_findings{severity="Warning",reason="WritesPaused"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A snapshot has left a replica of deployment {{ $labels.tenant }} paused, so no VM can start on it."
          description: "To see the commands that resume it, run: pgctl status"
          runbook: docs/runbook.md#writes-stay-paused-after-a-snapshot
      - alert: SiteRecoveryUnprotectedVms
        expr: max by (tenant, reason) (site_recovery_unprotected_vms{reason!="Exempt"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} VMs in deployment {{ $labels.tenant }} would not fail over ({{ $labels.reason }})."
          description: "To see which VMs and why: pgctl list unprotected -A"
          runbook: docs/guides/protect-vms.md#find-unprotected-vms
      - alert: SiteRecoveryObjectiveAtRisk
        expr: max by (tenant) (site_recovery_plans{objective="OverObjective"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} recovery plans in deployment {{ $labels.tenant }} are forecast to miss their recovery time objective."
          description: "The forecast lists the steps that determine the recovery time: kubectl describe recoveryplans -n dr-{{ $labels.tenant }}"
          runbook: docs/guides/recovery-plans.md#forecast-the-recovery-time
      - alert: SiteRecoveryRunWaiting
        expr: max by (tenant) (site_recovery_runs_waiting) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} recovery runs in deployment {{ $labels.tenant }} are waiting for a decision."
          description: "The service may be down until someone answers. To find the run: pgctl plan list --deployment {{ $labels.tenant }}"
          runbook: docs/guides/recovery-plans.md#answer-a-run-that-is-waiting
      - alert: SiteRecoveryCredentialRejected
        expr: max by (tenant, site) (site_recovery_credential_rejected) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.site }} site of deployment {{ $labels.tenant }} rejects the control plane's credential, so no group can fail over to it."
          description: "Replace the credential: pgctl deployment replace-credential {{ $labels.tenant }} --site {{ $labels.site }}"
          runbook: docs/runbook.md#a-credential-is-rejected
      - alert: SiteRecoveryCredentialOld
        expr: max by (tenant, site) (site_recovery_credential_age_seconds) > 330 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The kubeconfig for the {{ $labels.site }} site of deployment {{ $labels.tenant }} is {{ $value | humanizeDuration }} old."
          description: "Tokens usually expire after one year. Replace this one before it does: pgctl deployment replace-credential {{ $labels.tenant }} --site {{ $labels.site }}"
          runbook: docs/install/onboarding.md#replace-credentials
      - alert: SiteRecoveryCredentialExpires
        expr: min by (tenant, site) (site_recovery_credential_expiry_seconds) < 14 * 86400 > 0
        labels: {severity: warning}
        annotations:
          summary: "The credential for the {{ $labels.site }} site of deployment {{ $labels.tenant }} expires in {{ $value | humanizeDuration }}."
          description: "Replace it before it does: pgctl deployment replace-credential {{ $labels.tenant }} --site {{ $labels.site }}"
          runbook: docs/install/onboarding.md#replace-credentials
      - alert: SiteRecoveryEventsWait
        expr: max by (tenant, topic) (site_recovery_queue_depth) >= 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The control plane is falling behind on Kafka topic {{ $labels.topic }}."
          description: "Consumption pauses when 1,000 records are queued, so the reported state of clusters and disks is stale. Check the control plane's logs: kubectl -n site-recovery logs deployment/control-plane"
          runbook: docs/runbook.md#when-the-quorum-cluster-or-kafka-is-lost
  # These page within a minute. The control plane has already judged, so they only select findings.
  - name: site-recovery-findings
    interval: 10s
    rules:
      - alert: SiteRecoverySiteDown
        expr: max by (tenant, site) (site_recovery_site_status{status="SiteDown"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.site }} site of deployment {{ $labels.tenant }} is down."
          description: "To recover its VMs, run: pgctl failover --all --from {{ $labels.site }} --emergency --deployment {{ $labels.tenant }}"
          runbook: docs/runbook.md#a-site-is-lost
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryNodeDown
        expr: max by (tenant, node) (site_recovery_node_down_vms) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is down, with {{ $value }} protected VMs of deployment {{ $labels.tenant }}."
          description: "If pgctl status offers to recover its VMs, make sure that the node is off, and run: pgctl node recover {{ $labels.node }}"
          runbook: docs/runbook.md#a-node-is-down
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryVmsDown
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason=~"NotRunning|LeftBehind|LeftBetween|AwaitingOperator|FailoverHeld"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Protected VMs of deployment {{ $labels.tenant }} are down."
          description: "To see the VMs and the next step, run: pgctl status"
          runbook: docs/runbook.md#diagnose-the-problem
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryVmsCannotWrite
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason="CannotWrite"}) > 0
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: "VMs of deployment {{ $labels.tenant }} cannot write to their disks."
          description: "DRBD blocks their writes, or a snapshot has left them paused. To see the VMs and the command, run: pgctl status"
          runbook: docs/runbook.md#vms-cannot-write
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryStoragePoolNearlyFull
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason="StoragePoolLow"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "A storage pool of deployment {{ $labels.tenant }} has less than 5% of its data or metadata space free."
          description: "A full pool stops its VMs. To see the pools and the commands that extend them, run: pgctl status"
          runbook: docs/runbook.md#a-storage-pool-is-low
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoverySplitBrain
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason="SplitBrainSuspected"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "Deployment {{ $labels.tenant }} has a split brain."
          description: "To see the groups and the command that repairs each, run: pgctl status"
          runbook: docs/runbook.md#repair-a-split-brain
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryApprovalWaiting
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason="RunWaiting"}) > 0
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: "VMs of deployment {{ $labels.tenant }} are down while a run waits for a decision."
          description: "To see who must decide, and the command, run: pgctl status"
          runbook: docs/guides/recovery-plans.md#answer-a-run-that-is-waiting
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryRecoveryPointMissed
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason="RecoveryPointMissed"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "A group of deployment {{ $labels.tenant }} misses its recovery point objective."
          description: "Restore replication. To see the groups, run: pgctl status"
          runbook: docs/runbook.md#diagnose-the-problem
          console: "/deployments/{{ $labels.tenant }}"
      - alert: SiteRecoveryCannotObserve
        expr: max by (tenant) (site_recovery_findings{severity="Critical",reason=~"KafkaUnavailable|QuorumUnreachable|Unknown"}) > 0
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: "The control plane cannot observe the sites of deployment {{ $labels.tenant }}, so it would not notice a site loss."
          description: "Check Kafka and the quorum cluster. To see the cause, run: pgctl status"
          runbook: docs/runbook.md#when-the-quorum-cluster-or-kafka-is-lost
          console: "/deployments/{{ $labels.tenant }}"
