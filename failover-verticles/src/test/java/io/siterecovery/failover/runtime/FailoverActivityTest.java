package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailoverActivityTest {

    private Duration now = Duration.ofHours(1);
    private final FailoverActivity activity = new FailoverActivity(() -> now.toNanos());

    @Test
    void a_deployment_does_not_give_way_to_itself() {
        assertThat(activity.isActiveBesides("a")).isFalse();
        activity.stepped("a");
        assertThat(activity.isActiveBesides("a")).isFalse();
        assertThat(activity.isActiveBesides("b")).isTrue();
    }

    @Test
    void a_step_counts_for_a_second_whatever_the_asking_deployment_does() {
        activity.stepped("a");
        now = now.plusMillis(999);
        activity.stepped("b");
        activity.stepped("b");
        assertThat(activity.isActiveBesides("b")).isTrue();
        now = now.plusMillis(1);
        assertThat(activity.isActiveBesides("b")).isFalse();
    }
}
