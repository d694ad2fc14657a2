package io.siterecovery.pgctl.forcestart;

import static io.siterecovery.pgctl.ClusterReplies.DR;
import static io.siterecovery.pgctl.ClusterReplies.PRIMARY;
import static io.siterecovery.pgctl.ClusterReplies.group;
import static io.siterecovery.pgctl.ClusterReplies.overview;
import static io.siterecovery.pgctl.ClusterReplies.reachable;
import static io.siterecovery.pgctl.ClusterReplies.unreachable;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.pgctl.ClusterReplies.Draft;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.resource.Group;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

/** What the command says when it has no active site to record. */
class UnfreezeCommandTest {

  private final Draft web = group("web", "cluster1");

  @Test
  void no_group_is_frozen_only_if_every_cluster_has_responded() {
    assertThat(printed(reachable(PRIMARY, web), reachable(DR))).contains("✓ No groups are frozen");
    assertThat(printed(reachable(PRIMARY, web), unreachable(DR)))
        .contains("Not checked: cluster2")
        .doesNotContain("✓");
  }

  @Test
  void a_group_that_still_reports_a_freeze_is_no_success() {
    assertThat(printed(reachable(PRIMARY, web.with(Group.OWNED, "False", "Frozen")), reachable(DR)))
        .contains("staging/web")
        .doesNotContain("✓");
  }

  private static String printed(ClusterReply... replies) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    UnfreezeCommand.reportNoSteps(Terminal.plain(out, out), overview(replies));
    return bytes.toString(UTF_8);
  }
}
