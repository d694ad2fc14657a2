package io.siterecovery.failover.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalTest {

    private static final Refusal CUT =
            Refusal.of("Cut", "%s is cut off", "cluster2")
                    .next("mend the network")
                    .seen(List.of("n1 is silent", "n2 is silent"));

    @Test
    void says_what_is_so_then_what_to_do_then_what_was_seen() {
        assertThat(CUT.message())
                .isEqualTo(
                        "cluster2 is cut off\nNext: mend the network\n"
                                + "Seen: n1 is silent; n2 is silent");
        assertThat(CUT.soFar()).isEqualTo("cluster2 is cut off\nSeen: n1 is silent; n2 is silent");
    }

    @Test
    void however_much_was_seen_the_message_stays_short() {
        List<String> facts =
                IntStream.range(0, 1000)
                        .mapToObj(i -> "fact " + i + " " + "x".repeat(400))
                        .toList();
        Refusal refusal = CUT.seen(facts);
        assertThat(refusal.message()).contains("fact 4").endsWith("; and 995 more");
        assertThat(refusal.message().length()).isLessThan(1_700);
        assertThat(refusal.seen(refusal.seen())).as("read back").isEqualTo(refusal);
    }

    @Test
    void several_are_told_as_one_in_the_same_order() {
        Refusal other = Refusal.of("Off", "the VMs are off").next("start them");
        Refusal both = Refusal.together(List.of(CUT, other));
        assertThat(both.reason()).isEqualTo("Cut");
        assertThat(both.message())
                .isEqualTo(
                        "cluster2 is cut off; the VMs are off\nNext: mend the network\nNext: start them\n"
                                + "Seen: n1 is silent; n2 is silent");
    }
}
