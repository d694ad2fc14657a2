package io.siterecovery.failover.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotRefusalsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "is forbidden: exceeded quota: q, requested: count/virtualmachinesnapshots.snapshot.kubevirt.io=1 | or lower keep",
        "is forbidden: User \"cp\" cannot create resource \"virtualmachinesnapshots\" | roles in deploy/",
        "is forbidden: ValidatingAdmissionPolicy p denied request: not this VM | not this VM"
      })
  void only_a_missing_permission_is_blamed_on_the_roles(String refusal, String advice) {
    assertThat(ScheduledSnapshots.explained(new KubernetesFailure(Reason.FORBIDDEN, 403, refusal)))
        .startsWith(refusal)
        .endsWith(advice);
  }
}
