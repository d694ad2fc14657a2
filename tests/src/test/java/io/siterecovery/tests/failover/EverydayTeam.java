package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.EverydayTruth.PVCS;
import static io.siterecovery.tests.failover.EverydayTruth.SITES;
import static io.siterecovery.tests.failover.EverydayTruth.VMS;
import static io.siterecovery.tests.failover.EverydayTruth.nameOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.tests.failover.EverydayStep.Operation;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The users of one namespace, who follow the manual. Every namespace has the same names. */
final class EverydayTeam {

  private static final List<String> NAMES = List.of("web", "db", "app");
  private static final List<String> GROUPS = List.of("front", "back");

  /** The status has the commands for a limited number of unused disks, over all namespaces. */
  private static final int MAX_UNUSED = 3;

  private final EverydayWorld world;
  private final EverydayTruth truth;
  private final EverydayDisks disks;
  private final EverydaySnapshots snapshots;
  private final EverydayAdvice advice;
  private final String namespace;
  private final Map<String, EverydayVm> vms = new TreeMap<>();
  private final EverydayLeftovers leftovers;

  /** The site that was active when each group was last deleted. */
  private final Map<String, String> deletedAt = new TreeMap<>();

  private int serial;

  EverydayTeam(EverydayWorld world, String namespace) {
    this.world = world;
    this.truth = world.truth;
    this.disks = new EverydayDisks(world);
    this.snapshots = new EverydaySnapshots(world);
    this.advice = new EverydayAdvice(world);
    this.namespace = namespace;
    this.leftovers = new EverydayLeftovers(world, namespace, vms.values());
  }

  List<EverydayVm> vms() {
    return List.copyOf(vms.values());
  }

  /** Draws an operation by its weight, and then one of the ways in which it is possible. */
  EverydayStep choose(Random dice) {
    boolean isCluttered =
        !steps(Operation.FREE_SPACE).isEmpty() && leftovers.volumes().size() > MAX_UNUSED;
    List<List<EverydayStep>> choices =
        (isCluttered ? Stream.of(Operation.FREE_SPACE) : Stream.of(Operation.values()))
            .flatMap(operation -> Collections.nCopies(operation.weight, steps(operation)).stream())
            .filter(steps -> !steps.isEmpty())
            .toList();
    List<EverydayStep> steps = choices.get(dice.nextInt(choices.size()));
    return steps.get(dice.nextInt(steps.size()));
  }

  private List<EverydayStep> steps(Operation operation) {
    return NAMES.stream()
        .flatMap(name ->
            ways(operation, name).stream()
                .map(how -> new EverydayStep(operation, namespace, name, how)))
        .toList();
  }

  private List<String> ways(Operation operation, String name) {
    EverydayVm vm = vms.get(name);
    if (vm == null) {
      return SITES.stream()
          .filter(_ -> operation == Operation.CREATE)
          .flatMap(site -> EverydayDisks.STYLES.stream().map(style -> site + "+" + style))
          .toList();
    }
    if (!vm.isProtected()) {
      return switch (operation) {
        case PROTECT -> groupsFor(vm);
        case RETIRE -> when(true);
        default -> List.of();
      };
    }
    boolean linstor = !world.hasOperator;
    boolean isSaved = linstor && !truth.snapshots(vm).isEmpty();
    return switch (operation) {
      case CREATE, PROTECT, REPLACE_NODE -> List.of();
      case UNPROTECT, RETIRE, FAIL_OVER, GROW_DISK, DELETE_AND_APPLY, DELETE_AT_STANDBY ->
          when(true);
      case MOVE -> groupsFor(vm);
      case ADD_DISK -> when(vm.addedDisks.size() < 2);
      case REMOVE_DISK -> vm.addedDisks;
      case SCHEDULE -> when(linstor && !world.claims.group(vm).path("spec").has("snapshots"));
      case SNAPSHOT -> when(linstor);
      case RESTORE -> isSaved ? List.of("oldest", "newest") : when(!linstor && serial % 4 == 0);
      case SWITCH_BACK -> when(!vm.wayBack.isEmpty());
      case FREE_SPACE -> when(linstor && !leftovers.volumes().isEmpty());
      case ATTACH_COPY ->
          vms.values().stream()
              .filter(other -> isSaved && other.site.equals(vm.site))
              .filter(other -> other.isProtected() && other.addedDisks.size() < 2)
              .map(other -> other.name)
              .toList();
    };
  }

  private static List<String> when(boolean isPossible) {
    return isPossible ? List.of("") : List.of();
  }

  /** The other groups that are active where the VM runs, or do not exist yet. */
  private List<String> groupsFor(EverydayVm vm) {
    return GROUPS.stream()
        .filter(group -> !group.equals(vm.group))
        .filter(group -> members(group).stream().allMatch(other -> other.site.equals(vm.site)))
        .toList();
  }

  private List<EverydayVm> members(String group) {
    return vms.values().stream().filter(vm -> vm.group.equals(group)).toList();
  }

