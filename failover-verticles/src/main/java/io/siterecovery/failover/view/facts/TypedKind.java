package io.siterecovery.failover.view.facts;

import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicyStatus;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;

/**
 * A kind of custom resource with the records of its spec and status. There is no registry, so a
 * capability can declare the type of a new kind itself.
 */
public record TypedKind<S extends Record, T extends Record>(
    ResourceKind kind, Class<S> spec, Class<T> status) {

  public static final TypedKind<ProtectionGroupSpec, ProtectionGroupStatus> PROTECTION_GROUP =
      new TypedKind<>(
          ResourceKind.PROTECTION_GROUP, ProtectionGroupSpec.class, ProtectionGroupStatus.class);
  public static final TypedKind<FailoverSpec, FailoverStatus> FAILOVER =
      new TypedKind<>(ResourceKind.FAILOVER, FailoverSpec.class, FailoverStatus.class);
  public static final TypedKind<TestFailoverSpec, TestFailoverStatus> TEST_FAILOVER =
      new TypedKind<>(ResourceKind.TEST_FAILOVER, TestFailoverSpec.class, TestFailoverStatus.class);
  public static final TypedKind<ProtectionZoneSpec, ProtectionZoneStatus> PROTECTION_ZONE =
      new TypedKind<>(
          ResourceKind.PROTECTION_ZONE, ProtectionZoneSpec.class, ProtectionZoneStatus.class);
  public static final TypedKind<ProtectionRequestSpec, ProtectionRequestStatus> PROTECTION_REQUEST =
      new TypedKind<>(
          ResourceKind.PROTECTION_REQUEST,
          ProtectionRequestSpec.class,
          ProtectionRequestStatus.class);
  public static final TypedKind<DrbdReplicationPolicySpec, DrbdReplicationPolicyStatus>
      DRBD_REPLICATION_POLICY =
          new TypedKind<>(
              ResourceKind.DRBD_REPLICATION_POLICY,
              DrbdReplicationPolicySpec.class,
              DrbdReplicationPolicyStatus.class);
  public static final TypedKind<DrbdVolumeSpec, DrbdVolumeStatus> DRBD_VOLUME =
      new TypedKind<>(ResourceKind.DRBD_VOLUME, DrbdVolumeSpec.class, DrbdVolumeStatus.class);
  public static final TypedKind<RecoveryPlanSpec, RecoveryPlanStatus> RECOVERY_PLAN =
      new TypedKind<>(ResourceKind.RECOVERY_PLAN, RecoveryPlanSpec.class, RecoveryPlanStatus.class);
  public static final TypedKind<RecoveryRunSpec, RecoveryRunStatus> RECOVERY_RUN =
      new TypedKind<>(ResourceKind.RECOVERY_RUN, RecoveryRunSpec.class, RecoveryRunStatus.class);
  public static final TypedKind<RecoveryDecisionSpec, RecoveryDecisionStatus> RECOVERY_DECISION =
      new TypedKind<>(
          ResourceKind.RECOVERY_DECISION, RecoveryDecisionSpec.class, RecoveryDecisionStatus.class);
}
