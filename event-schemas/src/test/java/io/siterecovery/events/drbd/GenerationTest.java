package io.siterecovery.events.drbd;

import static org.assertj.core.api.Assertions.assertThat;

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

  @Test
  void two_new_generations_on_a_shared_one_have_diverged() {
    assertThat(WROTE.divergedFrom(new Generation("CCCCCCCCCCCCCCCC", SHARED, 4))).isTrue();
  }
}
