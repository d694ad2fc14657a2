package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.StartGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which VMs of a namespace the start guard may release, from the API servers alone. The
 * control plane uses it while Kafka is down, and {@code pgctl release} while the control plane is.
 *
 * <p>Safety: a released VM starts as soon as its cluster wants it to. So either the site owns the
 * VM, or the VM is off there and the fence keeps it off. The caller reads the Namespace first, then
 * the boot IDs, then the VMs and last the GroupOwnerships, and writes with the Namespace's
 * resourceVersion. Every input is therefore newer than the boots that it releases, and a fencing
 * token that is higher than its GroupOwnership shows a takeover instead of a race.
 *
 * @param site the deployment's name for the site that has booted
 * @param other empty if the other site is unreachable
 * @param ownerships those of the namespace; empty if they are unknown or cannot be trusted
 */
public record DirectRelease(
    String deployment,
    String site,
    SiteVms here,
    Optional<SiteVms> other,
    Optional<List<GroupOwnershipSpec>> ownerships) {

  /** The reason of the finding about groups whose GroupOwnership is known to be outdated. */
  public static final String FROZEN = "Frozen";

  /**
   * Why a VM must not start yet.
   *
   * @param unverified nothing speaks against a start, but the other site could not be checked
   */
  public record Hold(String why, boolean unverified) {}

  private static final Optional<Hold> UNVERIFIED =
      Optional.of(new Hold("the other site cannot be checked", true));

  /** The boot IDs of a site's Nodes. */
  public static Set<String> boots(List<JsonNode> nodes) {
    return nodes.stream()
        .map(node -> node.at("/status/nodeInfo/bootID").asText())
        .filter(boot -> !boot.isEmpty())
        .collect(Collectors.toSet());
  }

  /** Whether the guard keeps any VM from starting. */
  public static boolean isClosed(StartGuard guard, Set<String> boots) {
    return !guard.boots().containsAll(boots) || !guard.held().isEmpty();
  }

  /** The VMs and PVCs that the guard has to hold once these boots are released. */
  public Map<String, Hold> holds(StartGuard guard, Set<String> boots) {
    Set<String> doubted = guard.boots().containsAll(boots) ? guard.held() : guard.vms();
    Set<String> frozen = frozenGroups();
    Map<String, Hold> holds = new TreeMap<>();
    for (String vm : doubted.contains(StartGuard.ALL) ? here.vms().keySet() : doubted) {
      (FenceEntries.isVm(vm) ? hold(vm, frozen) : holdOfClaim(vm, frozen))
          .ifPresent(hold -> holds.put(vm, hold));
    }
    return holds;
  }

  /** A PVC is released with its VM. */
  private Optional<Hold> holdOfClaim(String entry, Set<String> frozen) {
    if (here.fenced().contains(entry)) {
      return Optional.empty();
    }
    Optional<String> vm =
        ownerships.orElse(List.of()).stream()
            .flatMap(DirectRelease::members)
            .filter(member -> member.claims().contains(FenceEntries.name(entry)))
            .map(GroupOwnershipSpec.Member::name)
            .findFirst();
    if (vm.isPresent()) {
      return hold(vm.get(), frozen);
    }
    if (other.isEmpty()) {
      return UNVERIFIED;
    }
    return other.get().fenced().contains(entry)
        ? Optional.empty()
        : held("it may have failed over to the other site");
  }

  private static Stream<GroupOwnershipSpec.Member> members(GroupOwnershipSpec ownership) {
    return ownership.members() == null ? Stream.empty() : ownership.members().stream();
  }

  private Optional<Hold> hold(String vm, Set<String> frozen) {
    if (here.fenced().contains(vm) && !here.isOn(vm)) {
      return Optional.empty();
    }
    if (other.filter(there -> there.runs(vm)).isPresent()) {
      return held("it runs at the other site");
    }
    if (ownerships.isEmpty()) {
      return bySites(vm);
    }
    List<String> groups =
        Stream.concat(
                tokens(vm).map(FencingAnnotation::group),
                ownerships.get().stream()
                    .filter(one -> members(one).anyMatch(member -> member.name().equals(vm)))
                    .map(one -> one.namespace() + "." + one.group()))
            .toList();
    if (groups.isEmpty()) {
      // It may be joining a group, whose failover has not marked it yet.
      return ownerships.get().stream()
              .anyMatch(one -> one.operation() != null || isNotRecovered(one, vm))
          ? held("a failover may be recovering it")
          : bySites(vm);
    }
    return groups.stream().flatMap(group -> byOwnership(vm, group, frozen).stream()).findFirst();
  }

  private Optional<Hold> byOwnership(String vm, String group, Set<String> frozen) {
    GroupOwnershipSpec ownership = ownership(group).orElse(null);
    if (frozen.contains(group)) {
      return held("its group is frozen");
    }
    if (ownership == null || ownership.holder().at() == null) {
      return held("its group has no active site");
    }
    if (!site.equals(ownership.holder().at())) {
      return held("its group is active on " + ownership.holder().at());
    }
    return isNotRecovered(ownership, vm)
        ? held("a failover has not recovered it")
        : Optional.empty();
  }

  /** A failover leaves the higher epoch at its target, and removes the fence only there. */
  private Optional<Hold> bySites(String vm) {
    if (here.fenced().contains(vm)) {
      return held("it is fenced at this site");
    }
    if (other.isEmpty()) {
      return UNVERIFIED;
    }
    SiteVms there = other.get();
    if (there.isOn(vm)) {
      return held("it is set to run at the other site");
    }
    long theirs = epoch(there, vm);
    return theirs > epoch(here, vm) || (theirs > 0 && !there.fenced().contains(vm))
        ? held("it may have failed over to the other site")
        : Optional.empty();
  }

  /** The groups with a fencing token that is newer than their GroupOwnership. */
  private Set<String> frozenGroups() {
    return Stream.concat(Stream.of(here), other.stream())
        .flatMap(at -> at.vms().keySet().stream().flatMap(vm -> at.token(deployment, vm).stream()))
        .filter(
            token -> ownership(token.group()).filter(stored -> isNewer(token, stored)).isPresent())
        .map(FencingAnnotation::group)
        .collect(Collectors.toSet());
  }

  private static boolean isNewer(FencingAnnotation token, GroupOwnershipSpec stored) {
    long term = stored.instance() == null ? 0 : stored.instance().term();
    return token.epoch() > stored.epoch()
        || (token.epoch() == stored.epoch() && token.term() > term);
  }

  private Stream<FencingAnnotation> tokens(String vm) {
    return Stream.concat(Stream.of(here), other.stream())
        .flatMap(at -> at.token(deployment, vm).stream());
  }

  private long epoch(SiteVms at, String vm) {
    return at.token(deployment, vm).map(FencingAnnotation::epoch).orElse(0L);
  }

  private Optional<GroupOwnershipSpec> ownership(String group) {
    return ownerships.orElse(List.of()).stream()
        .filter(one -> group.equals(one.namespace() + "." + one.group()))
        .findFirst();
  }

  private static boolean isNotRecovered(GroupOwnershipSpec ownership, String vm) {
    return ownership.leftBehind() != null && ownership.leftBehind().contains(vm);
  }

  private static Optional<Hold> held(String why) {
    return Optional.of(new Hold(why, false));
  }
}
