package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the order of the writes of a planned failover. */
class StoreThenActTest {

  @Test
  void close_and_grant_are_sent_after_their_steps_are_stored() {
    List<String> writes = writesOfAMove();
    assertThat(position(writes, "GroupOwnership", "\"moving\""))
        .isGreaterThan(position(writes, "Failover", "Closing"));
    assertThat(position(writes, "GroupOwnership", "\"at\":\"west\""))
        .isGreaterThan(position(writes, "Failover", "Granting"));
  }

  private static int position(List<String> writes, String kind, String text) {
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i).contains(kind) && writes.get(i).contains(text)) {
        return i;
      }
    }
    throw new AssertionError("no " + kind + " with " + text + " in " + writes);
  }

  private static List<String> writesOfAMove() {
    List<Outcome> calm = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(
                new Job.Interrupted(Operation.PLANNED, 0, Mode.ENDS_BEFORE, Successor.SAME, false))
            .iterator(),
        (_, outcome) -> calm.add(outcome));
    return calm.getFirst().runTrace();
  }
}
