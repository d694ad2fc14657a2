package io.siterecovery.platform.flowcontrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.platform.Urgency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FairQueueTest {

  private static final Urgency LOW = Urgency.ofPriority(5);
  private static final Urgency HIGH = Urgency.ofPriority(1);

  private final FairQueue<String> queue = new FairQueue<>(4, 100);

  @Test
  void a_single_party_gets_all_permits_and_its_other_calls_wait() {
    assertThat(arrive("a", 6)).containsExactly("a0", "a1", "a2", "a3");
    assertThat(queue.release("a")).containsExactly("a4");
    assertThat(queue.release("a")).containsExactly("a5");
    assertThat(queue.release("a")).isEmpty();
  }

  @Test
  void a_new_party_enters_at_once_although_another_fills_the_queue() {
    arrive("a", 50);
    assertThat(arrive("b", 3)).containsExactly("b0", "b1");
  }

  @Test
  void a_party_above_its_share_gets_no_permit_until_it_is_below() {
    arrive("a", 6);
    arrive("b", 1);
    assertThat(queue.release("a")).isEmpty();
    assertThat(queue.release("a")).isEmpty();
    assertThat(queue.release("a")).containsExactly("a4");
  }

  @Test
  void an_idle_party_leaves_its_share_to_others() {
    arrive("b", 1);
    assertThat(arrive("a", 6)).containsExactly("a0", "a1");
    assertThat(queue.release("b")).containsExactly("a2", "a3");
  }

  @Test
  void parties_that_never_release_do_not_block_others() {
    for (int hung = 0; hung < 10; hung++) {
      arrive("hung-" + hung, 100);
    }
    assertThat(arrive("a", 3)).containsExactly("a0");
    assertThat(queue.release("a")).containsExactly("a1");
    assertThat(queue.release("a")).containsExactly("a2");
  }

  @Test
  void the_urgent_overtake_and_equals_keep_their_order() {
    arrive("a", 4);
    queue.add("a", LOW, "low");
    queue.add("a", Urgency.TELLS, "tells");
    queue.add("a", HIGH, "first");
    queue.add("a", HIGH, "second");
    queue.add("a", Urgency.FIRST, "list");
    assertThat(leave("a", 7)).containsExactly("list", "first", "second", "low");
    assertThat(leave("a", 1)).containsExactly("tells");
  }

  @Test
  void reports_use_a_quarter_of_the_permits_at_most() {
    FairQueue<String> many = new FairQueue<>(32, 100);
    List<String> telling = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      telling.addAll(many.add("a", Urgency.TELLS, "told " + i));
    }
    assertThat(telling).hasSize(8);
    assertThat(many.add("a", LOW, "done")).containsExactly("done");
    assertThat(many.release("a")).isEmpty();
    assertThat(many.release("a")).containsExactly("told 8");
  }

  @Test
  void the_urgent_of_one_party_do_not_overtake_those_of_another() {
    arrive("a", 4);
    arrive("b", 2);
    queue.add("b", LOW, "of b");
    queue.add("a", HIGH, "of a");
    assertThat(queue.release("b")).containsExactly("of b");
  }

  @Test
  void under_load_all_parties_progress_equally_with_few_permits() {
    Map<String, Integer> done = new HashMap<>();
    List<String> running = new ArrayList<>();
    for (String tenant : List.of("a", "b", "c", "d")) {
      running.addAll(arrive(tenant, 100));
    }
    while (!running.isEmpty()) {
      String tenant = running.removeFirst().substring(0, 1);
      done.merge(tenant, 1, Integer::sum);
      running.addAll(queue.release(tenant));
      assertThat(running.size()).isLessThan(10);
      int max = done.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
      int least =
          List.of("a", "b", "c", "d").stream()
              .mapToInt(w -> done.getOrDefault(w, 0))
              .min()
              .orElseThrow();
      assertThat(max - least).isLessThanOrEqualTo(8);
    }
    assertThat(done).hasSize(4).allSatisfy((_, n) -> assertThat(n).isEqualTo(100));
  }

  @Test
  void the_queue_of_a_party_has_an_end_and_it_is_its_own() {
    FairQueue<String> few = new FairQueue<>(1, 2);
    few.add("a", LOW, "inside");
    few.add("a", LOW, "1");
    assertThat(few.isFull("a", LOW)).isFalse();
    few.add("a", LOW, "2");
    assertThat(few.isFull("a", LOW)).isTrue();
    assertThat(few.isFull("a", HIGH)).isFalse();
    assertThat(few.isFull("b", LOW)).isFalse();
  }

  @Test
  void a_release_without_a_permit_is_refused() {
    assertThatThrownBy(() -> queue.release("a")).hasMessageContaining("a");
  }

  private List<String> arrive(String tenant, int things) {
    List<String> admitted = new ArrayList<>();
    for (int i = 0; i < things; i++) {
      admitted.addAll(queue.add(tenant, Urgency.NORMAL, tenant + i));
    }
    return admitted;
  }

  private List<String> leave(String tenant, int times) {
    List<String> admitted = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      admitted.addAll(queue.release(tenant));
    }
    return admitted;
  }
}