  void perform(EverydayStep step) {
    serial++;
    if (step.operation() == Operation.CREATE) {
      vms.put(
          step.subject(),
          new EverydayVm(namespace, step.subject(), step.how().split("\\+", -1)[0]));
    }
    EverydayVm vm = Objects.requireNonNull(vms.get(step.subject()), "no such VM: " + step);
    switch (step.operation()) {
      case CREATE -> {
        disks.create(vm, step.how().split("\\+", -1)[1]);
        acceptLosses(vm);
      }
      case PROTECT -> protect(vm, step.how());
      case UNPROTECT -> unprotect(vm);
      case MOVE -> {
        leave(vm);
        join(vm, step.how());
      }
      case ADD_DISK -> {
        String disk = "data" + serial;
        disks.createClaim(vm, vm.name + "-" + disk);
        disks.attach(vm, disk, vm.name + "-" + disk);
      }
      case GROW_DISK -> grow(vm);
      case REMOVE_DISK -> disks.detach(vm, step.how());
      case DELETE_AND_APPLY -> deleteAndApply(vm);
      case DELETE_AT_STANDBY -> disks.delete(vm.standby(), vm);
      case RETIRE -> retire(vm);
      case SCHEDULE -> snapshots.schedule(vm);
      case SNAPSHOT -> snapshots.take(vm, vm.name + "-own-" + serial);
      case RESTORE -> restore(vm, step.how());
      case SWITCH_BACK -> {
        snapshots.switchBack(vm);
        acceptLosses(vm);
      }
      case ATTACH_COPY ->
          disks.attach(
              Objects.requireNonNull(vms.get(step.how())), "copy" + serial, snapshots.copy(vm));
      case FREE_SPACE -> freeSpace();
      case FAIL_OVER -> failOver(vm);
      case REPLACE_NODE -> throw new IllegalArgumentException("a node has no namespace: " + step);
    }
    settle();
  }

  private void protect(EverydayVm vm, String group) {
    if (world.hasOperator) {
      pgctl("protect " + vm.name);
      assertThat(truth.claims(vm.site, vm).values())
          .as("the disks of %s, which pgctl reports as replicated", vm)
          .allMatch(claim -> truth.resource(vm.site, namespace, claim).isPresent());
      world.awaitRunning(vm);
    }
    join(vm, group);
  }

  private void join(EverydayVm vm, String group) {
    String words =
        members(group).isEmpty()
            ? "create protectiongroup %s --vm %s".formatted(group, vm.name)
            : "add vm %s --group %s --yes".formatted(vm.name, group);
    Kubectl.Answer answer = world.attempt(words + " -n " + namespace);
    boolean inherits = members(group).isEmpty() && vm.standby().equals(deletedAt.get(group));
    if (inherits && answer.text().contains("It joins when the group fails over to " + vm.site)) {
      // A group that is created again within a minute keeps its active site.
      pgctl("failover %s --to %s --yes".formatted(group, vm.site));
    } else if (answer.code() != 0) {
      // A VM that its owner has created at both sites is overwritten only with their consent.
      JsonNode other = truth.get(vm.standby(), VMS, namespace, vm.name);
      assertThat(isUsersOwn(other) && advice.overwrite(vm, answer.text()))
          .as("pgctl %s has failed only for that reason:%n%s", words, answer.text())
          .isTrue();
    }
    vm.group = group;
  }

  /** A VM that the user has created stays theirs after Site Recovery has adopted it. */
  private static boolean isUsersOwn(JsonNode vm) {
    JsonNode annotations = vm.at("/metadata/annotations");
    return !vm.isMissingNode()
        && (!annotations.has(ApiGroups.COPY_OF)
            || annotations.path(ApiGroups.SEAL).asText().startsWith("adopted:"));
  }

  private void leave(EverydayVm vm) {
    if (members(vm.group).size() == 1) {
      deletedAt.put(vm.group, vm.site);
    }
    pgctl(
        members(vm.group).size() == 1
            ? "delete protectiongroup %s --yes".formatted(vm.group)
            : "remove vm %s --group %s --yes".formatted(vm.name, vm.group));
    vm.group = "";
  }

  private void unprotect(EverydayVm vm) {
    leave(vm);
    if (world.hasOperator) {
      for (JsonNode request : truth.all("cluster3", "protectionrequests.siterecovery.trilio.io")) {
        JsonNode spec = request.path("spec");
        if (spec.path("vmName").asText().equals(vm.name)
            && spec.path("vmNamespace").asText().equals(namespace)) {
          world.in.quorum.ok("delete", "protect", nameOf(request), "-n", "dr-prod");
        }
      }
      world.awaitRunning(vm);
    }
  }

  /** The manual's remedy for whatever the DRBD Operator cannot do to a protected VM. */
  void protectAgain(EverydayVm vm, Runnable between) {
    String group = vm.group;
    unprotect(vm);
    between.run();
    protect(vm, group);
  }

  private void grow(EverydayVm vm) {
    if (world.hasOperator) {
      disks.assertRootCannotGrow(vm);
      protectAgain(vm, () -> disks.growRoot(vm));
    } else {
      disks.growRoot(vm);
    }
  }

