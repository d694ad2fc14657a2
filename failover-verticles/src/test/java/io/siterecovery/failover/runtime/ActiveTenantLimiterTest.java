package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ActiveTenantLimiterTest {

    private final Queue<Runnable> ticks = new ArrayDeque<>();
    private boolean busy;
    private final ActiveTenantLimiter room = new ActiveTenantLimiter(2, () -> busy, ticks::add);
    private final List<String> admitted = new ArrayList<>();

    @Test
    void a_tenant_is_alone_while_no_other_one_runs() {
        room.started();
        assertThat(room.hasOnlyOne()).isTrue();
        room.started();
        assertThat(room.hasOnlyOne()).isFalse();
        room.stopped();
        assertThat(room.hasOnlyOne()).isTrue();
    }

    @Test
    void a_released_place_goes_to_the_most_urgent_tenant() {
        assertThat(enter("a", false)).isTrue();
        assertThat(enter("b", false)).isTrue();
        assertThat(enter("c", false)).isFalse();
        assertThat(enter("d", true)).isFalse();
        assertThat(enter("a", false)).as("inside already").isTrue();
        room.leave("a");
        assertThat(admitted).containsExactly("d");
        room.leave("b");
        assertThat(admitted).containsExactly("d", "c");
    }

    @Test
    void tenants_wait_for_busy_processors_and_are_then_admitted_one_at_each_tick() {
        busy = true;
        assertThat(enter("a", false)).isFalse();
        assertThat(enter("b", false)).isFalse();
        ticks.remove().run();
        assertThat(admitted).isEmpty();
        busy = false;
        assertThat(enter("c", false)).as("others came first").isFalse();
        room.leave("unknown");
        ticks.remove().run();
        assertThat(admitted).containsExactly("a", "b");
        room.leave("c");
        ticks.remove().run();
        assertThat(ticks).as("the limiter stops ticking when no deployment waits").isEmpty();
    }

    @Test
    void processors_that_stay_busy_do_not_starve_a_tenant() {
        busy = true;
        enter("a", false);
        for (int i = 0; i < ActiveTenantLimiter.MOST_TICKS_WITHOUT_ADMISSION; i++) {
            assertThat(admitted).isEmpty();
            ticks.remove().run();
        }
        assertThat(admitted).containsExactly("a");
    }

    @Test
    void tenants_that_never_release_their_places_do_not_starve_another() {
        enter("a", false);
        enter("b", false);
        enter("c", false);
        for (int i = 0; i < ActiveTenantLimiter.MOST_TICKS_WITHOUT_A_PLACE; i++) {
            assertThat(admitted).isEmpty();
            ticks.remove().run();
        }
        assertThat(admitted).containsExactly("c");
    }

    @Test
    void a_waiting_tenant_that_wakes_by_itself_leaves_the_next_place_to_another() {
        busy = true;
        enter("a", false);
        enter("b", false);
        room.wake("a");
        busy = false;
        ticks.remove().run();
        assertThat(admitted).containsExactly("b");
    }

    @Test
    void there_is_no_spare_room_while_others_wait_or_have_all_places() {
        assertThat(room.hasSpareRoom()).isTrue();
        room.startsWait(true);
        assertThat(room.hasSpareRoom()).isFalse();
        room.startsWait(false);

        busy = true;
        enter("a", false);
        busy = false;
        assertThat(room.hasSpareRoom()).isFalse();

        room.wake("a");
        assertThat(room.hasSpareRoom()).isTrue();
        room.wake("b");
        assertThat(room.hasSpareRoom()).isFalse();
    }

    @Test
    void a_tenant_that_stopped_waiting_is_not_admitted() {
        enter("a", false);
        enter("b", false);
        enter("c", false);
        room.leave("c");
        room.leave("a");
        assertThat(admitted).isEmpty();
        assertThat(enter("d", false)).isTrue();
        assertThat(enter("e", false)).isFalse();
    }

    @Test
    void a_tenant_that_wakes_by_itself_takes_a_place_at_once() {
        enter("a", false);
        room.wake("b");
        room.wake("c");
        assertThat(room.isFull()).isTrue();
        assertThat(enter("d", false)).isFalse();
        room.leave("b");
        assertThat(admitted).as("two are awake still").isEmpty();
        room.leave("c");
        assertThat(admitted).containsExactly("d");
    }

    private boolean enter(String who, boolean urgent) {
        return room.enter(who, urgent, () -> admitted.add(who));
    }
}
