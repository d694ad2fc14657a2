package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.status.AutomaticResponse.Observed;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AutomaticResponseTest {

  private static final Duration DELAY = Duration.ofMinutes(1);
  private static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);

  private Ownership ownership = AT_SOURCE;
  private SiteHealth source = SiteHealth.SITE_DOWN;
  private SiteHealth target = SiteHealth.HEALTHY;
  private boolean confirmed = true;
  private Instant since = NOW.minusSeconds(60);
  private String quorum = "majority";
  private boolean unproven;
  private ConnectionState lastLink = ConnectionState.CONNECTED;

  @Test
  void requests_one_failover_per_ownership_epoch() {
    Result.StartFailover request = (Result.StartFailover) evaluate();
    assertThat(request.name()).isEqualTo("auto-" + GROUP.ownershipName() + "-1");
    assertThat(request.target()).isEqualTo(TARGET);
    assertThat(request.reason()).startsWith("cluster1 is down");
    assertThat(evaluate()).isEqualTo(request);
    ownership =
        AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry()).grant(SOURCE);
    ownership = ownership.release();
    assertThat(((Result.StartFailover) evaluate()).name()).endsWith("-3");
  }

  @Test
  void waits_for_its_delay_and_for_the_confirmation() {
    since = NOW.minusSeconds(59);
    assertThat(evaluate()).isEqualTo(new Result.Requeue(NOW.plusSeconds(1)));
    since = NOW.minusSeconds(60);
    confirmed = false;
    assertThat(evaluate()).isInstanceOf(Result.Requeue.class);
  }

  @Test
  void does_nothing_about_anything_else_than_one_lost_site() {
    for (SiteHealth other : SiteHealth.values()) {
      if (other != SiteHealth.SITE_DOWN) {
        source = other;
        assertThat(evaluate()).as("%s", other).isEqualTo(new Result.Nothing());
      }
    }
    source = SiteHealth.SITE_DOWN;
    for (SiteHealth other : SiteHealth.values()) {
      if (other != SiteHealth.HEALTHY) {
        target = other;
        assertThat(evaluate()).as("%s", other).isEqualTo(new Result.Nothing());
      }
    }
    target = SiteHealth.HEALTHY;
    ownership = AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
    assertThat(evaluate()).isEqualTo(new Result.Nothing());
    ownership = Ownership.unclaimed();
    assertThat(evaluate()).isEqualTo(new Result.Nothing());
  }

  @Test
  void never_goes_to_the_stale_side_of_a_split_brain() {
    lastLink = ConnectionState.STAND_ALONE;
    assertThat(evaluate()).isEqualTo(new Result.Nothing());
  }

  @Test
  void never_goes_by_less_than_a_quorum() {
    quorum = "off";
    assertThat(evaluate()).isInstanceOf(Result.Requeue.class);
  }

  /** A user's order would leave this VM behind, too. */
  @Test
  void goes_without_a_vm_whose_data_is_not_proven_once_that_was_waited_for() {
    unproven = true;
    since = NOW.minusSeconds(89);
    assertThat(evaluate()).isInstanceOf(Result.Requeue.class);
    since = NOW.minusSeconds(91);
    assertThat(evaluate()).isInstanceOf(Result.StartFailover.class);
    quorum = "off";
    assertThat(evaluate()).isInstanceOf(Result.Requeue.class);
  }

  /** Adds a VM whose disk has no volume. */
  private static Replication and(Replication others, String vm) {
    GroupVolume unknown =
        new GroupVolume(vm, "disk", Optional.empty(), 0, "its PVC does not exist");
    return new Replication(
        Stream.concat(others.volumes().stream(), Stream.of(unknown)).toList(), others.reports());
  }

  private Result evaluate() {
    return AutomaticResponse.evaluate(
        new Observed(
            GROUP,
            ownership,
            TARGET,
            Optional.of(new Diagnosis(SOURCE, source, confirmed, since, since, List.of("x"))),
            Optional.of(new Diagnosis(TARGET, target, true, since, since, List.of())),
            unproven ? and(quorate(), "web") : quorate(),
            DELAY,
            NOW));
  }

  private Replication quorate() {
    NodeReport source =
        with(
            Fixtures.sourceReport(),
            s ->
                Fixtures.quorum(
                    Fixtures.peer(s, p -> Fixtures.peer(p, lastLink, Role.SECONDARY, 0L)), quorum));
    return replication(
        Fixtures.silent(source), with(targetReport(), s -> Fixtures.quorum(cutOff(s), quorum)));
  }

  private static DrbdResourceState cutOff(DrbdResourceState state) {
    return Fixtures.peer(
        state, p -> Fixtures.peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L));
  }
}
