package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.SiteDrill.NAMESPACE;
import static io.siterecovery.tests.failover.SiteDrill.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The active site is lost while the other one is still being resynced. */
@Tag("data-loss")
class ResyncLossE2E {
  private static final String VM = "tiebreaker-primary";

  @Test
  void the_inconsistent_disk_is_named_and_force_does_not_start_its_vm() {
    try (SiteDrill drill = new SiteDrill(List.of(VM))) {
      FailoverWorld in = drill.in;
      PgctlPrompt pgctl = new PgctlPrompt(in.world);
      drill.protect();
      drill.drbd.resyncRate(1);
      in.world.powerOff("cluster2");
      awaitStatus(in.primary, "{.status.dataAtRisk.bytes}", "[1-9]\\d+");
      awaitGrowthOfDataAtRisk(in.primary);
      in.world.powerOn("cluster2");
      awaitStatus(in.dr, "{.status.virtualMachines[0].volumes[0].localDisk}", "Inconsistent");
      in.world.powerOff("cluster1");

      eventually(() ->
          assertThat(pgctl.type("status").text())
              .contains("cluster1 is down", VM + "-disk is Inconsistent"));
      Kubectl.Answer forced =
          pgctl.type("failover --all --from cluster1 --emergency --force --yes --accept-loss");
      assertThat(forced.text()).contains(VM + "-disk", "Inconsistent");
      assertThat(forced.code()).isNotZero();
      assertThat(SiteDrill.running(in.dr)).isEmpty();
    }
  }

  /** The first increases can arrive with other changes of the site's loss. The last one cannot. */
  private static void awaitGrowthOfDataAtRisk(Kubectl site) {
    Set<String> reported = new HashSet<>();
    eventually(() -> {
      reported.add(site.field("pg", VM, NAMESPACE, "{.status.dataAtRisk.bytes}"));
      assertThat(reported).hasSizeGreaterThan(3);
    });
  }

  private static void awaitStatus(Kubectl site, String path, String pattern) {
    eventually(() -> assertThat(site.field("pg", VM, NAMESPACE, path)).matches(pattern));
  }
}
