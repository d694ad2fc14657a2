package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.ALIAS;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;

import java.time.Duration;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a world with protected groups and no changes is idle. */
class IdleE2E {

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart().unused();

  /** In a suite, lets the idle minute pass while an earlier class works in another world. */
  static final class HeadStart implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      if (context.getConfigurationParameter(ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME).isPresent()) {
        WORLD.startEarly(context, IdleE2E::protect);
      }
    }
  }

  @Test
  void without_changes_nothing_is_written_to_any_api_server(FailoverWorld in) {
    // Applying the groups a second time would be a write, too.
    if (in.primary.field("pg", "web-tier", "staging", "{.metadata.name}").isEmpty()) {
      protect(in);
    }
    healthy(in.primary, "production", "web-tier");
    healthy(in.primary, "staging", "web-tier");
    in.isLeftAlone(Duration.ofSeconds(60));
  }

  private static void protect(FailoverWorld in) {
    in.primary.apply(group(ALIAS, "production", "web-tier", "web-vm-1", "web-vm-2"));
    in.primary.apply(group(CANONICAL, "staging", "web-tier", "web-vm-1", "web-vm-2"));
  }
}
