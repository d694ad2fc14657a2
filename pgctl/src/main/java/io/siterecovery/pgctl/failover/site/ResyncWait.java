package io.siterecovery.pgctl.failover.site;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Group;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Watches a group until its resync has finished.
 *
 * @param timeLeft empty if there is no timeout
 * @param progress receives the state of the resync
 */
record ResyncWait(
    Site site, Group group, Supplier<Optional<Duration>> timeLeft, Consumer<String> progress) {

  /** How long DRBD may take to connect before a resync, or to untaint its nodes after one. */
  private static final Duration SETTLE = Duration.ofSeconds(20);

  /** Returns when another dry run may succeed, or on timeout. */
  void await() {
    boolean resyncing = true;
    while (resyncing) {
      if (until(now -> !now.isResyncing(), timeLeft.get()).isEmpty()) {
        return;
      }
      Duration settle = timeLeft.get().filter(left -> left.compareTo(SETTLE) < 0).orElse(SETTLE);
      resyncing =
          until(ResyncWait::hasSettled, Optional.of(settle)).filter(Group::isResyncing).isPresent();
    }
  }

  private static boolean hasSettled(Group now) {
    return now.isReady()
        || now.readiness().equals("TaintsNotChecked")
        || now.isResyncing()
        || now.hasDiverged();
  }

  private Optional<Group> until(Predicate<Group> wanted, Optional<Duration> timeout) {
    return new ObjectWatch(
            site.api(), ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
        .until(
            json -> {
              Group now = new Group(site.name(), json);
              progress.accept(now.message(Group.READY));
              return wanted.test(now);
            },
            progress,
            timeout.orElse(null))
        .map(json -> new Group(site.name(), json));
  }
}