  private void restore(EverydayVm vm, String which) {
    if (world.hasOperator) {
      snapshots.assertRefused(vm);
    } else {
      snapshots.restore(vm, which);
      acceptLosses(vm);
    }
  }

  private void failOver(EverydayVm vm) {
    String target = vm.standby();
    pgctl("failover %s --to %s --yes".formatted(vm.group, target));
    members(vm.group).forEach(member -> member.site = target);
  }

  /**
   * With LINSTOR, the disks that the VM owns go with it. Its owner then has new ones, and must be
   * told where the data is. With the DRBD Operator, the data stays in place.
   */
  private void deleteAndApply(EverydayVm vm) {
    String root = truth.claims(vm.site, vm).getOrDefault("root", "");
    String volume = nameOf(truth.volume(vm.site, namespace, root));
    if (!world.hasOperator && isOwnedDirectly(vm, root)) {
      world
          .at(vm.site)
          .ok(
              "patch",
              "pvc",
              root,
              "-n",
              namespace,
              "--type=merge",
              "-p",
              "{\"metadata\": {\"ownerReferences\": null}}");
    }
    disks.deleteAndApply(vm);
    vm.wayBack = "";
    if (!world.hasOperator && !nameOf(truth.volume(vm.site, namespace, root)).equals(volume)) {
      leftovers.discard(vm, volume);
      vm.resources.remove("root");
      acceptLosses(vm);
    }
  }

  private boolean isOwnedDirectly(EverydayVm vm, String claim) {
    JsonNode owner = truth.get(vm.site, PVCS, namespace, claim).at("/metadata/ownerReferences/0");
    return owner.path("kind").asText().equals("VirtualMachine");
  }

  /**
   * Ends the protection, deletes the VM with its disks and snapshots, and then frees what is left.
   */
  private void retire(EverydayVm vm) {
    if (vm.isProtected()) {
      unprotect(vm);
    }
    JsonNode other = truth.get(vm.standby(), VMS, namespace, vm.name);
    List<String> otherClaims = List.of();
    if (isUsersOwn(other)) {
      // The user has created this one, so Site Recovery leaves it.
      otherClaims = List.copyOf(truth.claims(vm.standby(), vm).values());
      disks.delete(vm.standby(), vm);
    }
    world.soon(() ->
        assertThat(truth.get(vm.standby(), VMS, namespace, vm.name).isMissingNode())
            .as("the copy of %s is gone", vm)
            .isTrue());
    List<String> claims = List.copyOf(truth.claims(vm.site, vm).values());
    disks.delete(vm.site, vm);
    snapshots.deleteAll(vm);
    vms.remove(vm.name);
    if (world.hasOperator) {
      leftovers.deleteClaimsOf(vm);
    } else {
      claims.forEach(claim -> leftovers.deleteClaim(vm.site, claim));
      otherClaims.forEach(claim -> leftovers.deleteClaim(vm.standby(), claim));
      freeSpace();
    }
  }

  private void freeSpace() {
    leftovers.free();
    vms.values().forEach(vm -> vm.wayBack = "");
  }

  private void pgctl(String words) {
    world.pgctl(words + " -n " + namespace);
  }

  private void acceptLosses(EverydayVm vm) {
    world.awaitRunning(vm);
    vm.intendedLosses = truth.losses(vm).size();
  }

  /** Compares the claims with the truth, and follows the advice until all groups are healthy. */
  private void settle() {
    for (EverydayVm vm : vms()) {
      world.awaitRunning(vm);
      recordResources(vm);
    }
    List<EverydayVm> protectedVms = vms().stream().filter(EverydayVm::isProtected).toList();
    world.soon(() -> protectedVms.forEach(world.claims::assertTrue));
    Set<EverydayVm> repaired = new HashSet<>();
    Optional<EverydayVm> advised = advice.awaitHealth(protectedVms, repaired);
    while (advised.isPresent()) {
      repaired.add(advised.get());
      protectAgain(advised.get(), () -> {});
      advised = advice.awaitHealth(protectedVms, repaired);
    }
    for (EverydayVm vm : vms()) {
      assertThat(truth.sitesThatRun(vm)).as("where %s runs", vm).containsExactly(vm.site);
      assertThat(truth.losses(vm)).as("the lost writes of %s", vm).hasSize(vm.intendedLosses);
      vm.writes.put(Instant.now(), truth.writes(vm));
    }
    world.assertInvariants(namespace);
  }

  private void recordResources(EverydayVm vm) {
    Map<String, String> claims = truth.claims(vm.site, vm);
    vm.resources.keySet().retainAll(claims.keySet());
    claims.forEach((disk, claim) ->
        truth
            .resource(vm.site, namespace, claim)
            .ifPresent(one -> vm.resources.computeIfAbsent(disk, _ -> new HashSet<>()).add(one)));
  }

  void settleAndList() {
    settle();
    vms().stream()
        .filter(vm -> vm.isProtected() && !world.hasOperator)
        .forEach(snapshots::checkList);
  }
}
