package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks each write of the control plane at the moment when it takes effect. */
final class WriteRules {

  /** A write may have been decided on a desired state that is this old. */
  private static final long STALE = 90 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final LongSupplier now;
  private final Violations found;
  private final Map<Group, Map<Long, Owner>> holders = new HashMap<>();
  private final Map<String, FencingToken> highest = new HashMap<>();
  private final Map<String, Long> desiredStopped = new HashMap<>();

  /** The group objects that a user has set to stopped and that still say so, by cluster. */
  private final Map<String, Set<ObjectKey>> keptStopped = new HashMap<>();

  private final Set<String> everFenced = new HashSet<>();
  private final Map<Group, Set<String>> disturbed = new HashMap<>();
  private final Set<String> unpreventable = new HashSet<>();

  WriteRules(World world, StoredState truth, LongSupplier now, Violations found) {
    this.world = world;
    this.truth = truth;
    this.now = now;
    this.found = found;
    if (world.layout().unclear()) {
      world
          .layout()
          .groups()
          .getFirst()
          .machines()
          .forEach(m -> unpreventable.add(location(World.WEST, m.namespace(), m.name())));
    }
  }

  void landed(Change change) {
    String kind = change.key().kind().kind();
    switch (kind) {
      case "VirtualMachine" -> virtualMachine(change);
      case "ConfigMap" -> fence(change);
      case "GroupOwnership" -> closed(change);
      case "ProtectionGroup" -> recordDesiredState(change);
      default -> {}
    }
  }

  private void recordDesiredState(Change change) {
    Stored now = change.now();
    boolean stopped =
        now == null
            || now.text("spec", "desiredState").equals("stopped")
            || now.at("spec", "paused").asBoolean();
    boolean was =
        change.before() != null && change.before().text("spec", "desiredState").equals("stopped");
    if ((stopped || was) && change.author().human()) {
      desiredStopped.put(change.key().name(), this.now.getAsLong());
    }
    Set<ObjectKey> kept = keptStopped.computeIfAbsent(change.server().name(), _ -> new HashSet<>());
    if (now == null || !now.text("spec", "desiredState").equals("stopped")) {
      kept.remove(change.key());
    } else if (!was && change.author().human()) {
      kept.add(change.key());
    }
  }

  private void virtualMachine(Change change) {
    String site = change.server().name();
    Optional<Group> group = truth.groupOf(change.key().namespace(), change.key().name());
    if (group.isEmpty() || change.now() == null) {
      return;
    }
    boolean ran = change.before() != null && !halted(change.before());
    boolean runs = !halted(change.now());
    if (change.author().human() && runs && !ran) {
      startedByUser(site, group.get(), change);
    }
    if (!change.author().ours()) {
      return;
    }
    fencingTokens(change);
    if (runs && !ran) {
      unpreventable.remove(site + "/" + change.key());
    }
    Optional<Ownership> ownership = truth.ownership(group.get());
    if (runs && !ran) {
      started(site, group.get(), ownership, change);
    } else if (ran && !runs) {
      stopped(site, group.get(), ownership, change);
    }
  }

  static boolean halted(Stored vm) {
    JsonNode spec = vm.at("spec");
    return spec.has("running")
        ? !spec.get("running").asBoolean()
        : spec.path("runStrategy").asText().equals("Halted");
  }

  /**
   * TokensNeverRegress: a write with an older fencing token never reaches an object that has a
   * newer one.
   */
  private void fencingTokens(Change change) {
    Stored now = change.now();
    Optional<FencingToken> written =
        now == null ? Optional.empty() : FencingToken.parse(now.annotation(ApiGroups.CLAIM));
    if (written.isEmpty()) {
      return;
    }
    String location = change.server().name() + "/" + change.key();
    FencingToken before = highest.get(location);
    if (before != null
        && !(change.before() == null && now != null && halted(now))
        && before.isHigherThan(written.get())) {
      found.accept(
          "TokensNeverRegress",
          change.author().who()
              + " wrote "
              + written.get()
              + " on "
              + change.key()
              + " of "
              + change.server().name()
              + " after "
              + before);
    } else {
      highest.put(location, written.get());
    }
  }

