package io.siterecovery.simulator.control;

import io.siterecovery.failover.guard.OutageReleases;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** What one process runs for every deployment while the broker is down, assigned or not. */
final class OutageProcess {
  private static final long NOTICED_AFTER = 3 * EventQueue.SECOND;

  /** The product waits this long for other clients to reconnect. */
  private static final long ENDS_AFTER = 45 * EventQueue.SECOND;

  private final Process process;
  private final ProcessEnvironment around;
  private final List<OutageReleases> running = new ArrayList<>();
  private long changes;

  OutageProcess(Process process, ProcessEnvironment around) {
    this.process = process;
    this.around = around;
  }

  void start() {
    around.world().broker().listen(this::brokerChanged);
    brokerChanged();
  }

  private void brokerChanged() {
    boolean away = around.world().broker().away();
    long change = ++changes;
    if (away == running.isEmpty()) {
      process
          .agenda()
          .after(
              away ? NOTICED_AFTER : ENDS_AFTER,
              () ->
                  process.deliver(() -> {
                    if (change == changes) {
                      running.forEach(OutageReleases::close);
                      running.clear();
                      if (away) {
                        around.world().tenants().forEach(this::run);
                      }
                    }
                  }));
    }
  }

  private void run(Tenant tenant) {
    RandomSource random = around.network().random().fork();
    Producer unused =
        new Producer(
            process, process.name(), 0, around.world().broker(), random.fork(), (_, _) -> {});
    Ports ports =
        new Ports(
            tenant,
            process.name(),
            around.client(process, tenant, World.QUORUM),
            around.client(process, tenant, World.EAST),
            around.client(process, tenant, World.WEST),
            unused,
            process.clock(),
            ServiceClient.Factory.NONE,
            Optional.empty(),
            new InternalErrors(),
            Optional.empty(),
            new AtomicLong());
    OutageReleases releases =
        new OutageReleases(around.bugs().outagePorts(ports), process.turns(), random.generator());
    running.add(releases);
    releases.start();
  }
}
