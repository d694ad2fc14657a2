package io.siterecovery.failover.definitions;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.definition.SyncRetry;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SyncCacheTest {

  private static final DefinitionPair PAIR =
      new DefinitionPair(
          new ObjectRef(ResourceKind.SECRET, "shop", "keys"),
          "web",
          false,
          new Stamp("1"),
          Stamp.ABSENT);

  private final SyncCache memory =
      new SyncCache(new Direction(new ClusterId("here"), new ClusterId("there")), true, 3);

  @Test
  void a_comparison_is_valid_until_one_object_changes() {
    memory.recordFinding(PAIR, Optional.empty());
    assertThat(isOpen(NOW.plus(Duration.ofDays(1)))).isFalse();
    assertThat(memory.requeueAt(NOW)).isEmpty();
    DefinitionPair changed =
        new DefinitionPair(PAIR.id(), "web", false, new Stamp("2"), Stamp.ABSENT);
    assertThat(memory.open(List.of(changed), NOW)).containsExactly(changed);
  }

  @Test
  void a_missing_namespace_or_kind_is_reported_with_a_fix() {
    memory.recordRejection(PAIR, notFound("namespaces \"shop\" not found"), NOW);
    assertThat(memory.problems(List.of(List.of(PAIR))).toString())
        .contains("create it on that cluster: kubectl create namespace " + PAIR.id().namespace());
    memory.recordRejection(PAIR, notFound("the server could not find the requested resource"), NOW);
    assertThat(memory.problems(List.of(List.of(PAIR))).toString())
        .contains("kind " + PAIR.id().kind().kind() + " is not installed on that cluster");
  }

  @Test
  void a_copy_that_was_deleted_before_it_is_changed_is_not_taken_for_a_missing_kind() {
    DefinitionPair copied =
        new DefinitionPair(PAIR.id(), "web", false, new Stamp("1"), new Stamp("0"));
    memory.recordRejection(copied, notFound("virtualmachines.kubevirt.io \"web\" not found"), NOW);
    assertThat(memory.problems(List.of(List.of(copied))).toString())
        .contains("\"web\" not found")
        .doesNotContain("installed");
  }

  private static KubernetesFailure notFound(String message) {
    return new KubernetesFailure(Reason.NOT_FOUND, 404, message);
  }

  @Test
  void a_refused_write_is_reported_and_repeated_after_a_minute() {
    memory.recordRejection(PAIR, new KubernetesFailure(Reason.FORBIDDEN, 403, "no quota"), NOW);
    assertThat(problems().problems()).singleElement().matches(f -> f.prevents());
    assertThat(isOpen(NOW.plusSeconds(59))).isFalse();
    assertThat(isOpen(NOW.plusSeconds(60))).isTrue();
    assertThat(memory.requeueAt(NOW)).contains(NOW.plusSeconds(60));
    assertThat(problems().problems()).as("until more is known").hasSize(1);
  }

  @Test
  void a_server_error_is_retried_with_exponential_backoff() {
    Instant now = NOW;
    for (int pause : new int[] {2, 4, 8, 16, 32, 60, 60}) {
      memory.recordRejection(PAIR, new KubernetesFailure(Reason.OTHER, 503, "overloaded"), now);
      assertThat(memory.requeueAt(now)).contains(now.plusSeconds(pause));
      now = now.plusSeconds(pause);
    }
    memory.recordWrite(PAIR, "digest", NOW);
    assertThat(memory.requeueAt(now)).isEmpty();
    assertThat(problems().problems()).isEmpty();
  }

  @Test
  void a_copy_that_vanished_does_not_count_as_copied() {
    memory.recordWrite(PAIR, "digest", NOW);
    assertThat(problems().compared()).isTrue();
    memory.markMissing(PAIR);
    assertThat(problems().compared()).isFalse();
  }

  @Test
  void the_watch_event_for_our_own_write_needs_no_pass() {
    DefinitionPair vm = pair("here-2", "there-1");
    memory.recordWrite(vm, "there-2", NOW);
    memory.recordResult(vm, new Stamp("there-2"), Optional.empty());
    assertThat(memory.needsPass(rewritten("there", "there-2"))).isFalse();
    assertThat(memory.needsPass(rewritten("there", "there-3"))).isTrue();
    assertThat(memory.needsPass(rewritten("here", "there-2"))).isTrue();
    assertThat(memory.open(List.of(pair("here-2", "there-2")), NOW)).isEmpty();
    assertThat(memory.open(List.of(pair("here-3", "there-2")), NOW)).hasSize(1);
    assertThat(memory.open(List.of(pair("here-2", "there-3")), NOW)).hasSize(1);
  }

  @Test
  void a_watch_event_that_precedes_the_response_needs_no_pass() {
    DefinitionPair vm = pair("here-2", "there-1");
    memory.beginPass();
    assertThat(memory.needsPass(rewritten("there", "there-2"))).isFalse();
    memory.recordWrite(vm, "there-2", NOW);
    memory.recordResult(vm, new Stamp("there-2"), Optional.empty());
    assertThat(memory.endPass()).isFalse();
    assertThat(memory.needsPass(rewritten("here", "here-3"))).isTrue();
  }

  @Test
  void any_other_change_during_a_pass_needs_another_one() {
    memory.recordResult(pair("here-2", "there-1"), new Stamp("there-2"), Optional.empty());
    for (var other : List.of(rewritten("here", "here-3"), rewritten("there", "there-3"))) {
      memory.beginPass();
      memory.needsPass(rewritten("there", "there-2"));
      memory.needsPass(other);
      assertThat(memory.endPass()).as(other.toString()).isTrue();
    }
  }

  @Test
  void changes_by_the_other_cluster_to_a_written_copy_are_reported() {
    DefinitionPair vm = pair("here-2", "there-1");
    memory.recordWrite(vm, "there-2", NOW);
    SyncProblem adapted = new SyncProblem.Adapted(vm.id(), List.of("/spec/x"));
    memory.recordResult(vm, new Stamp("there-2"), Optional.of(adapted));
    assertThat(memory.needsPass(rewritten("there", "there-2"))).isTrue();
    assertThat(memory.problems(List.of(List.of(pair("here-2", "there-2")))).problems())
        .containsExactly(adapted);
  }

  @Test
  void a_reverted_write_is_detected() {
    memory.recordWrite(pair("here-2", "there-1"), "there-2", NOW);
    assertThat(memory.revertedDigest(pair("here-2", "there-2"))).isEmpty();
    assertThat(memory.revertedDigest(pair("here-2", "there-1"))).contains("there-1");
    assertThat(memory.revertedDigest(pair("here-3", "there-1")))
        .as("something new to say")
        .isEmpty();
  }

  @Test
  void a_tool_that_changes_a_copy_back_each_time_has_its_way_for_a_while() {
    DefinitionPair vm = pair("here-2", "there-1");
    Instant now = NOW;
    for (int i = 0; i < 5; i++) {
      assertThat(memory.isReverted(vm, now)).isFalse();
      now = now.plusSeconds(59);
      memory.recordWrite(vm, "there-2", now);
    }
    assertThat(memory.isReverted(vm, now)).isTrue();
    assertThat(memory.isReverted(pair("here-3", "there-1"), now))
        .as("something new to say")
        .isFalse();
    SyncProblem adapted = new SyncProblem.Adapted(vm.id(), List.of("/spec/x"));
    memory.postpone(vm, adapted, SyncRetry.Cause.REVERTED, now);
    assertThat(memory.problems(List.of(List.of(vm))).problems()).containsExactly(adapted);
    Instant later = now.plus(Duration.ofMinutes(10));
    assertThat(memory.requeueAt(now)).contains(later);
    assertThat(memory.isReverted(vm, later)).isFalse();
    memory.recordWrite(vm, "there-2", later);
    assertThat(memory.isReverted(vm, later)).as("counted from the beginning").isFalse();
  }

  @Test
  void an_unmodified_copy_needs_no_cache_entry() {
    DefinitionPair equal = pair("a", "a");
    memory.recordWrite(pair("a", ""), "a", NOW);
    assertThat(memory.accepted(equal)).contains("a");
    assertThat(memory.open(List.of(equal), NOW)).isEmpty();
    assertThat(memory.accepted(equal)).isEmpty();
  }

  @Test
  void a_write_that_was_stored_exactly_does_not_excuse_later_differences() {
    DefinitionPair pair = pair("a", "b");
    memory.recordWrite(pair, "b", NOW);
    assertThat(memory.modified(pair)).contains("b");

    memory.recordExactWrite(pair, pair.there());
    assertThat(memory.modified(pair)).isEmpty();
  }

  @Test
  void a_repaired_copy_stays_cached_in_case_a_tool_reverts_it() {
    memory.recordWrite(pair("a", "b"), "a", NOW);
    assertThat(memory.open(List.of(pair("a", "a")), NOW)).isEmpty();
    assertThat(memory.revertedDigest(pair("a", "b"))).contains("b");
  }

  private static DefinitionPair pair(String here, String there) {
    ObjectRef vm = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, "shop", "web");
    return new DefinitionPair(vm, "web", false, new Stamp(here), new Stamp(there));
  }

  private static Change.Rewritten rewritten(String cluster, String digest) {
    return new Change.Rewritten(
        new FactKey(cluster, ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "web"), digest);
  }

  private boolean isOpen(Instant now) {
    return !memory.open(List.of(PAIR), now).isEmpty();
  }

  private SyncResult problems() {
    return memory.problems(List.of(List.of(PAIR)));
  }
}
