package io.siterecovery.events.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class GenerationTest {
  private static final String SHARED = "AAAAAAAAAAAAAAAA";
  private static final Generation WROTE = new Generation("BBBBBBBBBBBBBBBA", SHARED, 4);

  @Test
  void a_bitmap_uuid_that_equals_the_current_one_shows_no_writes_and_no_split_brain() {
    Generation idle = new Generation(SHARED, SHARED, 0);
    assertThat(idle.hasOwnWrites()).isFalse();
    assertThat(idle.divergedFrom(WROTE)).isFalse();
    assertThat(WROTE.divergedFrom(idle)).isFalse();
  }

  /** Recorded on DRBD 9.3.3, after a site loss, a failback, and writes at both sites. */
  @Test
  void a_survivor_that_wrote_without_starting_a_generation_has_diverged() {
    Generation returned = new Generation("1B4E29930238FC8A", "94089347F8C4958A", 69951);
    Generation survivor = new Generation("94089347F8C4958A", "2F86C883EC9162B0", 149097);
    assertThat(returned.divergedFrom(survivor)).isTrue();
    assertThat(survivor.divergedFrom(returned)).as("a resync keeps the newer one's data").isFalse();
    assertThat(returned.divergedFrom(new Generation("94089347F8C4958A", "0".repeat(16), 0)))
        .isFalse();
  }

  @Test
  void two_new_generations_on_a_shared_one_have_diverged() {
    assertThat(WROTE.divergedFrom(new Generation("CCCCCCCCCCCCCCCC", SHARED, 4))).isTrue();
  }

  /** Seen on DRBD 9.3.3, which then refuses to connect while one site is Primary. */
  @Test
  void sites_that_wrote_to_different_volumes_have_diverged() {
    Generation idle = new Generation(SHARED, "0".repeat(16), 0);
    assertThat(Generation.haveDiverged(List.of(WROTE, idle), List.of(idle, WROTE))).isTrue();
    assertThat(Generation.haveDiverged(List.of(WROTE, idle), List.of(idle, idle))).isFalse();
    assertThat(Generation.haveDiverged(List.of(idle, idle), List.of(WROTE, WROTE))).isFalse();
    assertThat(Generation.haveDiverged(List.of(WROTE), List.of(idle, WROTE)))
        .as("not all volumes are known")
        .isFalse();
  }
}
