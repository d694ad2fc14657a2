package io.siterecovery.failover.failovers;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LockLeaseTest {

  private static final String IN_GROUP = "production/failover-lock-web-tier";

  private final InMemoryCluster quorum = new InMemoryCluster(FactKey.QUORUM);
  private final InMemoryCluster source = new InMemoryCluster(SOURCE.name());
  private final InMemoryCluster target = new InMemoryCluster(TARGET.name());
  private final Set<String> silent = new HashSet<>();
  private Instant now = NOW;
  private final Ports ports =
      new Ports(
          SampleTenant.between(SOURCE.name(), TARGET.name()),
          "us",
          quorum,
          source,
          target,
          new Nobody(),
          ((InstantSource) () -> now).withZone(ZoneOffset.UTC));
  private final OwnershipStore ownerships =
      new OwnershipStore(quorum, "dr-prod", new TenantView(_ -> {}));
  private final LockLease leases =
      new LockLease(ports, ownerships, site -> !silent.contains(site), () -> {}, Runnable::run);
  private final Optional<ObservedOwnership> held =
      Optional.of(
          ownerships
              .create(
                  GROUP,
                  Ownership.unclaimed()
                      .takenBy("us")
                      .ownedBy(SOURCE)
                      .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry()))
              .result());

  @Test
  void the_lock_is_shown_beside_the_group_and_goes_with_the_operation() {
    leases.publish(accepted(), held);
    for (InMemoryCluster site : List.of(source, target)) {
      assertThat(site.kept(ResourceKind.LEASE, IN_GROUP))
          .hasValueSatisfying(lease ->
              assertThat(InMemoryCluster.text(lease, "/spec/holderIdentity"))
                  .isEqualTo("failover-controller-" + accepted().uid()));
    }
    assertThat(quorum.kept(ResourceKind.LEASE, "dr-prod/failover-lock-production.web-tier"))
        .isPresent();
    leases.delete(GROUP, accepted().uid());
    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isEmpty();
  }

  @Test
  void the_lease_of_a_long_operation_never_expires() {
    for (int seconds = 0; seconds < 1000; seconds += 60) {
      now = NOW.plusSeconds(seconds);
      leases.publish(accepted(), held);
      var lease = source.kept(ResourceKind.LEASE, IN_GROUP).orElseThrow();
      Instant renewed = Instant.parse(InMemoryCluster.text(lease, "/spec/renewTime"));
      long lasts = Long.parseLong(InMemoryCluster.text(lease, "/spec/leaseDurationSeconds"));
      assertThat(Duration.between(now, renewed.plusSeconds(lasts)))
          .isGreaterThan(Duration.ofSeconds(lasts / 2));
    }
  }

  @Test
  void no_lease_is_written_for_a_lock_that_only_a_stale_view_shows() {
    ObservedOwnership stale = held.orElseThrow();
    quorum.delete(ResourceKind.GROUP_OWNERSHIP, "dr-prod", GROUP.ownershipName(), null);
    assertThat(ownerships.create(GROUP, stale.ownership().release()).succeeded()).isTrue();

    leases.publish(accepted(), held);

    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isEmpty();
  }

  @Test
  void an_instance_that_was_paused_while_it_read_the_lock_reads_it_again_before_it_writes() {
    quorum.duringReads(() -> now = now.plusSeconds(30));
    leases.publish(accepted(), held);
    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isEmpty();

    quorum.duringReads(() -> {});
    now = NOW.plusSeconds(100);
    leases.publish(accepted(), held);
    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isPresent();
  }

  @Test
  void a_lease_on_an_unreachable_site_is_deleted_when_it_recovers() {
    leases.publish(accepted(), held);
    silent.add(SOURCE.name());
    leases.delete(GROUP, accepted().uid());
    leases.deleteLeftovers();
    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isPresent();
    silent.clear();
    leases.deleteLeftovers();
    assertThat(source.kept(ResourceKind.LEASE, IN_GROUP)).isEmpty();
  }

  /** An EventWriter that publishes nothing. */
  private static final class Nobody implements EventWriter {
    @Override
    public Future<Long> publish(
        String topic, String key, @Nullable Record data, EventHeaders headers) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Future<Long> endOffset(String topic) {
      throw new UnsupportedOperationException();
    }
  }
}