  /** VMs are started only at the active site, or at a source that fencing has not reached yet. */
  private void started(String site, Group group, Optional<Ownership> ownership, Change change) {
    Predicate<Ownership> allows =
        o ->
            switch (o.owner()) {
              case Owner.At(var at) ->
                  at.name().equals(site) && !o.notRecovered().contains(change.key().name());
              case Owner.Moving(var from, _) ->
                  from.name().equals(site) && tokenOf(change).epoch() < o.epoch();
              case Owner.Unclaimed() -> false;
            };
    if (ownership.filter(allows).isEmpty()) {
      found.accept(
          "SingleWriter",
          change.author().who()
              + " started "
              + change.key()
              + " on "
              + site
              + " while "
              + group
              + " is "
              + ownership.map(Ownership::owner));
    }
  }

  private static FencingToken tokenOf(Change change) {
    Stored now = change.now();
    return (now == null
            ? Optional.<FencingToken>empty()
            : FencingToken.parse(now.annotation(ApiGroups.CLAIM)))
        .orElse(new FencingToken("", "", Long.MAX_VALUE, 0));
  }

  /**
   * The control plane stops VMs at the active site only if the group's desired state requires it.
   */
  private void stopped(String site, Group group, Optional<Ownership> ownership, Change change) {
    Long desired = desiredStopped.get(group.name());
    boolean desiredState =
        (desired != null && now.getAsLong() - desired < STALE)
            || Stream.of(site, World.QUORUM)
                .flatMap(cluster -> keptStopped.getOrDefault(cluster, Set.of()).stream())
                .anyMatch(key -> StoredState.isOf(group, key));
    // The active site has changed since the token was written, and the new token has not
    // arrived there yet.
    boolean heldHere =
        ownership.filter(o -> o.owner().isAt(new ClusterId(site))).isPresent()
            && !truth.isLeftBehind(group, change.key().name())
            && heldUnder(group, tokenOf(change), site);
    boolean unclaimed = ownership.map(o -> o.owner() instanceof Owner.Unclaimed).orElse(true);
    if (unclaimed || (heldHere && !desiredState)) {
      found.accept(
          "FencingComesFirst",
          change.author().who()
              + " stopped "
              + change.key()
              + " on "
              + site
              + " while "
              + group
              + " is "
              + ownership.map(Ownership::owner));
    }
  }

  private boolean heldUnder(Group group, FencingToken token, String site) {
    Map<Long, Owner> known = holders.getOrDefault(group, Map.of());
    Owner then = known.get(token.epoch());
    return then == null || then.isAt(new ClusterId(site));
  }

  /** Users may start VMs that are not fenced. The fence must reject all other starts. */
  private void startedByUser(String site, Group group, Change change) {
    Optional<Ownership> ownership = truth.ownership(group);
    if (ownership.filter(o -> o.owner().isAt(new ClusterId(site))).isPresent()) {
      return;
    }
    String location = site + "/" + change.key();
    if (truth.unclaimed(group)
        || !world.at(site).admission().inForce(group.namespace())
        || !everFenced.contains(location)) {
      disturbed.computeIfAbsent(group, g -> new HashSet<>()).add(site);
      unpreventable.add(location);
    } else {
      found.accept(
          "FenceIsEnforced",
          change.author().who() + " was able to start " + change.key() + " on " + site);
    }
  }

  private void fence(Change change) {
    if (!change.key().name().equals(ApiGroups.FENCE)) {
      return;
    }
    String site = change.server().name();
    JsonNode before = change.before() == null ? null : change.before().at("data");
    JsonNode after = change.now() == null ? null : change.now().at("data");
    if (after != null) {
      after
          .properties()
          .forEach(e -> everFenced.add(location(site, change.key().namespace(), e.getKey())));
    }
    if (before != null && change.author().human()) {
      // Users can start the VM until the admission policy is in force, and not after that.
      before
          .properties()
          .forEach(e -> everFenced.remove(location(site, change.key().namespace(), e.getKey())));
    }
    if (before != null && change.author().ours()) {
      before
          .properties()
          .forEach(e -> {
            if (after == null || !after.has(e.getKey())) {
              unlisted(site, change, e.getKey(), FencingToken.parse(e.getValue().asText()));
            }
          });
    }
  }

