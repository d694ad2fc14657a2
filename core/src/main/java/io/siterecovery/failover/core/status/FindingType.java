package io.siterecovery.failover.core.status;

import io.siterecovery.common.DirectRelease;
import io.siterecovery.model.Finding;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The types of findings, in the order in which a user needs them. Critical is for VMs that are
 * down, or may be for all we know, and for data that is being lost now. If risks were red too, a
 * successful recovery would look like the outage.
 */
enum FindingType {

  // Nothing else is known.
  QUORUM_UNREACHABLE("QuorumUnreachable", Finding.CRITICAL),
  KAFKA_UNAVAILABLE("KafkaUnavailable", Finding.CRITICAL),

  // VMs are down, or cannot write. The steps that continue a recovery come first.
  SITE_DOWN("SiteDown", Finding.CRITICAL),
  HOST_LOST("HostLost", Finding.CRITICAL, Trait.BLOCKS),
  RUN_WAITING("RunWaiting", Finding.CRITICAL),
  AWAITING_OPERATOR("AwaitingOperator", Finding.CRITICAL),
  CANNOT_WRITE("CannotWrite", Finding.CRITICAL, Trait.BLOCKS),
  FAILOVER_HELD("FailoverHeld", Finding.CRITICAL),
  LEFT_BETWEEN("LeftBetween", Finding.CRITICAL, Trait.BLOCKS),
  LEFT_BEHIND("LeftBehind", Finding.CRITICAL, Trait.BLOCKS),
  NOT_RUNNING("NotRunning", Finding.CRITICAL),

  // A recovery would fail.
  SPLIT_BRAIN_SUSPECTED("SplitBrainSuspected", Finding.CRITICAL, Trait.BLOCKS),
  SECOND_PRIMARY("SecondPrimary", Finding.WARNING, Trait.BLOCKS),
  RETURNING("Returning", Finding.WARNING),
  REPLICA_NODE_LOST("ReplicaNodeLost", Finding.WARNING, Trait.BLOCKS),
  REPLICA_NODE_DRAINED("ReplicaNodeDrained", Finding.WARNING, Trait.BLOCKS),
  OUT_OF_SERVICE("OutOfService", Finding.WARNING, Trait.BLOCKS),
  CREDENTIAL_REJECTED("CredentialRejected", Finding.WARNING),
  API_ONLY_DOWN("ApiOnlyDown", Finding.WARNING),
  LINK_DOWN("LinkDown", Finding.WARNING),
  AGENTS_DOWN("AgentsDown", Finding.WARNING),
  NO_DRBD("NoDrbd", Finding.WARNING),
  UNKNOWN("Unknown", Finding.CRITICAL),
  NOT_REPLICATED("NotReplicated", Finding.WARNING, Trait.BLOCKS, Trait.SYMPTOM),
  NOT_ANSWERING("NotAnswering", Finding.WARNING, Trait.SYMPTOM),
  FROZEN(DirectRelease.FROZEN, Finding.WARNING, Trait.BLOCKS),
  VALIDATION_FAILED("ValidationFailed", Finding.WARNING, Trait.BLOCKS),
  UNCLAIMED("Unclaimed", Finding.WARNING, Trait.BLOCKS),
  NOT_RECOVERABLE("NotRecoverable", Finding.WARNING, Trait.BLOCKS),
  WRITES_PAUSED("WritesPaused", Finding.WARNING, Trait.BLOCKS),
  STAND_ALONE("StandAlone", Finding.WARNING, Trait.BLOCKS),
  REPLICAS_DIFFER("ReplicasDiffer", Finding.CRITICAL, Trait.BLOCKS),

  // Risks.
  RECOVERY_POINT_MISSED("RecoveryPointMissed", Finding.CRITICAL),
  POOL_LOW("StoragePoolLow", Finding.WARNING),
  NEW_DISKS("NewDisks", Finding.WARNING),
  NO_SECOND_REPLICA("NoSecondReplica", Finding.WARNING, Trait.BLOCKS),
  CHECKING("Checking", Finding.WARNING),
  STATE_UNKNOWN("StateUnknown", Finding.WARNING, Trait.SYMPTOM),
  NOT_REACHABLE("NotReachable", Finding.WARNING),
  RAN_AT_BOTH_SITES("RanAtBothSites", Finding.WARNING),
  LAST_COPY("LastCopy", Finding.WARNING),
  REPLICA_TERMINATING("ReplicaTerminating", Finding.WARNING),
  CREDENTIAL_EXPIRES("CredentialExpires", Finding.WARNING),
  UNPROTECTED_DISK("UnprotectedDisk", Finding.WARNING),
  REPLICAS_REBUILT("ReplicasRebuilt", Finding.WARNING, Trait.BLOCKS),

