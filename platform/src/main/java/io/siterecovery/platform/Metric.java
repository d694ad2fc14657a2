package io.siterecovery.platform;

import java.util.List;
import java.util.Locale;

/**
 * All metrics of Site Recovery. {@link Meters} creates them from this table, and the documentation
 * is generated from it. No metric has a label for a VM, a group or a failover, so the number of
 * deployments limits the number of series.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are List.of.
public enum Metric {
  GROUPS(
      "site_recovery_groups",
      Kind.GAUGE,
      "protection groups by validation state; a group that exists at both sites is counted once",
      Label.TENANT,
      Label.STATE),
  GROUPS_HEALTH(
      "site_recovery_groups_replication",
      Kind.GAUGE,
      "protection groups by replication health",
      Label.TENANT,
      Label.HEALTH),
  GROUPS_EMERGENCY(
      "site_recovery_groups_emergency",
      Kind.GAUGE,
      "protection groups by readiness for an emergency failover",
      Label.TENANT,
      Label.READINESS),
  GROUPS_STANDBY_LOSS(
      "site_recovery_groups_standby_loss",
      Kind.GAUGE,
      "protection groups by the effect of losing the standby site or the replication link",
      Label.TENANT,
      Label.OUTCOME),
  GROUPS_RISK_UNKNOWN(
      "site_recovery_groups_data_at_risk_unknown",
      Kind.GAUGE,
      "protection groups whose data at risk has no known upper bound",
      Label.TENANT),
  DATA_AT_RISK_BYTES(
      "site_recovery_data_at_risk_bytes",
      Kind.GAUGE,
      "measured bytes not yet replicated to the standby site: the sum of `status.dataAtRisk` over all groups; NaN instead of 0 if any group's value is unknown",
      Label.TENANT),
  DATA_AT_RISK_SECONDS(
      "site_recovery_data_at_risk_seconds",
      Kind.GAUGE,
      "time since the most lagging group was last in sync; 0 if all groups are in sync, NaN if unknown",
      Label.TENANT),
  GROUPS_TESTED(
      "site_recovery_groups_tested",
      Kind.GAUGE,
      "protection groups by test failover status",
      Label.TENANT,
      Label.PROOF),
  PROOF_AGE(
      "site_recovery_proof_age_seconds",
      Kind.GAUGE,
      "age of the oldest last successful test failover among all groups; 0 if no group has been tested",
      Label.TENANT),
  FAILOVERS(
      "site_recovery_failovers",
      Kind.COUNTER,
      "finished failovers",
      Label.TENANT,
      Label.TYPE,
      Label.RESULT),
  LAST_FAILED_FAILOVER(
      "site_recovery_last_failed_failover_timestamp_seconds",
      Kind.GAUGE,
      "when the last failed failover ended, as Unix time; absent if none is known. Dry runs do not count",
      Label.TENANT,
      Label.TYPE),
  FALLBACKS(
      "site_recovery_fallbacks",
      Kind.COUNTER,
      "VM starts and stops that could not use the intended method; each has a Warning Event",
      Label.TENANT,
      Label.FALLBACK),
  RECONCILES(
      "site_recovery_reconciles",
      Kind.COUNTER,
      "reconciliations, whether or not they changed anything",
      Label.TENANT),
  RECONCILE_ERRORS(
      "site_recovery_reconcile_errors",
      Kind.COUNTER,
      "failed reconciliations, which are retried; write conflicts are not counted",
      Label.TENANT,
      Label.CAUSE),
  STEP_SECONDS(
      "site_recovery_failover_step_seconds",
      Kind.SUMMARY,
      "time that finished failovers spent in each step",
      Label.TENANT,
      Label.STEP),
  POISON_RECORDS(
      "site_recovery_poison_records",
      Kind.COUNTER,
      "Kafka records that match no schema",
      Label.TENANT,
      Label.TOPIC),
  QUEUE_DEPTH(
      "site_recovery_queue_depth",
      Kind.GAUGE,
      "records read from a topic but not yet processed; reading pauses at 1,000",
      Label.TENANT,
      Label.TOPIC),
  CREDENTIAL_AGE(
      "site_recovery_credential_age_seconds",
      Kind.GAUGE,
      "time since the Secret with the active kubeconfig was last modified",
      Label.TENANT,
      Label.SITE),
  CREDENTIAL_EXPIRY(
      "site_recovery_credential_expiry_seconds",
      Kind.GAUGE,
      "time until the token or certificate of the active kubeconfig expires; absent if it states no expiry",
      Label.TENANT,
      Label.SITE),
  CREDENTIAL_REJECTED(
      "site_recovery_credential_rejected",
      Kind.GAUGE,
      "1 while the site's API server rejects the active kubeconfig, otherwise 0",
      Label.TENANT,
      Label.SITE),
  KAFKA_CREDENTIAL_AGE(
      "site_recovery_kafka_credential_age_seconds",
      Kind.GAUGE,
      "time since a Kafka user's password was last rotated; exported by the tenant-manager",
      Label.TENANT,
      Label.SECRET),
  TENANTS_RUNNING(
      "site_recovery_tenants_running", Kind.GAUGE, "deployments that this instance runs"),
  ALLOCATED_BYTES(
      "site_recovery_allocated_bytes",
      Kind.COUNTER,
      "heap memory that this instance has allocated"),
  PARTITIONS_HELD(
      "site_recovery_partitions_held",
      Kind.GAUGE,
      "partitions of `site-recovery.tenants` assigned to this instance"),
  ALL_GROUPS(
      "site_recovery_all_groups",
      Kind.GAUGE,
      "`site_recovery_groups` summed over this instance's deployments",
      Label.STATE),
  ALL_GROUPS_HEALTH(
      "site_recovery_all_groups_replication",
      Kind.GAUGE,
      "`site_recovery_groups_replication` summed over this instance's deployments",
      Label.HEALTH),
  ALL_DATA_AT_RISK_BYTES(
      "site_recovery_all_data_at_risk_bytes",
      Kind.GAUGE,
      "`site_recovery_data_at_risk_bytes` summed over this instance's deployments"),
  ALL_DATA_AT_RISK_SECONDS(
      "site_recovery_all_data_at_risk_seconds",
      Kind.GAUGE,
      "maximum `site_recovery_data_at_risk_seconds` on this instance"),
  ALL_GROUPS_TESTED(
      "site_recovery_all_groups_tested",
      Kind.GAUGE,
      "`site_recovery_groups_tested` summed over this instance's deployments",
      Label.PROOF),
  ALL_PROOF_AGE(
      "site_recovery_all_proof_age_seconds",
      Kind.GAUGE,
      "maximum `site_recovery_proof_age_seconds` on this instance"),
  ALL_STEP_SECONDS(
      "site_recovery_all_failover_step_seconds",
      Kind.SUMMARY,
      "time that finished failovers spent in each step, including removed deployments",
      Label.STEP),
  ALL_POISON_RECORDS(
      "site_recovery_all_poison_records",
      Kind.COUNTER,
      "Kafka records that match no schema, including removed deployments"),
  ALL_QUEUE_DEPTH(
      "site_recovery_all_queue_depth",
      Kind.GAUGE,
      "`site_recovery_queue_depth` summed over the topics that this instance reads"),
  ALL_CREDENTIAL_AGE(
      "site_recovery_all_credential_age_seconds",
      Kind.GAUGE,
      "maximum `site_recovery_credential_age_seconds` on this instance"),
  ALL_KAFKA_CREDENTIAL_AGE(
      "site_recovery_all_kafka_credential_age_seconds",
      Kind.GAUGE,
      "maximum `site_recovery_kafka_credential_age_seconds`; exported by the tenant-manager"),
  ALL_FAILOVERS(
      "site_recovery_all_failovers",
      Kind.COUNTER,
      "finished failovers, including removed deployments",
      Label.TYPE,
      Label.RESULT),
  RUNS(
      "site_recovery_runs",
      Kind.COUNTER,
      "finished recovery runs",
      Label.TENANT,
      Label.TYPE,
      Label.RESULT),
  RUNS_WAITING(
      "site_recovery_runs_waiting",
      Kind.GAUGE,
      "recovery runs that are waiting for a decision",
      Label.TENANT),
  PLANS("site_recovery_plans", Kind.GAUGE, "recovery plans", Label.TENANT, Label.OBJECTIVE),
  UNPROTECTED_VMS(
      "site_recovery_unprotected_vms",
      Kind.GAUGE,
      "VMs that would not fail over, as `pgctl list unprotected` shows them; counted every 15 seconds",
      Label.TENANT,
      Label.REASON),
  FINDINGS(
      "site_recovery_findings",
      Kind.GAUGE,
      "findings, as `pgctl status` shows them; a series appears with its first finding",
      Label.TENANT,
      Label.SEVERITY,
      Label.FINDING),
  NODE_DOWN_VMS(
      "site_recovery_node_down_vms",
      Kind.GAUGE,
      "protected VMs that are down with a node; a series appears when its node first fails",
      Label.TENANT,
      Label.NODE),
  SITE_STATUS(
      "site_recovery_site_status",
      Kind.GAUGE,
      "1 for the current status of the site, 0 for the others",
      Label.TENANT,
      Label.SITE,
      Label.STATUS),
  POOL_FREE_RATIO(
      "site_recovery_storage_pool_free_ratio",
      Kind.GAUGE,
      "free part of each LINSTOR storage pool that holds a replica of the deployment, from 0 to 1; NaN while it cannot be read",
      Label.TENANT,
      Label.SITE,
      Label.NODE,
      Label.POOL,
      Label.SPACE);

  /** The type of a metric. */
  public enum Kind {
    GAUGE,
    COUNTER,
    SUMMARY
  }

  /** A label of a metric. */
  @SuppressWarnings("ImmutableEnumChecker")
  public enum Label {
    TENANT("the deployment; empty for topics and credentials of a physical cluster"),
    TOPIC("a topic of the deployment or of a physical cluster"),
    SITE("the cluster's role", "primary", "dr"),
    SECRET(
        "the Secret with the user and its password: `kafka-controller`, `kafka-reader`, or"
            + " `site-<id>-agents` in the platform's namespace"),
    STATE("`status.state`; unknown until it is set", "Active", "Failed", "unknown"),
    HEALTH("`status.replicationHealth`", "Healthy", "Degraded", "Unknown"),
    READINESS(
        "reason of the `ReadyForEmergency` condition; Unknown if the condition's status is Unknown",
        "Unattended",
        "ConfirmationNeeded",
        "DataAtRisk",
        "NotRecoverable",
        "Unknown"),
    OUTCOME(
        "reason of the `ToleratesStandbyLoss` condition; Unknown if the condition's status is Unknown",
        "ProductionContinues",
        "ProductionFreezes",
        "Unknown"),
    PROOF(
        "reason of the `Tested` condition; none if the group has neither a test nor a schedule",
        "Proven",
        "Old",
        "Failed",
        "NeverTested",
        "InvalidSchedule",
        "none"),
    OBJECTIVE(
        "reason of the `MeetsObjective` condition; none if the plan has no `rtoSeconds`",
        "WithinObjective",
        "OverObjective",
        "TooFewSamples",
        "Invalid",
        "none"),
    REASON(
        "why a VM is not protected; Exempt if it has the annotation `unprotected-because`",
        "NoGroup",
        "NotReplicated",
        "Ambiguous",
        "OverLimit",
        "Exempt"),
    TYPE("the type of failover or run", "planned", "emergency", "dry-run"),
    RESULT("the final state of the failover or run", "Completed", "Failed"),
    FALLBACK(
        "reason of the Event",
        "QuiesceFailed",
        "UnfreezeFailed",
        "StartRequestFailed",
        "StartRequestNotCancelled",
        "MigrationCheckSkipped"),
    CAUSE(
        "api: a call to an API server failed; internal: anything else, logged with its stack trace",
        "api",
        "internal"),
    STEP(
        "`status.step`",
        "CheckingSafety",
        "Closing",
        "StoppingVMs",
        "Proving",
        "AwaitingOperator",
        "Granting",
        "RemovingTaints",
        "StartingVMs",
        "RollingBack"),
    SEVERITY("the severity of a finding", "Critical", "Warning", "Info"),
    FINDING("in `site_recovery_findings`, the reason of a finding"),
    STATUS(
        "the status of a site",
        "Healthy",
        "ApiOnlyDown",
        "LinkDown",
        "SiteDown",
        "AgentsDown",
        "NoDrbd",
        "Unknown"),
    NODE("the name of a node"),
    POOL("the name of a storage pool in LINSTOR; empty while it is not known"),
    SPACE("the part of a storage pool; only thin LVM has metadata", "data", "metadata");

    /** Replaces a value that the label does not allow. */
    static final String OTHER = "other";

    private final String meaning;
    private final List<String> words;

    Label(String meaning, String... words) {
      this.meaning = meaning;
      this.words = List.of(words);
    }

    public String key() {
      return (this == FINDING ? REASON : this).name().toLowerCase(Locale.ROOT);
    }

    public String meaning() {
      return meaning;
    }

    /** The allowed values; empty if the label holds names, such as deployment names. */
    public List<String> words() {
      return words;
    }

    /** The value if the label allows it, otherwise {@link #OTHER}. */
    String bounded(String value) {
      return words.isEmpty() || words.contains(value) ? value : OTHER;
    }
  }

  private final String meterName;
  private final Kind kind;
  private final String description;
  private final List<Label> labels;

  Metric(String meterName, Kind kind, String description, Label... labels) {
    this.meterName = meterName;
    this.kind = kind;
    this.description = description;
    this.labels = List.of(labels);
  }

  /** Name in the registry. Prometheus appends {@code _total} to the name of a counter. */
  public String meterName() {
    return meterName;
  }

  public Kind kind() {
    return kind;
  }

  public String description() {
    return description;
  }

  public List<Label> labels() {
    return labels;
  }

  /** Names of the series in a scrape. */
  public List<String> prometheusNames() {
    return switch (kind) {
      case GAUGE -> List.of(meterName);
      case COUNTER -> List.of(meterName + "_total");
      case SUMMARY -> List.of(meterName + "_count", meterName + "_sum", meterName + "_max");
    };
  }
}
