package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Test failovers that start from existing snapshots, checked against what the guests wrote. */
@Tag("after-restore")
class EarlierTestFailoverE2E {

  private static final String TWO_SITES = "no-quorum";
  private static final String COPIES = "dr-test-isolated";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;
  private final LinstorRest linstor;

  EarlierTestFailoverE2E(FailoverWorld shared) {
    in = shared;
    pgctl = new PgctlPrompt(in.world);
    linstor = in.world.linstor();
  }

  @Test
  void the_last_clean_snapshot_is_found_restored_and_tested_again_at_the_other_site() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "ledger", TWO_SITES);
    assertThat(refusal(vm, "--at latest")).contains("no snapshots", "set spec.snapshots");
    Point clean = vm.firstSnapshot();
    long damage = vm.writes();
    vm.snapshot(in.primary, "ledger-damaged");
    List<String> saved = linstor.leftovers();
    int pauses = linstor.pauses().all().size();

    String nearest =
        find(
            "no snapshot at 2020-01-01T00:00Z. Use [^:]*: (\\S+)",
            refusal(vm, "--at 2020-01-01T00:00Z"));
    String said = test(vm, "--keep --at " + nearest);

    assertThat(foundByCopy(vm)).isBetween(clean.before(), clean.after()).isLessThan(damage);
    assertThat(linstor.pauses().all()).hasSize(pauses);
    assertThat(said).contains("snapshots from " + nearest, "console ledger -n " + COPIES);
    assertThat(pgctl.type(find("pgctl (test-report .*) >", said)).text()).contains(nearest);
    in.dr.ok("delete", "tfo", find("delete testfailover (\\S+)", said), "-n", NAMESPACE);
    assertThat(linstor.leftovers()).isEqualTo(saved);
    assertThat(vm.status(in.primary, "{.status.lastTest}")).isEmpty();

    test(vm, "");
    assertThat(foundByCopy(vm)).isGreaterThan(damage);
    eventually(() -> vm.condition(in.primary, "Tested"), "Proven");
    awaitRemoval(in.dr);

    assertThat(pgctl.confirm(find("snapshot: +pgctl (restore .*)", said)).code()).isZero();
    vm.assertWentBackTo(clean);
    vm.failOver(in.primary, in.dr);
    assertThat(test(vm, "--at " + nearest)).contains("passed on cluster1");
    assertThat(foundByCopy(vm)).isEqualTo(vm.wentBackTo().getFirst());
    awaitRemoval(in.primary);
  }

  /** Runs a test that must pass. */
  private String test(SnapshottedVm vm, String options) {
    Kubectl.Answer answer = pgctl.type(command(vm, options));
    System.out.println(answer.text());
    assertThat(answer.code()).as(answer.text()).isZero();
    return answer.text();
  }

  private String refusal(SnapshottedVm vm, String options) {
    Kubectl.Answer answer = pgctl.type(command(vm, options));
    System.out.println(answer.text());
    assertThat(answer.code()).as(answer.text()).isEqualTo(1);
    return answer.text().replaceAll("\\s+", " ");
  }

  private static String command(SnapshottedVm vm, String options) {
    return "test %s -n %s %s".formatted(vm.name(), NAMESPACE, options).strip();
  }

  private long foundByCopy(SnapshottedVm vm) {
    return in.world.drbd().writes().foundAtStart(COPIES + "/" + vm.name());
  }

  private void awaitRemoval(Kubectl site) {
    site.ok(
        "wait",
        "--for=jsonpath={.status.removedAt}",
        "tfo",
        "--all",
        "-n",
        NAMESPACE,
        "--timeout=180s");
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return matcher.group(1);
  }
}
