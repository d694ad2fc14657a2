package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The web page with the real onboarding API. {@link SiteManagerE2E} uses a stand-in. */
@Tag("console")
class OnboardedPageE2E {

  private static final String GROUP = "production/group-1";

  private static final int GROUPS = 12;

  /** The console shows the groups of all deployments. */
  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded().unused();

  @Test
  void each_role_sees_and_moves_on_the_web_page_what_it_may_and_no_more(OnboardedWorld onboarded)
      throws Exception {
    onboarded.protectGroup();
    FailoverWorld in = onboarded.in;
    SiteManagerPage page = start(onboarded);
    assertThat(page.faults()).isEmpty();

    assumeThat(SiteManagerPage.missing()).isEmpty();
    page.inBrowser(GROUP, "login", "move", "viewer", "silence");
    FailoverWorld.whileHanging(in.dr, "production", "group-1-vm-1", () -> cancelled(page));
    healthy(in.dr, "production", "group-1");
    page.inBrowser(GROUP, "move");
    page.page().process().close();
  }

  @Test
  void a_lost_site_is_recovered_with_the_commands_that_the_console_shows() throws Exception {
    assumeThat(SiteManagerPage.missing()).isEmpty();
    try (OnboardedWorld onboarded = new OnboardedWorld(GROUPS)) {
      onboarded.api.untilPhase("prod", "Active");
      FailoverWorld in = onboarded.in;
      List<String> groups =
          IntStream.rangeClosed(1, GROUPS).mapToObj(number -> "group-" + number).toList();
      for (String group : groups) {
        String priority = "spec:\n  priority: " + (1 + groups.indexOf(group) % 5) + "\n";
        in.primary.apply(
            FailoverWorld.group(CANONICAL, "production", group, group + "-vm-1")
                .replace("spec:\n", priority));
      }
      groups.forEach(group -> healthy(in.primary, "production", group));
      SiteManagerPage page = start(onboarded);
      page.recover(in.world.kubeconfig("cluster1").resolveSibling("."));
      assertThat(in.world.drbd().doubleUses()).isEmpty();
      page.page().process().close();
    }
  }

  private static SiteManagerPage start(OnboardedWorld onboarded) {
    EmbeddedWorld.Page started = onboarded.in.world.startWebPage();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> PublicOutputs.scrape(started.process(), "/healthz").contains("{"));
    return new SiteManagerPage(started, onboarded.tokens);
  }

  private static void cancelled(SiteManagerPage page) {
    try {
      page.inBrowser(GROUP, "cancel");
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
