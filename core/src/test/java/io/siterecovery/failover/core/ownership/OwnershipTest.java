package io.siterecovery.failover.core.ownership;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnershipTest {

  @Test
  void only_a_change_of_the_active_site_raises_the_epoch() {
    Ownership o = Ownership.unclaimed();
    assertThat(o.takenBy("a").epoch()).isZero();
    Ownership held = o.takenBy("a").ownedBy(SOURCE);
    assertThat(held.epoch()).isEqualTo(1);
    Ownership closed =
        held.close(SOURCE, TARGET, new Lock("u", "f"), new HistoryEntry("o", "f", "u"));
    assertThat(closed.epoch()).isEqualTo(2);
    assertThat(closed.grant(TARGET).epoch()).isEqualTo(3);
    assertThat(closed.grant(TARGET).release().epoch()).isEqualTo(3);
    assertThat(closed.takenBy("b").term()).isEqualTo(closed.term() + 1);
  }

  @Test
  void a_failover_has_closed_a_group_only_under_its_own_lock() {
    Ownership held = Ownership.unclaimed().ownedBy(SOURCE);
    Ownership closed =
        held.close(SOURCE, TARGET, new Lock("u", "f"), new HistoryEntry("o", "f", "u"));
    assertThat(closed.closedBy("u")).contains(closed.epoch());
    assertThat(closed.closedBy("another")).isEmpty();
    assertThat(closed.grant(TARGET).closedBy("u")).isEmpty();
  }

  @Test
  void vms_stay_unrecovered_until_the_group_returns_to_their_site() {
    Lock lock = new Lock("u", "f");
    HistoryEntry past = new HistoryEntry("o", "f", "u");
    Ownership there =
        Ownership.unclaimed()
            .ownedBy(SOURCE)
            .close(SOURCE, TARGET, lock, past)
            .grant(TARGET, Set.of("vm"));
    for (Ownership later :
        List.of(
            there.release(),
            there.settled(),
            there.takenBy("b"),
            there.notBefore(9),
            there.lockedBy(lock, past),
            there.close(TARGET, SOURCE, lock, past),
            there.close(TARGET, SOURCE, lock, past).grant(TARGET))) {
      assertThat(later.notRecoveredAt(TARGET)).as("%s", later).containsExactly("vm");
      assertThat(later.notRecoveredAt(SOURCE)).isEmpty();
    }
    assertThat(there.close(TARGET, SOURCE, lock, past).grant(SOURCE).notRecovered()).isEmpty();
    Ownership recall = there.recall(lock, past, Set.of());
    assertThat(recall.epoch()).as("every mark is renewed").isEqualTo(there.epoch() + 1);
    assertThat(recall.notRecoveredAt(TARGET)).containsExactly("vm");
    assertThat(recall.recalled(Set.of("vm")).notRecovered()).isEmpty();
    assertThat(there.recall(lock, past, Set.of("late")).notRecovered())
        .as("it joined since the group is there")
        .containsExactlyInAnyOrder("vm", "late");
  }

  @Test
  void remembers_the_last_two_hundred_failovers() {
    Ownership o = Ownership.unclaimed().ownedBy(SOURCE);
    for (int i = 0; i < 205; i++) {
      o = o.close(SOURCE, TARGET, new Lock("u" + i, "f"), new HistoryEntry("o", "f" + i, "u" + i));
    }
    assertThat(o.history()).hasSize(200);
    assertThat(o.history().getFirst().name()).isEqualTo("f5");
  }

  @Test
  void fencing_tokens_compare_by_epoch_and_then_by_term() {
    FencingToken token = FencingToken.of("prod", GROUP, 4, 2);
    assertThat(FencingToken.of("prod", GROUP, 5, 1).isHigherThan(token)).isTrue();
    assertThat(FencingToken.of("prod", GROUP, 4, 3).isHigherThan(token)).isTrue();
    assertThat(token.isHigherThan(token)).isFalse();
    assertThat(FencingToken.parse(token.toString())).contains(token);
    assertThat(token.toString()).isEqualTo("prod/production.web-tier/4/2");
  }

  @Test
  void malformed_fencing_tokens_are_ignored() {
    for (String text :
        List.of(
            "", "prod", "1/2", "a/b/c/d", "a/b/1", "a/b/1/2/3", "a/b/1/x", "a/b//1", "a/b/1/")) {
      assertThat(FencingToken.parse(text)).as(text).isEmpty();
    }
  }

  @Test
  void the_newer_instance_acts_even_if_the_last_write_of_the_older_one_is_late() {
    Ownership begun = Ownership.unclaimed().takenBy("3-a");
    Ownership late = begun.takenBy("3-a");
    assertThat(late.isLeftTo("4-b", begun.term())).isTrue();
    Ownership taken = late.takenBy("4-b");
    assertThat(taken.isLeftTo("3-a", late.term())).isFalse();
    assertThat(taken.isLeftTo("4-b", begun.term())).isTrue();
  }

  @Test
  void ownership_of_a_later_instance_is_taken_only_in_an_unchanged_term() {
    Ownership before = Ownership.unclaimed().takenBy("900-a");
    assertThat(before.isLeftTo("1-b", before.term())).isTrue();
    assertThat(before.takenBy("900-a").isLeftTo("1-b", before.term())).isFalse();
    assertThat(before.isLeftTo("1-b", -1)).isFalse();
    assertThat(Ownership.unclaimed().isLeftTo("1-b", -1)).isTrue();
  }
}
