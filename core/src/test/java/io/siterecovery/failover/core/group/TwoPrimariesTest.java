package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.group.status.GroupReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TwoPrimariesTest extends GroupScene {

  TwoPrimariesTest() {
    settled();
  }

  @Test
  void a_site_that_does_not_enforce_the_fence_blocks_only_planned_failovers() {
    target.fenceHolds = Optional.of(false);

    assertThat(ready())
        .startsWith("cluster2 does not enforce the fence")
        .contains("--feature-gates=ValidatingAdmissionPolicy=true", "--runtime-config=");
    assertThat(new GroupReport(observe()).preflightInput(Optional.of(TARGET), true).refused())
        .isEmpty();
  }

  @Test
  void a_disk_that_a_pod_holds_open_at_the_standby_site_is_reported() {
    SampleReplica active = new SampleReplica(SOURCE, "n1", "n2");
    SampleReplica standby = new SampleReplica(TARGET, "n2", "n1");
    active.role = Role.PRIMARY;
    active.open = true;
    standby.to("n1").role = Role.PRIMARY;
    assertThat(secondPrimaries(active, standby)).isEmpty();

    standby.role = Role.PRIMARY;
    standby.open = true;
    assertThat(secondPrimaries(active, standby))
        .singleElement()
        .asString()
        .endsWith(
            "is open on n2. To find the pod, run on cluster2: kubectl get pods -n production --field-selector spec.nodeName=n2");
  }

  private List<String> secondPrimaries(SampleReplica active, SampleReplica standby) {
    replication = replication(active.report(), standby.report());
    return requireNonNull(statuses().getFirst().status().findings()).stream()
        .filter(finding -> finding.reason().equals("SecondPrimary"))
        .flatMap(finding -> finding.details().stream())
        .toList();
  }

  private String ready() {
    return String.valueOf(condition(statuses().getFirst(), "ReadyForFailover").message());
  }
}
