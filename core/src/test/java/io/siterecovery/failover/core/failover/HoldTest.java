package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.Observation.Hold;
import io.siterecovery.failover.core.failover.Observation.Power;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HoldTest extends FailoverScene {

    private static final Instant EXPIRY = plan().startedAt().plus(plan().limits().operator());
    private static final Proving HELD = new Proving(plan(), CLOSED_AT, true, EXPIRY);

    @Test
    void a_verified_failover_waits_until_its_hold_is_cleared() {
        world.hold = Hold.SET;
        assertThat(decide(new Proving(plan(), CLOSED_AT, LATER)).next()).isEqualTo(HELD);
        assertThat(decide(HELD)).isEqualTo(Decision.of(HELD));
        world.hold = Hold.NONE;
        assertThat(decide(HELD).next()).isInstanceOf(Granting.class);
    }

    @Test
    void a_held_failover_that_loses_its_proof_is_neither_held_nor_granted() {
        world.source = side(Power.UP);
        for (Hold hold : new Hold[] {Hold.SET, Hold.NONE}) {
            world.hold = hold;
            assertThat(decide(HELD).next())
                    .isEqualTo(new Proving(plan(), CLOSED_AT, NOW.plus(plan().limits().data())));
        }
    }

    @Test
    void it_gives_way_to_an_emergency_without_waiting_for_a_rollback() {
        world.hold = Hold.SET;
        world.cancelled = true;
        RollingBack rollingBack = (RollingBack) decide(HELD).next();
        world.hold = Hold.PREEMPTED;
        for (FailoverState.Active state : new FailoverState.Active[] {HELD, rollingBack}) {
            assertThat(decide(state).next())
                    .isInstanceOfSatisfying(
                            Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Preempted"));
        }
    }
}