  /** Its findings take the reason of the condition that says why. */
  NOT_READY("NotReady", Finding.WARNING, Trait.BLOCKS, Trait.SYMPTOM),
  PRODUCTION_FREEZES("ProductionFreezes", Finding.WARNING, Trait.SYMPTOM),
  POWER_CONTESTED("PowerContested", Finding.WARNING),
  MIGRATED_AWAY("MigratedAway", Finding.WARNING),
  DRIFTED("Drifted", Finding.WARNING, Trait.SYMPTOM),
  UNSAFE_STORAGE_CLASS("UnsafeStorageClass", Finding.WARNING, Trait.SYMPTOM),
  REPLICATION_MISMATCH("ReplicationMismatch", Finding.WARNING, Trait.SYMPTOM),
  NO_RECENT_SNAPSHOT("NoRecentSnapshot", Finding.WARNING, Trait.SYMPTOM),
  POOL_UNKNOWN("StoragePoolUnknown", Finding.WARNING),
  NOT_TESTED("NotTested", Finding.WARNING),
  PLAN_INVALID("PlanInvalid", Finding.WARNING),
  OVER_OBJECTIVE("OverObjective", Finding.WARNING),
  DEPLOYMENT_PROBLEM("DeploymentProblem", Finding.WARNING),
  MAINTENANCE("Maintenance", Finding.WARNING),
  LIMIT_REACHED("LimitReached", Finding.WARNING),
  UNPROTECTED("Unprotected", Finding.WARNING),
  SITE_WARNING("SiteWarning", Finding.WARNING),

  // Advice.
  IN_OPERATION("InOperation", Finding.INFO),
  EARLIER_CRASH("EarlierCrash", Finding.INFO),
  FAILBACK_PENDING("FailbackPending", Finding.INFO, Trait.SYMPTOM),
  LOST_FOR_GOOD("LostForGood", Finding.INFO),
  CONFIRMATION_NEEDED("ConfirmationNeeded", Finding.INFO, Trait.SYMPTOM),
  NEVER_TESTED("NeverTested", Finding.INFO, Trait.SYMPTOM),
  UNUSED_DISKS("UnusedDisks", Finding.INFO);

  private enum Trait {
    /** The group is not ready, and neither is a plan that includes it. */
    BLOCKS,
    /** It follows from an unhealthy site or can wait for it, so the site's finding replaces it. */
    SYMPTOM
  }

  private static final Map<String, FindingType> BY_REASON =
      Stream.of(values()).collect(Collectors.toMap(type -> type.reason, type -> type));

  final String reason;
  final String severity;
  final boolean blocks;
  final boolean symptom;

  FindingType(String reason, String severity, Trait... traits) {
    this.reason = reason;
    this.severity = severity;
    this.blocks = List.of(traits).contains(Trait.BLOCKS);
    this.symptom = List.of(traits).contains(Trait.SYMPTOM);
  }

  static FindingType of(Finding finding) {
    FindingType type = of(finding.reason());
    // A group that is merely not ready can have this reason too.
    return type == HOST_LOST && !finding.severity().equals(Finding.CRITICAL) ? NOT_READY : type;
  }

  static FindingType of(String reason) {
    return BY_REASON.getOrDefault(reason, NOT_READY);
  }

  Finding raise(Finding.@Nullable Subject about, String message) {
    return Finding.of(severity, reason, about, message);
  }

  /** For a type whose severity depends on whether VMs are down. */
  Finding raise(Finding.@Nullable Subject about, String message, boolean areDown) {
    return Finding.of(areDown ? Finding.CRITICAL : Finding.WARNING, reason, about, message);
  }
}
