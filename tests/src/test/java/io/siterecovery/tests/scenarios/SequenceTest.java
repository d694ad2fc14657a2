package io.siterecovery.tests.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SequenceTest {

  private static final List<Sequence> HUNDRED =
      LongStream.rangeClosed(1, 100).mapToObj(Sequence::of).toList();

  @Test
  void a_seed_always_gives_the_same_steps() {
    assertThat(Sequence.of(7)).isEqualTo(Sequence.of(7));
    assertThat(HUNDRED).doesNotHaveDuplicates();
  }

  @Test
  void a_hundred_seeds_have_every_fault_and_faults_during_failovers() {
    assertThat(
            HUNDRED.stream()
                .flatMap(sequence -> sequence.steps().stream())
                .filter(Sequence.Inject.class::isInstance)
                .<Class<?>>map(step -> ((Sequence.Inject) step).fault().getClass()))
        .containsOnly(Fault.class.getPermittedSubclasses());
    assertThat(HUNDRED).anyMatch(sequence -> sequence.steps().getLast() instanceof Sequence.Inject);
  }
}
