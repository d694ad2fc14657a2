package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A tool starts VMs on the source before, during and after the move. */
@Tag("failover")
class HostileToolE2E {

  private static final String MIGRATION =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: away, namespace: production}
      spec: {vmiName: app-server-1, sendTo: {migrationID: a, connectURL: "cluster9:443"}}
      """;

  /** The test deletes the admission policy that fences all groups. */
  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart()
          .spoiling()
          .requiring(vmsFor("production", "production-app", "app-server-1", "app-server-2"));

  private final FailoverWorld in;

  HostileToolE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void never_gets_a_second_running_vm() {
    in.primary.apply(
        group(CANONICAL, "production", "production-app", "app-server-1", "app-server-2"));
    healthy(in.primary, "production", "production-app");
    assertThat(migrated(MIGRATION))
        .contains("app-server-1 belongs to ProtectionGroup production-app");
    assertThat(migrated(MIGRATION.replaceFirst("sendTo.*", "}"))).contains("created");
    assertThat(migrated(MIGRATION.replace("app-server-1", "of-no-group"))).contains("created");
    moveUnderFire("fought");
    healthy(in.dr, "production", "production-app");
    in.dr.apply(failover(CANONICAL, "production", "back", "production-app", "cluster1"));
    completes(in.dr, "production", "back");

    in.primary.ok("delete", "validatingadmissionpolicy", "site-recovery-fence-prod");
    moveUnderFire("restored");

    in.dr.ok("delete", "validatingadmissionpolicybinding", "site-recovery-fence-prod");
    in.dr.ok(
        "wait",
        "--for=create",
        "validatingadmissionpolicybinding/site-recovery-fence-prod",
        "--timeout=120s");
  }

  private String migrated(String manifest) {
    return in.primary.feed(manifest, "apply", "--dry-run=server", "-f", "-").text();
  }

  /** Repeats the order if it was refused because the tool had just deleted the VM. */
  private void moveUnderFire(String name) {
    try (HostileTool tool = new HostileTool(in.primary)) {
      String request = name;
      int attempts = 1;
      while (!accepted(request)) {
        assertThat(++attempts).as("orders refused").isLessThan(20);
        request = name + "-" + attempts;
      }
      completes(in.primary, "production", request);
      tool.hasTried(10);
    }
  }

  private boolean accepted(String name) {
    AtomicBoolean accepted = new AtomicBoolean();
    in.at(
        "Closing|Failed",
        "cluster1.production." + name,
        () -> in.primary.apply(failover(CANONICAL, "production", name, "production-app", "dr")),
        () -> {
          String message =
              in.quorum.ok(
                  "get",
                  "failover",
                  "cluster1.production." + name,
                  "-n",
                  "dr-prod",
                  "-o",
                  "jsonpath={.status.state} {.status.message}");
          accepted.set(
              !message.matches("(?s)Failed .*VM app-server-1 does not exist on cluster1.*"));
        });
    return accepted.get();
  }
}
