package io.siterecovery.failover.definitions;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.Finding;
import io.siterecovery.failover.core.definition.Findings;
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

class DefinitionMemoryTest {

    private static final DefinitionPair PAIR =
            new DefinitionPair(
                    new Named(ResourceKind.SECRET, "shop", "keys"),
                    "web",
                    false,
                    new Stamp("1"),
                    Stamp.ABSENT);

    private final DefinitionMemory memory =
            new DefinitionMemory(new Way(new ClusterId("here"), new ClusterId("there")), true, 3);

    @Test
    void a_comparison_is_valid_until_one_object_changes() {
        memory.found(PAIR, Optional.empty());
        assertThat(isOpen(NOW.plus(Duration.ofDays(1)))).isFalse();
        assertThat(memory.lookAgain(NOW)).isEmpty();
        DefinitionPair changed =
                new DefinitionPair(PAIR.id(), "web", false, new Stamp("2"), Stamp.ABSENT);
        assertThat(memory.open(List.of(changed), NOW)).containsExactly(changed);
    }

    @Test
    void a_missing_namespace_or_kind_is_told_with_what_to_do() {
        memory.refused(PAIR, notFound("namespaces \"shop\" not found"), NOW);
        assertThat(memory.findings(List.of(List.of(PAIR))).toString())
                .contains("create it there: kubectl create namespace " + PAIR.id().namespace());
        memory.refused(PAIR, notFound("the server could not find the requested resource"), NOW);
        assertThat(memory.findings(List.of(List.of(PAIR))).toString())
                .contains("the kind " + PAIR.id().kind().kind() + " is not installed there");
    }

    @Test
    void a_copy_that_was_deleted_before_it_is_changed_is_not_taken_for_a_missing_kind() {
        DefinitionPair copied =
                new DefinitionPair(PAIR.id(), "web", false, new Stamp("1"), new Stamp("0"));
        memory.refused(copied, notFound("virtualmachines.kubevirt.io \"web\" not found"), NOW);
        assertThat(memory.findings(List.of(List.of(copied))).toString())
                .contains("\"web\" not found")
                .doesNotContain("installed");
    }

    private static KubernetesFailure notFound(String message) {
        return new KubernetesFailure(Reason.NOT_FOUND, 404, message);
    }

    @Test
    void a_refused_write_is_reported_and_repeated_after_a_minute() {
        memory.refused(PAIR, new KubernetesFailure(Reason.FORBIDDEN, 403, "no quota"), NOW);
        assertThat(findings().findings()).singleElement().matches(f -> f.prevents());
        assertThat(isOpen(NOW.plusSeconds(59))).isFalse();
        assertThat(isOpen(NOW.plusSeconds(60))).isTrue();
        assertThat(memory.lookAgain(NOW)).contains(NOW.plusSeconds(60));
        assertThat(findings().findings()).as("until more is known").hasSize(1);
    }

    @Test
    void a_server_in_trouble_is_asked_again_soon_and_then_less_and_less_often() {
        Instant now = NOW;
        for (int pause : new int[] {2, 4, 8, 16, 32, 60, 60}) {
            memory.refused(PAIR, new KubernetesFailure(Reason.OTHER, 503, "overloaded"), now);
            assertThat(memory.lookAgain(now)).contains(now.plusSeconds(pause));
            now = now.plusSeconds(pause);
        }
        memory.wrote(PAIR, "digest", NOW);
        assertThat(memory.lookAgain(now)).isEmpty();
        assertThat(findings().findings()).isEmpty();
    }

    @Test
    void a_copy_that_vanished_does_not_count_as_copied() {
        memory.wrote(PAIR, "digest", NOW);
        assertThat(findings().looked()).isTrue();
        memory.isMissing(PAIR);
        assertThat(findings().looked()).isFalse();
    }

    @Test
    void our_own_write_needs_no_look_when_it_is_told() {
        DefinitionPair vm = pair("here-2", "there-1");
        memory.wrote(vm, "there-2", NOW);
        memory.stands(vm, new Stamp("there-2"), Optional.empty());
        assertThat(memory.needsPass(rewritten("there", "there-2"))).isFalse();
        assertThat(memory.needsPass(rewritten("there", "there-3"))).isTrue();
        assertThat(memory.needsPass(rewritten("here", "there-2"))).isTrue();
        assertThat(memory.open(List.of(pair("here-2", "there-2")), NOW)).isEmpty();
        assertThat(memory.open(List.of(pair("here-3", "there-2")), NOW)).hasSize(1);
        assertThat(memory.open(List.of(pair("here-2", "there-3")), NOW)).hasSize(1);
    }

