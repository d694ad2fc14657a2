package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.Estate.DR;
import static io.siterecovery.pgctl.Estate.PRIMARY;
import static io.siterecovery.pgctl.Estate.answers;
import static io.siterecovery.pgctl.Estate.group;
import static io.siterecovery.pgctl.Estate.overview;
import static io.siterecovery.pgctl.Estate.quorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.pgctl.Estate.Draft;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplacementAdviceTest {

    @Test
    void lists_each_disk_and_removes_each_lost_node_once_before_replicas_are_created() {
        List<Advice> advice =
                advise(
                        lacking(
                                "db",
                                "summary\ndisk a: no replica\nlinstor node lost n1\nlinstor resource create n2 a"),
                        lacking(
                                "web",
                                "summary\ndisk b: no replica\nlinstor node lost n1\nlinstor node lost n2\nlinstor resource create n1 b"));

        assertThat(advice.getFirst().next()).isEmpty();
        assertThat(advice.getFirst().message().lines())
                .contains("staging/db: disk a: no replica", "staging/web: disk b: no replica")
                .filteredOn(line -> line.startsWith("linstor"))
                .containsExactly(
                        "linstor node lost n1",
                        "linstor node lost n2",
                        "linstor resource create n1 b",
                        "linstor resource create n2 a");
    }

    @Test
    void shows_a_message_without_details_as_it_is() {
        assertThat(advise(lacking("db", "install the agents")).getFirst().message())
                .endsWith("staging/db: install the agents");
    }

    private static List<Advice> advise(Draft... groups) {
        return new ReplacementAdvice()
                .advise(
                        overview(
                                answers(PRIMARY),
                                answers(DR, groups),
                                quorum("Healthy", "Healthy")));
    }

    private static Draft lacking(String name, String message) {
        Draft draft = group(name, "cluster2").vm("Running");
        draft.json()
                .withArray("/status/conditions")
                .addObject()
                .put("type", "ReplicasRebuilt")
                .put("status", "False")
                .put("message", message);
        return draft;
    }
}
