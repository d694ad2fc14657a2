package io.siterecovery.failover.core.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The target's nodes n2 and n3 are cut off from each other, and the source n1 is lost. */
class DataGenerationsTest {

  private final SampleReplica source = new SampleReplica(Fixtures.SOURCE, "n1", "n2", "n3");
  private final SampleReplica cutOff = new SampleReplica(Fixtures.TARGET, "n2", "n1", "n3");
  private final SampleReplica restarted = new SampleReplica(Fixtures.TARGET, "n3", "n1", "n2");

  DataGenerationsTest() {
    source.heardAt = Fixtures.NOW.minusSeconds(600);
    cutOff.to("n1").down(ConnectionState.CONNECTING).lastInSync = Fixtures.NOW.minusSeconds(300);
    cutOff.to("n3").down(ConnectionState.CONNECTING).generation = SampleReplica.WROTE_NOTHING;
    restarted.to("n1").down(ConnectionState.CONNECTING);
    restarted.to("n2").down(ConnectionState.CONNECTING).generation = SampleReplica.WROTE_ALONE;
  }

  @Test
  void the_later_generation_is_newer_although_no_agent_saw_its_writes() {
    assertThat(older()).containsExactly("n2");
  }

  @Test
  void diverged_generations_have_no_order() {
    cutOff.to("n3").generation = SampleReplica.WROTE_AFTER_FAILOVER;

    assertThat(older()).isEmpty();
  }

  @Test
  void a_bitmap_of_the_current_generation_means_equal_data() {
    String current = SampleReplica.WROTE_NOTHING.currentUuid();
    restarted.to("n2").generation = new Generation(current, current, 0);

    assertThat(older()).isEmpty();
  }

  private List<String> older() {
    List<NodeReport> sources = List.of(source.report());
    DataAge age = new DataAge(sources, () -> sources, Fixtures.NOW);
    List<NodeReport> both = List.of(cutOff.report(), restarted.report());
    return Stream.of(both, both.reversed())
        .filter(pair -> age.isOlder(pair.getFirst(), pair.getLast()))
        .map(pair -> pair.getFirst().node())
        .toList();
  }
}
