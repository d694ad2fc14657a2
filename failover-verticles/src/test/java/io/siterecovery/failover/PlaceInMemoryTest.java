package io.siterecovery.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.PlaceInMemory.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlaceInMemoryTest {

    private static final String EVERYTHING = "look at everything";

    private final ManualTime others = new ManualTime(Instant.EPOCH);
    private final List<String> done = new ArrayList<>();
    private boolean mayWait = true;
    private final PlaceInMemory place =
            new PlaceInMemory(others, false, () -> mayWait, () -> done.add(EVERYTHING));

    @Test
    void a_disk_state_takes_a_free_place_at_once_and_a_heartbeat_needs_none() {
        offer("beats", 1, Entry.IN_ORDER);
        assertThat(others.hasGivenAPlace()).isFalse();

        offer("disk", 1, Entry.WITH_A_PLACE);

        assertThat(done).containsExactly("beats 1", "disk 1");
        assertThat(others.hasGivenAPlace()).isTrue();
    }

    @Test
    void without_a_place_the_latest_record_of_each_key_waits_and_heartbeats_stay_behind() {
        others.letOthersTakeAllPlaces();
        offer("beats", 1, Entry.IN_ORDER);
        offer("a", 1, Entry.WITH_A_PLACE);
        offer("beats", 2, Entry.IN_ORDER);
        offer("b", 1, Entry.WITH_A_PLACE);
        offer("a", 2, Entry.WITH_A_PLACE);
        offer("beats", 3, Entry.IN_ORDER);
        assertThat(done).containsExactly("beats 1");

        others.freeAPlace();

        assertThat(done).containsExactly("beats 1", "b 1", "a 2", "beats 3", EVERYTHING);
    }

    @Test
    void an_order_never_waits_and_is_decided_on_all_earlier_records() {
        others.letOthersTakeAllPlaces();
        offer("disk", 1, Entry.WITH_A_PLACE);

        offer("order", 1, Entry.AT_ONCE);
        offer("disk", 2, Entry.WITH_A_PLACE);

        assertThat(done).containsExactly("disk 1", EVERYTHING, "order 1", "disk 2");
    }

    @Test
    void records_stop_waiting_when_a_timer_has_read_the_facts() {
        others.letOthersTakeAllPlaces();
        offer("disk", 1, Entry.WITH_A_PLACE);

        mayWait = false;
        offer("beats", 1, Entry.IN_ORDER);

        assertThat(done).containsExactly("disk 1", "beats 1");
    }

    @Test
    void work_that_has_seen_facts_without_the_waiting_records_begins_again() {
        others.letOthersTakeAllPlaces();
        offer("disk", 1, Entry.WITH_A_PLACE);
        mayWait = false;

        assertThat(place.enter()).isFalse();

        assertThat(done).containsExactly("disk 1", EVERYTHING);
        assertThat(place.enter()).isTrue();
    }

    @Test
    void refused_work_is_not_lost_when_the_deployment_wakes_for_another_reason() {
        others.letOthersTakeAllPlaces();
        assertThat(place.enter()).isFalse();

        place.occupy();
        place.leave();
        place.occupy();

        assertThat(done).containsExactly(EVERYTHING);
    }

    private void offer(String key, int version, Entry entry) {
        place.offer(key, entry, () -> done.add(key + " " + version));
    }
}
