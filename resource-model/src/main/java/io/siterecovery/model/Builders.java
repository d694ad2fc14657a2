package io.siterecovery.model;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Lists the records for which the compiler generates a builder, such as {@code
 * FailoverSpecBuilder}. A record with a builder can gain an optional component without a change to
 * its callers.
 *
 * <p>The options turn off what is not needed. {@code build()} fails if a component is null that is
 * not {@code @Nullable}.
 */
@RecordBuilder.Include({
  DrbdVolumeSpec.class,
  DrbdVolumeStatus.class,
  FailoverSpec.class,
  FailoverStatus.class,
  FailoverStatus.DataLoss.class,
  FailoverStatus.MemberProgress.class,
  FailoverStatus.Operation.class,
  Finding.class,
  Finding.Action.class,
  GroupOutcome.class,
  GroupOwnershipSpec.class,
  KeptNetworks.class,
  PlanOutcome.class,
  ProtectionGroupSpec.class,
  ProtectionGroupSpec.Member.class,
  ProtectionGroupSpec.SnapshotSchedule.class,
  ProtectionGroupSpec.TestSchedule.class,
  ProtectionGroupStatus.class,
  ProtectionGroupStatus.DivergedData.class,
  ProtectionGroupStatus.LastTest.class,
  ProtectionGroupStatus.MemberStatus.class,
  ProtectionGroupStatus.VolumeStatus.class,
  ProtectionRequestStatus.class,
  ProtectionZoneSpec.class,
  ProtectionZoneStatus.class,
  ProtectionZoneStatus.SiteStatus.class,
  RecoveryDecisionSpec.class,
  RecoveryPlanSpec.class,
  RecoveryPlanSpec.Stage.class,
  RecoveryPlanSpec.Step.class,
  RecoveryPlanStatus.class,
  RecoveryRunSpec.class,
  RecoveryRunStatus.class,
  RecoveryRunStatus.Decision.class,
  RecoveryRunStatus.Step.class,
  RunReport.class,
  TestFailoverSpec.class,
  TestFailoverSpec.Probe.class,
  TestFailoverStatus.class,
  TestFailoverStatus.Machine.class,
  TestFailoverStatus.Report.class
})
@RecordBuilder.Options(
    addStaticBuilder = false,
    enableGetters = false,
    enableWither = false,
    interpretNotNulls = true,
    defaultNotNull = true)
final class Builders {
  private Builders() {}
}
