package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverPlan.Kind;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EarlyWritesTest extends FailoverScene {

    private List<Effect> early(Active next) {
        return EarlyWrites.of(next, decide(next), world.observe());
    }

    private static Granting granting(FailoverPlan plan) {
        return new Granting(plan, CLOSED_AT, Rule.P, LATER);
    }

    private static FailoverPlan ordered(Kind kind, boolean forced) {
        FailoverPlan plan = plan();
        return new FailoverPlan(
                plan.uid(),
                plan.name(),
                plan.origin(),
                plan.originName(),
                plan.group(),
                plan.source(),
                plan.target(),
                kind,
                forced,
                plan.startedAt(),
                plan.limits());
    }

    @Test
    void close_is_written_while_its_step_is_stored() {
        world.ownership = AT_SOURCE;
        assertThat(early(new Closing(plan(), LATER)))
                .singleElement()
                .isInstanceOfSatisfying(
                        WriteOwnership.class,
                        close -> assertThat(close.next().isLockedBy(plan().uid())).isTrue());
    }

    @Test
    void grant_is_written_while_its_step_is_stored() {
        assertThat(early(granting(plan())))
                .singleElement()
                .isInstanceOfSatisfying(
                        WriteOwnership.class,
                        grant ->
                                assertThat(grant.next().holder()).isEqualTo(new Holder.At(TARGET)));
    }

    @Test
    void what_only_the_step_records_is_stored_before_grant() {
        assertThat(early(granting(ordered(Kind.PARTIAL, false)))).isEmpty();
        assertThat(early(granting(ordered(Kind.EMERGENCY, false)))).isEmpty();
        assertThat(early(granting(ordered(Kind.CONFIRMED_EMERGENCY, true)))).isEmpty();
        assertThat(early(granting(ordered(Kind.PLANNED, true)))).isEmpty();
        world.taints = PossibleObservations.TAINTS.getLast();
        assertThat(early(granting(plan()))).isEmpty();
    }

    /** An earlier failover left the VM behind, and it cannot start at the target either. */
    @Test
    void vms_that_stay_behind_are_stored_before_close() {
        world.ownership = AT_SOURCE;
        FailoverPlan plan = plan().leaving(List.of(new LeftBehind("vm", "no node takes it")));
        assertThat(early(new Closing(plan, LATER))).isEmpty();
    }

    @Test
    void nothing_is_granted_early_without_a_proof_or_by_an_instance_that_takes_over() {
        world.inspection = Optional.empty();
        assertThat(early(granting(plan()))).isEmpty();
        world.inspection = Optional.of(nothingLeft());
        world.instance = "them";
        assertThat(early(granting(plan()))).isEmpty();
    }

    @Test
    void an_undo_is_stored_before_the_group_is_given_back() {
        assertThat(early(new RollingBack(plan(), FailureRefusals.CANCELLED, LATER))).isEmpty();
    }

    @Test
    void a_grant_without_its_stored_step_is_carried_on_even_after_a_cancel() {
        world.ownership = GRANTED;
        world.cancelled = true;
        Decision decision = decide(new Proving(plan(), CLOSED_AT, LATER));
        assertThat(decision).isEqualTo(Decision.of(granting(plan())));
        assertThat(decide((Active) decision.next()).next()).isInstanceOf(StartingVms.class);
    }
}
