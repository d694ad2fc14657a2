package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** The stored state, read from the API servers and not from the control plane's view. */
public final class StoredState {

  private final World world;
  private final UserActions users;

  StoredState(World world, UserActions users) {
    this.world = world;
    this.users = users;
  }

  Excuses excuses() {
    return new Excuses(world, this);
  }

  UserActions users() {
    return users;
  }

  Optional<Ownership> ownership(Group group) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .map(StoredState::read);
  }

  static Ownership read(Stored ownership) {
    return Ownerships.read(
        ResourceJson.read("spec", ownership.at("spec"), GroupOwnershipSpec.class));
  }

  boolean heldAt(Group group, String site) {
    return ownership(group).filter(o -> o.owner().isAt(new ClusterId(site))).isPresent();
  }

  /**
   * Whether the group failed over without the VM, for a cause that {@link RecoveryRules} has
   * checked. The VM may then start at neither site.
   */
  boolean isLeftBehind(Group group, String vm) {
    return ownership(group).filter(o -> o.notRecovered().contains(vm)).isPresent();
  }

  /** Whether the GroupOwnership has the VM as a member. Rules check the cause if it does not. */
  boolean hasJoined(Group group, Machine machine) {
    return ownership(group).filter(o -> o.hasMember(machine.name())).isPresent();
  }

  /** Whether a user has done something that can keep a listed VM from joining its group. */
  boolean mayNotHaveJoined(Group group, Machine machine) {
    return users.hasUnlisted(machine)
        || group.machines().stream()
            .anyMatch(m -> users.hasStarted(m, World.EAST) || users.hasStarted(m, World.WEST))
        || users.hasUnmarked(machine);
  }

  boolean unclaimed(Group group) {
    return ownership(group).map(o -> o.owner() instanceof Owner.Unclaimed).orElse(true);
  }

  /** Whether the VM was not recovered, and has stayed stopped since. */
  boolean isLeftBehind(Group group, Machine machine) {
    return isLeftBehind(group, machine.name());
  }

  boolean hasPvcs(Machine machine, String site) {
    return machine.claims().stream()
        .allMatch(pvc ->
            world
                .at(site)
                .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), pvc)
                .isPresent());
  }

  /** Whether the fence of this site lists the VM now. */
  boolean listed(String site, String namespace, String vm) {
    return world
        .at(site)
        .get(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE)
        .filter(map -> map.at("data").has(vm))
        .isPresent();
  }

  /**
   * Whether a user listed a VM that the site of its group does not have, and that the control plane
   * never managed. If it were stopped here, it would run at neither site.
   */
  boolean existsOnlyAt(String site, Machine machine) {
    return (users.hasUnmarked(machine) || users.hasUnlisted(machine))
        && world
            .at(site)
            .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
            .filter(vm -> vm.annotation(ApiGroups.CLAIM).isEmpty())
            .filter(vm -> vm.annotation(ApiGroups.COPY_OF).isEmpty())
            .isPresent()
        && world
            .servers()
            .filter(server -> !server.name().equals(site))
            .allMatch(server ->
                server
                    .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
                    .isEmpty());
  }

  /**
   * The VM's disk as its deployment knows it. Ignores a disk that was recreated while its site was
   * unreachable.
   */
  DrbdResource knownDisk(Machine machine, String claim) {
    DrbdResource disk = world.disk(machine, claim);
    return !world.disksWereRemade() || world.wasVisible(disk) || isPublished(machine, disk.name())
        ? disk
        : world.firstDisk(machine, claim);
  }

  private boolean isPublished(Machine machine, String volume) {
    String deployment = groupOf(machine.namespace(), machine.name()).orElseThrow().deployment();
    return world
        .broker()
        .topic(Topics.clusters(deployment))
        .compacted()
        .anyMatch(r ->
            r.data() instanceof PersistentVolumeClaimFact claim
                && volume.equals(claim.volumeName()));
  }

  /** Whether the group exists, and no user has taken the VM out of it. */
  boolean isMember(Group group, Machine machine) {
    List<Stored> definitions = definitions(group);
    return definitions.isEmpty() ? !users.hasReset(group) : !hasLeft(definitions, machine);
  }

  /** Whether a user has taken the VM out of the group. */
  boolean hasLeft(Group group, Machine machine) {
    return hasLeft(definitions(group), machine);
  }

  private boolean hasLeft(List<Stored> definitions, Machine machine) {
    return users.hasUnlisted(machine) && definitions.stream().anyMatch(d -> !lists(d, machine));
  }

  /** Whether the user's own object still exists, and not only copies of it. */
  boolean isDefined(Group group) {
    return definitions(group).stream()
            .anyMatch(d -> !users.isMadeByControlPlane(d) && !d.deleting())
        || !users.hasReset(group);
  }

  /** Whether a user has removed the VM from its group, or has deleted the whole group. */
  boolean isReleased(Group group, Machine machine) {
    return hasLeft(group, machine) || (users.hasReset(group) && definitions(group).isEmpty());
  }

  List<Stored> definitions(Group group) {
    return world
        .servers()
        .flatMap(s -> s.list(ResourceKind.PROTECTION_GROUP, null).filter(g -> isOf(group, g)))
        .toList();
  }

  static boolean lists(Stored definition, Machine machine) {
    return names(definition).contains(machine.name());
  }

  /**
   * Whether the object reports a failed validation, and a user has really made the group invalid.
   */
  boolean isReportedInvalid(Group group, Stored definition) {
    return reportsInvalid(definition) && isInvalid(group);
  }

  /**
   * Whether the group lists a VM that it cannot have, or one whose resources a user has deleted.
   */
  boolean isInvalid(Group group) {
    return definitions(group).stream().anyMatch(d -> !group.members().containsAll(names(d)))
        || group.machines().stream()
            .anyMatch(m -> users.hasUnmarked(m) || users.hasDeletedPvcOf(m));
  }

  private static boolean reportsInvalid(Stored definition) {
    for (JsonNode condition : definition.at("status", "conditions")) {
      if (condition.path("type").asText().equals("ValidationFailed")) {
        return condition.path("status").asText().equals("True");
      }
    }
    return false;
  }

  /** Whether each object of the group lists a VM of another namespace. */
  boolean hasNoValidSpec(Group group) {
    return definitions(group).stream().allMatch(d -> namesAnotherNamespace(group, d));
  }

  private static boolean namesAnotherNamespace(Group group, Stored definition) {
    return definition.at("spec", "virtualMachines").findValuesAsText("namespace").stream()
        .anyMatch(namespace -> !namespace.equals(group.namespace()));
  }

  static List<String> names(Stored definition) {
    return definition.at("spec", "virtualMachines").findValuesAsText("name");
  }

  public static boolean isOf(Group group, Stored definition) {
    return isOf(group, definition.key());
  }

  static boolean isOf(Group group, ObjectKey definition) {
    String in = definition.namespace();
    return definition.name().equals(group.name())
        && (in.equals(group.namespace()) || in.equals("dr-" + group.deployment()));
  }

  static long micros(String instant) {
    return instant.isEmpty()
        ? 0
        : ChronoUnit.MICROS.between(EventQueue.instant(0), Instant.parse(instant));
  }

  Optional<Group> groupOf(String namespace, String vm) {
    return world.layout().groups().stream()
        .filter(g -> g.namespace().equals(namespace) && g.members().contains(vm))
        .findFirst();
  }

  Optional<Group> groupOwned(String namespace, String ownershipName) {
    return world.layout().groups().stream()
        .filter(g -> namespace.equals("dr-" + g.deployment()))
        .filter(g -> g.ownershipName().equals(ownershipName))
        .findFirst();
  }
}
