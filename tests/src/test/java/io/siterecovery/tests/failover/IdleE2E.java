package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.ALIAS;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a world with protected groups and no changes is idle. */
@Tag("status")
class IdleE2E {

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart().unused();

  @Test
  void without_changes_nothing_is_written_to_any_api_server(FailoverWorld in) {
    in.primary.apply(group(ALIAS, "production", "web-tier", "web-vm-1", "web-vm-2"));
    in.primary.apply(group(CANONICAL, "staging", "web-tier", "web-vm-1", "web-vm-2"));
    healthy(in.primary, "production", "web-tier");
    healthy(in.primary, "staging", "web-tier");
    in.isLeftAlone(Duration.ofSeconds(60));
  }
}
