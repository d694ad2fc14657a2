package io.siterecovery.failover.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.GroupId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewGroupLimiterTest {

  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private final List<GroupId> admitted = new ArrayList<>();
  private final NewGroupLimiter limiter = new NewGroupLimiter(admitted::add);

  @Test
  void a_group_that_is_set_up_makes_room_for_the_one_that_waits_longest() {
    fill();
    assertThat(limiter.tryAcquire(group("late"), NOON)).isFalse();
    assertThat(limiter.tryAcquire(group("later"), NOON)).isFalse();
    limiter.release(group("0"), NOON);
    assertThat(admitted).containsExactly(group("late"));
    assertThat(limiter.tryAcquire(group("late"), NOON)).isTrue();
    assertThat(limiter.tryAcquire(group("later"), NOON)).isFalse();
  }

  @Test
  void groups_that_are_never_set_up_do_not_keep_others_out() {
    fill();
    limiter.tryAcquire(group("late"), NOON);
    Instant end = NOON.plus(NewGroupLimiter.PERMIT_TIMEOUT);
    assertThat(limiter.expire(NOON)).contains(end);
    assertThat(admitted).isEmpty();
    assertThat(limiter.expire(end)).isEmpty();
    assertThat(admitted).containsExactly(group("late"));
  }

  @Test
  void a_group_that_was_deleted_while_it_waited_takes_no_permit() {
    fill();
    limiter.tryAcquire(group("deleted"), NOON);
    limiter.tryAcquire(group("late"), NOON);
    limiter.release(group("deleted"), NOON);
    limiter.release(group("0"), NOON);
    assertThat(admitted).containsExactly(group("late"));
  }

  private void fill() {
    for (int i = 0; i < NewGroupLimiter.MAX_CONCURRENT; i++) {
      assertThat(limiter.tryAcquire(group("" + i), NOON)).isTrue();
    }
  }

  private static GroupId group(String name) {
    return new GroupId("shop", name);
  }
}
