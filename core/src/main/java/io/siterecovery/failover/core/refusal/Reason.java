package io.siterecovery.failover.core.refusal;

import java.util.Arrays;
import java.util.Optional;

/** The machine-readable reason of a refusal. The values are released API. */
public enum Reason {
  ALREADY_EXISTS("AlreadyExists"),
  ALREADY_THERE("AlreadyThere"),
  AMBIGUOUS_GROUP("AmbiguousGroup"),
  API_ONLY_DOWN("ApiOnlyDown"),
  APPROVAL_NEEDED("ApprovalNeeded"),
  BETWEEN_SITES("BetweenSites"),
  BUSY("Busy"),
  CANCELLED("Cancelled"),
  CANNOT_ATTACH("CannotAttach"),
  CONFIRMATION_NEEDED("ConfirmationNeeded"),
  CREDENTIAL_REJECTED("CredentialRejected"),
  DATA_NOT_PROVEN("DataNotProven"),
  DEFINITIONS_MISSING("DefinitionsMissing"),
  FROZEN("Frozen"),
  GROUP_FAILED("GroupFailed"),
  HOLD_EXPIRED("HoldExpired"),
  HOLDER_CHANGED("HolderChanged"),
  HOST_LOST("HostLost"),
  KAFKA_UNAVAILABLE("KafkaUnavailable"),
  LEFTOVER_PRIMARY("LeftoverPrimary"),
  LINSTOR_UNAVAILABLE("LinstorUnavailable"),
  LOCK_HELD("LockHeld"),
  LOCK_LOST("LockLost"),
  MANUAL_ACTION_REQUIRED("ManualActionRequired"),
  NAME_TOO_LONG("NameTooLong"),
  NAME_USED("NameUsed"),
  NEVER_SAFE("NeverSafe"),
  SNAPSHOT_REFUSED("SnapshotRefused"),
  NO_FIT_NODE("NoFitNode"),
  NO_MEMBERS("NoMembers"),
  INSUFFICIENT_CAPACITY("InsufficientCapacity"),
  NOT_ACTIVE_SITE("NotActiveSite"),
  NOT_ANSWERING("NotAnswering"),
  NOT_CONNECTED("NotConnected"),
  NOT_SILENT_FOR_SURE("NotSilentForSure"),
  OTHER_DISK("OtherDisk"),
  OTHER_NAMESPACE("OtherNamespace"),
  OWNERSHIP_GONE("OwnershipGone"),
  PREEMPTED("Preempted"),
  REPLICATION_NOT_HEALTHY("ReplicationNotHealthy"),
  REPROTECTING("Reprotecting"),
  SNAPSHOT_RUNNING("SnapshotRunning"),
  SOURCE_DID_NOT_STOP("SourceDidNotStop"),
  SOURCE_LOST("SourceLost"),
  SOURCE_NOT_FENCED("SourceNotFenced"),
  STALE("Stale"),
  TAINTS_NOT_CHECKED("TaintsNotChecked"),
  TARGET_DID_NOT_START("TargetDidNotStart"),
  TIMED_OUT("TimedOut"),
  UNCLAIMED("Unclaimed"),
  UNKNOWN_CLUSTER("UnknownCluster"),
  UNKNOWN_GROUP("UnknownGroup"),
  UNSAFE_TO_REMOVE_TAINTS("UnsafeToRemoveTaints"),
  VMI_TERMINATING("VmiTerminating"),
  VOLUME_ATTACHED("VolumeAttached");

  private final String value;

  Reason(String value) {
    this.value = value;
  }

  /** Empty for the reason of a group's condition, or one that another release stored. */
  public static Optional<Reason> parse(String value) {
    return Arrays.stream(values()).filter(reason -> reason.value.equals(value)).findFirst();
  }

  /** The value in conditions and events. */
  public String value() {
    return value;
  }
}