  /** A VM is unfenced only at the active site, or at a source that fencing has not reached yet. */
  private void unlisted(String site, Change change, String vm, Optional<FencingToken> under) {
    Optional<Group> group = truth.groupOf(change.key().namespace(), vm);
    if (group.isEmpty()) {
      return;
    }
    boolean closing =
        movingFrom(group.get(), site)
            && under.filter(c -> c.epoch() < epoch(group.get())).isPresent();
    boolean open = truth.heldAt(group.get(), site) && !truth.isLeftBehind(group.get(), vm);
    if (!open && !closing && !leftAndAlone(site, group.get(), change.key().namespace(), vm)) {
      found.accept(
          "SingleWriter",
          change.author().who()
              + " unfenced "
              + vm
              + " on "
              + site
              + " while "
              + group.get()
              + " is "
              + truth.ownership(group.get()).map(Ownership::owner));
    }
    everFenced.remove(location(site, change.key().namespace(), vm));
  }

  /** Whether the VM has left the group, and can start at no more than one site. */
  private boolean leftAndAlone(String site, Group group, String namespace, String vm) {
    String other = World.otherThan(site);
    boolean isOffThere =
        world.at(other).get(ResourceKind.VIRTUAL_MACHINE, namespace, vm).isEmpty()
            || world
                .at(other)
                .get(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE)
                .filter(fence -> fence.at("data").has(vm))
                .isPresent();
    boolean isAbsent = world.at(site).get(ResourceKind.VIRTUAL_MACHINE, namespace, vm).isEmpty();
    return group.machines().stream()
        .filter(machine -> machine.name().equals(vm))
        .anyMatch(machine ->
            truth.isReleased(group, machine)
                ? isAbsent
                    || (isOffThere && world.kubeVirt(other).guest(machine).isEmpty())
                    || wasJustRecreated(machine, site)
                : isAbsent && (hasJustRejoined(machine) || truth.hasNoValidSpec(group)));
  }

  /**
   * Two API servers share no transaction, so a user can recreate the VM at the other site after the
   * control plane has found it missing. That starts nothing here as long as this copy is halted.
   */
  private boolean wasJustRecreated(Machine machine, String site) {
    ApiServer other = world.at(World.otherThan(site));
    ObjectKey key =
        new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
    return truth.users().hasUnmarked(machine)
        && other.get(key).filter(vm -> now.getAsLong() - other.createdAt(vm) < STALE).isPresent()
        && world.at(site).get(key).filter(WriteRules::halted).isPresent();
  }

  /** A write may have been decided while the VM was still out of its group. */
  private boolean hasJustRejoined(Machine machine) {
    return truth.users().hasUnlisted(machine)
        && truth.users().hasChangedSince(machine, now.getAsLong() - STALE);
  }

  private long epoch(Group group) {
    return truth.ownership(group).map(Ownership::epoch).orElse(0L);
  }

  private boolean movingFrom(Group group, String site) {
    return truth
        .ownership(group)
        .filter(o -> o.owner() instanceof Owner.Moving(var from, _) && from.name().equals(site))
        .isPresent();
  }

  /** Fencing the source cancels the effect of earlier user actions. */
  private void closed(Change change) {
    Stored now = change.now();

    if (now != null) {
      Ownership is = StoredState.read(now);
      truth
          .groupOwned(change.key().namespace(), change.key().name())
          .ifPresent(group ->
              holders.computeIfAbsent(group, g -> new HashMap<>()).put(is.epoch(), is.owner()));
    }
    if (change.now() != null
        && StoredState.read(change.now()).owner() instanceof Owner.Moving
        && (change.before() == null
            || !(StoredState.read(change.before()).owner() instanceof Owner.Moving))) {
      truth.groupOwned(change.key().namespace(), change.key().name()).ifPresent(disturbed::remove);
    }
  }

  /**
   * Whether users have started the group's VMs there since fencing began, with no fence to reject
   * it.
   */
  boolean disturbed(Group group, String site) {
    return disturbed.getOrDefault(group, Set.of()).contains(site);
  }

  /** Whether a user started the VM at a site without a fence. */
  boolean excused(Guest guest) {
    return guest.startedByUser()
        && unpreventable.contains(
            location(guest.site(), guest.machine().namespace(), guest.machine().name()));
  }

  private static String location(String site, String namespace, String vm) {
    return site + "/VirtualMachine " + namespace + "/" + vm;
  }
}