    @Test
    void our_own_write_needs_no_look_when_it_is_told_before_its_answer() {
        DefinitionPair vm = pair("here-2", "there-1");
        memory.beginPass();
        assertThat(memory.needsPass(rewritten("there", "there-2"))).isFalse();
        memory.wrote(vm, "there-2", NOW);
        memory.stands(vm, new Stamp("there-2"), Optional.empty());
        assertThat(memory.endPass()).isFalse();
        assertThat(memory.needsPass(rewritten("here", "here-3"))).isTrue();
    }

    @Test
    void any_other_change_during_a_pass_needs_another_one() {
        memory.stands(pair("here-2", "there-1"), new Stamp("there-2"), Optional.empty());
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
        memory.wrote(vm, "there-2", NOW);
        Finding adapted = new Finding.Adapted(vm.id(), List.of("/spec/x"));
        memory.stands(vm, new Stamp("there-2"), Optional.of(adapted));
        assertThat(memory.needsPass(rewritten("there", "there-2"))).isTrue();
        assertThat(memory.findings(List.of(List.of(pair("here-2", "there-2")))).findings())
                .containsExactly(adapted);
    }

    @Test
    void a_reverted_write_is_detected() {
        memory.wrote(pair("here-2", "there-1"), "there-2", NOW);
        assertThat(memory.setBack(pair("here-2", "there-2"))).isEmpty();
        assertThat(memory.setBack(pair("here-2", "there-1"))).contains("there-1");
        assertThat(memory.setBack(pair("here-3", "there-1"))).as("something new to say").isEmpty();
    }

    @Test
    void a_tool_that_changes_a_copy_back_each_time_has_its_way_for_a_while() {
        DefinitionPair vm = pair("here-2", "there-1");
        Instant now = NOW;
        for (int i = 0; i < DefinitionMemory.WRITES_IN_A_ROW; i++) {
            assertThat(memory.isChangedBack(vm, now)).isFalse();
            now = now.plusSeconds(59);
            memory.wrote(vm, "there-2", now);
        }
        assertThat(memory.isChangedBack(vm, now)).isTrue();
        assertThat(memory.isChangedBack(pair("here-3", "there-1"), now))
                .as("something new to say")
                .isFalse();
        Finding adapted = new Finding.Adapted(vm.id(), List.of("/spec/x"));
        memory.leave(vm, adapted, now);
        assertThat(memory.findings(List.of(List.of(vm))).findings()).containsExactly(adapted);
        Instant later = now.plus(DefinitionMemory.TRUCE);
        assertThat(memory.lookAgain(now)).contains(later);
        assertThat(memory.isChangedBack(vm, later)).isFalse();
        memory.wrote(vm, "there-2", later);
        assertThat(memory.isChangedBack(vm, later)).as("counted from the beginning").isFalse();
    }

    @Test
    void a_copy_that_stands_as_it_was_created_needs_no_memory() {
        DefinitionPair equal = pair("a", "a");
        memory.wrote(pair("a", ""), "a", NOW);
        assertThat(memory.accepted(equal)).contains("a");
        assertThat(memory.open(List.of(equal), NOW)).isEmpty();
        assertThat(memory.accepted(equal)).isEmpty();
    }

    @Test
    void a_copy_that_was_mended_is_remembered_in_case_that_a_tool_sets_it_back() {
        memory.wrote(pair("a", "b"), "a", NOW);
        assertThat(memory.open(List.of(pair("a", "a")), NOW)).isEmpty();
        assertThat(memory.setBack(pair("a", "b"))).contains("b");
    }

    private static DefinitionPair pair(String here, String there) {
        Named vm = new Named(ResourceKind.VIRTUAL_MACHINE, "shop", "web");
        return new DefinitionPair(vm, "web", false, new Stamp(here), new Stamp(there));
    }

    private static Change.Rewritten rewritten(String cluster, String digest) {
        return new Change.Rewritten(
                new FactKey(cluster, ResourceKind.VIRTUAL_MACHINE.qualified(), "shop", "web"),
                digest);
    }

    private boolean isOpen(Instant now) {
        return !memory.open(List.of(PAIR), now).isEmpty();
    }

    private Findings findings() {
        return memory.findings(List.of(List.of(PAIR)));
    }
}
