package io.siterecovery.pgctl.failover.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.pgctl.cluster.Failure;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AttemptsTest {

  private static final List<Integer> MANY = IntStream.range(0, 40).boxed().toList();

  @Test
  void groups_that_fail_do_not_hold_up_the_others() {
    Attempts<Integer, String> attempts =
        Attempts.of(
            MANY,
            n -> {
              if (n < 20) {
                throw new Failure(Failure.Kind.FORBIDDEN, "not " + n);
              }
              return "moved " + n;
            });
    assertThat(attempts.failed()).hasSize(20).containsKey(19);
    assertThat(attempts.done().keySet()).containsExactlyElementsOf(MANY.subList(20, 40));
    assertThat(attempts.done()).containsEntry(39, "moved 39");
  }

  @Test
  void an_unreachable_cluster_is_not_waited_for_again() {
    AtomicInteger begun = new AtomicInteger();
    assertThatThrownBy(() ->
            Attempts.of(
                MANY,
                _ -> {
                  begun.incrementAndGet();
                  throw unreachable();
                }))
        .hasMessage("request timed out");
    assertThat(begun).hasValue(Attempts.MAX_CONCURRENT);

    Attempts<Integer, String> attempts =
        Attempts.of(
            MANY,
            n -> {
              if (n >= Attempts.MAX_CONCURRENT) {
                begun.incrementAndGet();
                throw unreachable();
              }
              return "moved";
            });
    assertThat(begun).hasValue(2 * Attempts.MAX_CONCURRENT);
    assertThat(attempts.done()).hasSize(Attempts.MAX_CONCURRENT);
    assertThat(attempts.failed()).hasSize(MANY.size() - Attempts.MAX_CONCURRENT);
  }

  private static Failure unreachable() {
    return new Failure(Failure.Kind.UNREACHABLE, "request timed out");
  }
}
