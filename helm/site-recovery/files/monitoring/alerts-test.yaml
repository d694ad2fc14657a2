# promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: no alert fires for a healthy installation
    interval: 1m
    input_series:
      - {series: 'site_recovery_partitions_held{pod="a"}', values: '16x60'}
      - {series: 'site_recovery_groups{tenant="prod",state="Active"}', values: '3x60'}
      - {series: 'site_recovery_groups{tenant="prod",state="Failed"}', values: '0x60'}
      - {series: 'site_recovery_groups_replication{tenant="prod",health="Healthy"}', values: '3x60'}
      - {series: 'site_recovery_groups_replication{tenant="prod",health="Degraded"}', values: '0x60'}
      - {series: 'site_recovery_data_at_risk_seconds{tenant="prod"}', values: '0x60'}
      - {series: 'site_recovery_groups_emergency{tenant="prod",readiness="Unattended"}', values: '2x60'}
      - {series: 'site_recovery_groups_emergency{tenant="prod",readiness="ConfirmationNeeded"}', values: '1x60'}
      # A failover is in progress for five minutes.
      - {series: 'site_recovery_groups_emergency{tenant="prod",readiness="Unknown"}', values: '0x25 1x5 0x30'}
      - {series: 'site_recovery_groups_standby_loss{tenant="prod",outcome="ProductionContinues"}', values: '3x60'}
      - {series: 'site_recovery_groups_standby_loss{tenant="prod",outcome="ProductionFreezes"}', values: '0x60'}
      - {series: 'site_recovery_groups_tested{tenant="prod",proof="Proven"}', values: '2x120'}
      - {series: 'site_recovery_groups_tested{tenant="prod",proof="NeverTested"}', values: '1x120'}
      - {series: 'site_recovery_groups_tested{tenant="prod",proof="Old"}', values: '0x120'}
      - {series: 'site_recovery_failovers_total{tenant="prod",type="planned",result="Completed"}', values: '0x10 1x50'}
      - {series: 'site_recovery_failovers_total{tenant="prod",type="dry-run",result="Failed"}', values: '0x10 1x50'}
      - {series: 'site_recovery_credential_age_seconds{tenant="prod",site="dr"}', values: '86400x60'}
      - {series: 'site_recovery_credential_rejected{tenant="prod",site="dr"}', values: '0x60'}
      - {series: 'site_recovery_queue_depth{tenant="prod",topic="t"}', values: '900x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: SiteRecoveryControlPlaneMissing}
      - {eval_time: 15m, alertname: SiteRecoveryFailoverFailed}
      - {eval_time: 30m, alertname: SiteRecoveryGroupFailed}
      - {eval_time: 30m, alertname: SiteRecoveryReplicationDegraded}
      - {eval_time: 30m, alertname: SiteRecoveryDataAtRisk}
      - {eval_time: 30m, alertname: SiteRecoveryNotReadyForEmergency}
      - {eval_time: 30m, alertname: SiteRecoveryStandbyLossFreezesProduction}
      - {eval_time: 110m, alertname: SiteRecoveryProofOld}
      - {eval_time: 30m, alertname: SiteRecoveryCredentialOld}
      - {eval_time: 30m, alertname: SiteRecoveryEventsWait}
  - name: a site loss would cost VMs or data, cannot be assessed, or would freeze production
    interval: 1m
    input_series:
      - {series: 'site_recovery_groups_emergency{tenant="a",readiness="NotRecoverable"}', values: '0x10 1x50'}
      - {series: 'site_recovery_groups_emergency{tenant="b",readiness="DataAtRisk"}', values: '0x10 1x50'}
      - {series: 'site_recovery_groups_emergency{tenant="c",readiness="Unknown"}', values: '0x10 1x50'}
      - {series: 'site_recovery_findings{tenant="c",severity="Warning",reason="AgentsDown"}', values: '0x11 1x49'}
      - {series: 'site_recovery_groups_standby_loss{tenant="d",outcome="ProductionFreezes"}', values: '0x10 2x50'}
    promql_expr_test:
      - expr: count by (alertname, tenant) (ALERTS{tenant!="",alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="SiteRecoveryNotReadyForEmergency",tenant="a"}', value: 1}
          - {labels: '{alertname="SiteRecoveryNotReadyForEmergency",tenant="b"}', value: 1}
          - {labels: '{alertname="SiteRecoveryNotReadyForEmergency",tenant="c"}', value: 1}
          - {labels: '{alertname="SiteRecoveryStandbyLossFreezesProduction",tenant="d"}', value: 1}
  - name: a long rolling upgrade of the agents fires nothing, but one agent that stays down does
    interval: 1m
    input_series:
      - {series: 'site_recovery_groups_emergency{tenant="rolling",readiness="Unknown"}', values: '1x60'}
      - {series: 'site_recovery_groups_replication{tenant="rolling",health="Unknown"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="rolling",severity="Warning",reason="Unprotected"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="rolling",severity="Warning",reason="AgentsDown"}', values: '0x60'}
      - {series: 'site_recovery_groups_replication{tenant="stuck",health="Unknown"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="stuck",severity="Warning",reason="ReplicationNotHealthy"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (alertname, tenant) (ALERTS{tenant!="",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="SiteRecoveryReplicationDegraded",tenant="stuck"}', value: 1}]
  - name: all instances are gone
    interval: 1m
    input_series:
      - {series: 'site_recovery_partitions_held{pod="a"}', values: '16x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SiteRecoveryControlPlaneMissing",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]
  - name: the first failover fails
    interval: 1m
    input_series:
      - {series: 'site_recovery_last_failed_failover_timestamp_seconds{tenant="prod",type="planned"}', values: '_x10 600x50'}
    promql_expr_test:
      - expr: count by (tenant) (ALERTS{alertname="SiteRecoveryFailoverFailed",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{tenant="prod"}', value: 1}]
      # The alert resolves automatically.
      - expr: count by (tenant) (ALERTS{alertname="SiteRecoveryFailoverFailed",alertstate="firing"})
        eval_time: 50m
  - name: monitoring returns long after a failover failed
    interval: 1m
    input_series:
      - {series: 'site_recovery_failovers_total{tenant="prod",type="planned",result="Failed"}', values: '1x10 _x40 1x30'}
      - {series: 'site_recovery_last_failed_failover_timestamp_seconds{tenant="prod",type="planned"}', values: '60x10 _x40 60x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SiteRecoveryFailoverFailed"})
        eval_time: 55m
  - name: a later failover fails
    interval: 1m
    input_series:
      - {series: 'site_recovery_last_failed_failover_timestamp_seconds{tenant="prod",type="emergency"}', values: '60x30 1860x30'}
    promql_expr_test:
      - expr: count by (tenant) (ALERTS{alertname="SiteRecoveryFailoverFailed",alertstate="firing"})
        eval_time: 33m
        exp_samples: [{labels: '{tenant="prod"}', value: 1}]
  - name: a scheduled test has failed, and another group is overdue for a test
    interval: 1m
    input_series:
      - {series: 'site_recovery_groups_tested{tenant="prod",proof="Failed"}', values: '1x120'}
      - {series: 'site_recovery_groups_tested{tenant="prod",proof="Old"}', values: '1x120'}
    promql_expr_test:
      - expr: count by (tenant) (ALERTS{alertname="SiteRecoveryProofOld",alertstate="firing"})
        eval_time: 90m
        exp_samples: [{labels: '{tenant="prod"}', value: 1}]
  - name: a scheduled snapshot is overdue
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Warning",reason="NoRecentSnapshot"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{tenant="prod",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="SiteRecoveryNoRecentSnapshot"}', value: 1}]
  - name: one pool is low, one is nearly full, one is unknown, and a replica stays paused
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Warning",reason="StoragePoolLow"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="StoragePoolLow"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="prod",severity="Warning",reason="StoragePoolUnknown"}', values: '1x60'}
      - {series: 'site_recovery_findings{tenant="prod",severity="Warning",reason="WritesPaused"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{tenant="prod",alertstate="firing"})
        eval_time: 30s
        exp_samples: [{labels: '{alertname="SiteRecoveryStoragePoolNearlyFull"}', value: 1}]
      - expr: count by (alertname) (ALERTS{tenant="prod",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SiteRecoveryStoragePoolLow"}', value: 1}
          - {labels: '{alertname="SiteRecoveryStoragePoolNearlyFull"}', value: 1}
          - {labels: '{alertname="SiteRecoveryStoragePoolUnknown"}', value: 1}
          - {labels: '{alertname="SiteRecoveryWritesPaused"}', value: 1}
  - name: a site is disconnected, a group has failed, a credential is old, and records are queued
    interval: 1m
    input_series:
      - {series: 'site_recovery_groups{tenant="prod",state="Failed"}', values: '0x10 1x50'}
      - {series: 'site_recovery_groups_replication{tenant="prod",health="Degraded"}', values: '0x10 3x50'}
      - {series: 'site_recovery_data_at_risk_seconds{tenant="prod"}', values: '0x10 0+60x50'}
      - {series: 'site_recovery_credential_age_seconds{tenant="prod",site="dr"}', values: '30000000x60'}
      - {series: 'site_recovery_credential_rejected{tenant="prod",site="dr"}', values: '0x30 1x30'}
      - {series: 'site_recovery_queue_depth{tenant="prod",topic="t"}', values: '0x10 1000x50'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{tenant="prod",alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="SiteRecoveryGroupFailed"}', value: 1}
          - {labels: '{alertname="SiteRecoveryReplicationDegraded"}', value: 1}
          - {labels: '{alertname="SiteRecoveryDataAtRisk"}', value: 1}
          - {labels: '{alertname="SiteRecoveryCredentialOld"}', value: 1}
          - {labels: '{alertname="SiteRecoveryCredentialRejected"}', value: 1}
          - {labels: '{alertname="SiteRecoveryEventsWait"}', value: 1}
  - name: one plan has become too slow, another has few measurements, and a run waits
    interval: 1m
    input_series:
      - {series: 'site_recovery_plans{tenant="prod",objective="OverObjective"}', values: '0x10 1x50'}
      - {series: 'site_recovery_plans{tenant="staging",objective="TooFewSamples"}', values: '1x60'}
      - {series: 'site_recovery_runs_waiting{tenant="prod"}', values: '0x15 1x45'}
    promql_expr_test:
      - expr: count by (alertname, tenant) (ALERTS{tenant!="",alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname, tenant) (ALERTS{tenant!="",alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="SiteRecoveryObjectiveAtRisk",tenant="prod"}', value: 1}
          - {labels: '{alertname="SiteRecoveryRunWaiting",tenant="prod"}', value: 1}
  - name: a VM stays unprotected, another joins its group, and a third is exempt
    interval: 1m
    input_series:
      - {series: 'site_recovery_unprotected_vms{tenant="prod",reason="NotReplicated"}', values: '1x90'}
      - {series: 'site_recovery_unprotected_vms{tenant="prod",reason="NoGroup"}', values: '0x50 1x20 0x20'}
      - {series: 'site_recovery_unprotected_vms{tenant="prod",reason="Exempt"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (reason) (ALERTS{alertname="SiteRecoveryUnprotectedVms",alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{reason="NotReplicated"}', value: 1}]
  - name: SiteRecoverySiteDown fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_site_status{tenant="prod",site="primary",status="SiteDown"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoverySiteDown}
      - {eval_time: 3m, alertname: SiteRecoverySiteDown}
      - eval_time: 2m
        alertname: SiteRecoverySiteDown
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod, site: primary}
            exp_annotations:
              summary: "The primary site of deployment prod is down."
              description: "To recover its VMs, run: pgctl failover --all --from primary --emergency --deployment prod"
              runbook: docs/runbook.md#a-site-is-lost
              console: "/deployments/prod"
  - name: SiteRecoveryVmsDown fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="NotRunning"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryVmsDown}
      - {eval_time: 3m, alertname: SiteRecoveryVmsDown}
      - eval_time: 2m
        alertname: SiteRecoveryVmsDown
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "Protected VMs of deployment prod are down."
              description: "To see the VMs and the next step, run: pgctl status"
              runbook: docs/runbook.md#diagnose-the-problem
              console: "/deployments/prod"
  - name: SiteRecoveryNodeDown names the node and the command at once, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_node_down_vms{tenant="prod",node="east-2"}', values: '0 4 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryNodeDown}
      - {eval_time: 2m, alertname: SiteRecoveryNodeDown}
      - eval_time: 1m
        alertname: SiteRecoveryNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod, node: east-2}
            exp_annotations:
              summary: "east-2 is down, with 4 protected VMs of deployment prod."
              description: "If pgctl status offers to recover its VMs, make sure that the node is off, and run: pgctl node recover east-2"
              runbook: docs/runbook.md#a-node-is-down
              console: "/deployments/prod"
  - name: SiteRecoveryCredentialExpires follows the credential's own expiry
    interval: 1m
    input_series:
      - {series: 'site_recovery_credential_expiry_seconds{tenant="prod",site="dr"}', values: '3600x2'}
      - {series: 'site_recovery_credential_expiry_seconds{tenant="prod",site="primary"}', values: '2000000x2'}
    alert_rule_test:
      - eval_time: 1m
        alertname: SiteRecoveryCredentialExpires
        exp_alerts:
          - exp_labels: {severity: warning, tenant: prod, site: dr}
            exp_annotations:
              summary: "The credential for the dr site of deployment prod expires in 1h 0m 0s."
              description: "Replace it before it does: pgctl deployment replace-credential prod --site dr"
              runbook: docs/install/onboarding.md#replace-credentials
  - name: SiteRecoveryVmsCannotWrite fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="CannotWrite"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryVmsCannotWrite}
      - {eval_time: 3m, alertname: SiteRecoveryVmsCannotWrite}
      - eval_time: 2m
        alertname: SiteRecoveryVmsCannotWrite
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "VMs of deployment prod cannot write to their disks."
              description: "DRBD blocks their writes, or a snapshot has left them paused. To see the VMs and the command, run: pgctl status"
              runbook: docs/runbook.md#vms-cannot-write
              console: "/deployments/prod"
  - name: SiteRecoverySplitBrain fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="SplitBrainSuspected"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoverySplitBrain}
      - {eval_time: 3m, alertname: SiteRecoverySplitBrain}
      - eval_time: 2m
        alertname: SiteRecoverySplitBrain
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "Deployment prod has a split brain."
              description: "To see the groups and the command that repairs each, run: pgctl status"
              runbook: docs/runbook.md#repair-a-split-brain
              console: "/deployments/prod"
  - name: SiteRecoveryApprovalWaiting fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="RunWaiting"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryApprovalWaiting}
      - {eval_time: 3m, alertname: SiteRecoveryApprovalWaiting}
      - eval_time: 2m
        alertname: SiteRecoveryApprovalWaiting
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "VMs of deployment prod are down while a run waits for a decision."
              description: "To see who must decide, and the command, run: pgctl status"
              runbook: docs/guides/recovery-plans.md#answer-a-run-that-is-waiting
              console: "/deployments/prod"
  - name: SiteRecoveryRecoveryPointMissed fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="RecoveryPointMissed"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryRecoveryPointMissed}
      - {eval_time: 3m, alertname: SiteRecoveryRecoveryPointMissed}
      - eval_time: 2m
        alertname: SiteRecoveryRecoveryPointMissed
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "A group of deployment prod misses its recovery point objective."
              description: "Restore replication. To see the groups, run: pgctl status"
              runbook: docs/runbook.md#diagnose-the-problem
              console: "/deployments/prod"
  - name: SiteRecoveryCannotObserve fires within a minute, and resolves
    interval: 1m
    input_series:
      - {series: 'site_recovery_findings{tenant="prod",severity="Critical",reason="KafkaUnavailable"}', values: '0 1 1 0'}
    alert_rule_test:
      - {eval_time: 0m, alertname: SiteRecoveryCannotObserve}
      - {eval_time: 3m, alertname: SiteRecoveryCannotObserve}
      - eval_time: 2m
        alertname: SiteRecoveryCannotObserve
        exp_alerts:
          - exp_labels: {severity: critical, tenant: prod}
            exp_annotations:
              summary: "The control plane cannot observe the sites of deployment prod, so it would not notice a site loss."
              description: "Check Kafka and the quorum cluster. To see the cause, run: pgctl status"
              runbook: docs/runbook.md#when-the-quorum-cluster-or-kafka-is-lost
              console: "/deployments/prod"
