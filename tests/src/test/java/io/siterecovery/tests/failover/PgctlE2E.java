package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Manages a group with pgctl, and compares what it prints with the clusters. */
@Tag("pgctl")
class PgctlE2E {

  private static final String NAMESPACE = "dr-system";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor(NAMESPACE, "production-pg", "prod-vm-1", "prod-vm-2"));

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;

  PgctlE2E(FailoverWorld in) {
    this.in = in;
    this.pgctl = new PgctlPrompt(in.world);
  }

  @Test
  void manages_a_group_from_creation_to_deletion() {
    ok("create pg production-pg --vm prod-vm-1");
    ok("add vm prod-vm-2 --group production-pg");
    in.dr.ok("get", "vm", "prod-vm-2", "-n", NAMESPACE);
    assertThat(ok("get vms"))
        .containsPattern("prod-vm-2 +production-pg +cluster1 +active +Running");
    assertThat(ok("describe pg production-pg"))
        .containsPattern("Defined on: +cluster1")
        .contains("pvc: prod-vm-2-disk", "ReadyForFailover");
    isRefusedInASentence();

    ok("remove vm prod-vm-2 --group production-pg --yes");
    in.dr.ok("wait", "--for=delete", "vm/prod-vm-2", "-n", NAMESPACE, "--timeout=300s");
    ok("delete pg production-pg --yes");
    for (Kubectl site : List.of(in.primary, in.dr)) {
      assertThat(site.field("pg", "production-pg", NAMESPACE, "{.metadata.name}")).isEmpty();
    }
    assertThat(List.of("prod-vm-1", "prod-vm-2"))
        .allMatch(vm -> phase(in.primary, NAMESPACE, vm).equals("Running"));
  }

  @Test
  void reads_a_kubeconfig_from_powershell_with_an_address_as_server_name(@TempDir Path folder)
      throws IOException {
    String kubeconfig = Files.readString(in.world.kubeconfig("cluster1"));
    Path file = folder.resolve("config");
    for (String name : List.of("127.0.0.1", "127.0.0.2")) {
      String named =
          kubeconfig.replaceFirst("(?m)^( +)server:", "$1tls-server-name: " + name + "\n$0");
      Files.writeString(file, "\uFEFF" + named.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);

      assertThat(pgctl.type("config test --kubeconfig " + file).text())
          .contains(
              name.endsWith("1")
                  ? "All clusters are accessible"
                  : "certificate is not valid for " + name);
    }
  }

  private String ok(String command) {
    Kubectl.Answer result = pgctl.type(command + " -n " + NAMESPACE);
    assertThat(result.code()).as("%s: %s", command, result.text()).isZero();
    return result.text();
  }

  private void isRefusedInASentence() {
    assertThat(pgctl.type("failover production-pg --yes"))
        .isEqualTo(
            new Kubectl.Answer(
                1,
                "pgctl: ProtectionGroup \"production-pg\" not found in namespace"
                    + " default. It exists in dr-system: add -n dr-system\n"));
    assertThat(pgctl.type("protect prod-vm-1 -n " + NAMESPACE).text())
        .contains("LINSTOR volumes, which are already replicated");
    Kubectl.Answer back = pgctl.type("failback dr-system/production-pg --yes");
    assertThat(back.code()).isEqualTo(1);
    assertThat(back.text())
        .contains("pgctl explain AlreadyThere")
        .endsWith("ERROR: Failover aborted; nothing was changed\n")
        .doesNotContain("FAILOVER OPERATION");
  }
}
