package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import io.siterecovery.model.ProtectionGroupStatusMemberStatusBuilder;
import io.siterecovery.model.ProtectionGroupStatusVolumeStatusBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotAdviceTest {

  @ParameterizedTest
  @CsvSource({
    "True, Current, without the later writes",
    "Unknown, Unverified, whether LINSTOR still has that snapshot at this site"
  })
  void a_snapshot_is_promised_only_if_linstor_has_confirmed_it(
      String status, String reason, String advice) {
    MemberStatus vm =
        ProtectionGroupStatusMemberStatusBuilder.builder()
            .name("vm")
            .state("LeftBehind")
            .volumes(
                List.of(
                    ProtectionGroupStatusVolumeStatusBuilder.builder()
                        .pvc("root")
                        .drbdResource("r0")
                        .volume(0)
                        .localDisk("Inconsistent")
                        .build()))
            .snapshots(List.of(NOW))
            .build();
    Condition condition = new Condition("SnapshotsCurrent", status, reason, "", null, null);
    ReportedGroup group =
        new ReportedGroup(
            GROUP,
            ProtectionGroupStatusBuilder.builder().conditions(List.of(condition)).build(),
            null);

    Finding finding =
        SnapshotAdvice.addTo(
            FindingType.NOT_RECOVERABLE.raise(group.subject(), "lost"), group, Stream.of(vm));

    assertThat(finding.details()).singleElement().asString().endsWith(advice);
  }
}
