package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.DrbdOperators;
import io.siterecovery.simulator.world.PlainDisk;
import io.siterecovery.simulator.world.PlainVm;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The invariants of a ProtectionRequest. {@link PlainVm} itself notices a lost write. */
public final class ProtectionRules {

  private static final List<String> PHASES =
      List.of(
          "",
          "Pending",
          "Validating",
          "CreatingDRBD",
          "Syncing",
          "ReadyToActivate",
          "Activating",
          "Protected");
  private static final List<String> ALARMS =
      List.of("stalled", "check ", "interrupted", "no longer references", "was deleted");

  private final World world;
  private final PlainVm vm;
  private final boolean calm;
  private final BiConsumer<String, String> found;
  private final Set<String> secrets = new TreeSet<>();
  private long outage;

  /**
   * @param calm whether nothing but the control plane is disturbed
   */
  public ProtectionRules(World world, PlainVm vm, boolean calm, BiConsumer<String, String> found) {
    this.world = world;
    this.vm = vm;
    this.calm = calm;
    this.found = found;
    world.servers().forEach(server -> server.listen(this::changed));
  }

  /** A VM that was stopped for its switch waits for the control plane, but no longer than that. */
  public void controlPlaneIsDownFor(long time) {
    outage = time;
  }

  private void changed(ApiServer.Change change) {
    Stored now = change.now();
    Stored before = change.before();
    if (now == null) {
      return;
    }
    ResourceKind kind = change.key().kind();
    if (kind.equals(ResourceKind.SECRET) && !change.server().name().equals(World.QUORUM)) {
      now.at("data").forEach(value -> secrets.add(value.asText()));
    } else if (secrets.stream().anyMatch(now.tree().toString()::contains)) {
      found.accept("SecretStaysInSecrets", now.key() + " contains a shared secret");
    }
    if (kind.equals(ResourceKind.PROTECTION_REQUEST) && before != null) {
      reported(before.text("status", "phase"), now);
    }
  }

  private void reported(String before, Stored request) {
    String phase = request.text("status", "phase");
    String message = request.text("status", "message");
    if (phase.equals("Protected") && !vm.disks().stream().allMatch(PlainDisk::wasSynced)) {
      found.accept("ProtectedMeansSynced", "Protected before the initial sync has finished");
    }
    int advance = PHASES.indexOf(phase) - PHASES.indexOf(before);
    if (calm && advance != 0 && advance != 1) {
      found.accept("NoFalseAlarm", "%s follows %s: %s".formatted(phase, before, message));
    }
    if (calm && ALARMS.stream().anyMatch(message::contains)) {
      found.accept("NoFalseAlarm", "false alarm: " + message);
    }
  }

  /** Whether a request with this message is done, or tells its user what to do. */
  public static boolean isFinal(String message) {
    return Stream.of("all writes are replicated", "recreate", "Use these PVCs")
        .anyMatch(message::contains);
  }

  /** After all faults have ended, with the request still there. */
  public void settled(Stored request) {
    String phase = request.text("status", "phase");
    String message = request.text("status", "message");
    if (message.startsWith("all writes are replicated")) {
      if (!vm.disks().stream().allMatch(PlainDisk::isReplicated)) {
        found.accept("ProtectedMeansSynced", "the other site lacks writes, but: " + message);
      }
    } else if (calm || !isFinal(message)) {
      found.accept("ProtectionEnds", phase + ": " + message);
    }
    restarted(1);
  }

  /** After the request was deleted. */
  public void removed(List<String> expectedClaims) {
    for (ResourceKind kind :
        List.of(ResourceKind.PROTECTION_REQUEST, ResourceKind.DRBD_VOLUME, ResourceKind.SECRET)) {
      world
          .servers()
          .flatMap(server -> server.list(kind, null))
          .forEach(
              left -> found.accept("UnprotectingCleansUp", left.key() + " " + left.at("status")));
    }
    if (!expectedClaims.containsAll(vm.claims())) {
      found.accept("UnprotectingCleansUp", "the VM uses " + vm.claims());
    }
    restarted(2);
  }

  private void restarted(int times) {
    if (!vm.runs()) {
      found.accept("DesiredVmsRun", "the VM does not run");
    }
    if (calm && (vm.stops() > times || vm.longestDowntime() >= outage + DrbdOperators.SYNC_TIME)) {
      found.accept(
          "NoExtraDowntime",
          "the VM was stopped %d times, for up to %d ms"
              .formatted(vm.stops(), vm.longestDowntime() / 1000));
    }
  }
}
