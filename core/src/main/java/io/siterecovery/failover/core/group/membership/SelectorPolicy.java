package io.siterecovery.failover.core.group.membership;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.PendingMembers.Wait;
import io.siterecovery.failover.core.group.model.Selection;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.model.VmSelector;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.definition.ForeignMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which VMs a group's selector adds to {@code spec.virtualMachines}.
 *
 * <p>The members are stored, and not computed from the labels each time. The fence and the boot
 * order need a list, the labels at a lost site cannot be read, and a removed label must not end a
 * VM's protection.
 *
 * <p>Safety: it never removes a VM. It adds none that would make the group invalid, or that the
 * group would start or stop at either site.
 *
 * @param spec the group's, with all present members
 * @param definedAt the site of the user's object; empty for the quorum cluster
 * @param vms the VMs of the namespace at a site, with their labels
 * @param selectors of all groups in the namespace
 * @param otherGroup the other group that lists a VM
 * @param candidate the observation that the group would have with only this VM
 * @param room how many more VMs the deployment may protect
 */
public record SelectorPolicy(
    GroupObservation observed,
    ProtectionGroupSpec spec,
    Optional<ClusterId> definedAt,
    Function<ClusterId, Listing> vms,
    Map<GroupId, VmSelector> selectors,
    Function<String, Optional<GroupId>> otherGroup,
    Function<String, GroupObservation> candidate,
    int room) {

  public record Decision(List<String> add, Selection selection) {}

  /** Empty while the VMs are not known, or the group is between sites. */
  public Optional<Decision> decide() {
    VmSelector selector = Objects.requireNonNull(selectors.get(observed.group()));
    boolean inOperation =
        observed.ownership().flatMap(current -> current.ownership().lock()).isPresent();
    return site(ResourceJson.write(selector))
        .filter(site -> !inOperation && site.known() && vms.apply(site.cluster()).isKnown())
        .map(site -> decide(site, ResourceJson.write(selector)));
  }

  /** A group without an active site selects where it was created, or else where its VMs run. */
  private Optional<Site> site(JsonNode selector) {
    if (observed
        .ownership()
        .filter(current -> !(current.ownership().owner() instanceof Owner.Unclaimed))
        .isPresent()) {
      return observed.activeSite().flatMap(observed::site);
    }
    return definedAt
        .flatMap(observed::site)
        .or(() ->
            observed.sites().stream()
                .filter(site ->
                    matching(site, selector)
                        .anyMatch(
                            vm -> member(candidate.apply(vm), site.cluster()).power() == Power.UP))
                .findFirst())
        .or(() -> observed.sites().stream().findFirst());
  }

  private Stream<String> matching(Site site, JsonNode selector) {
    return vms.apply(site.cluster()).stream()
        .filter(vm -> VmSelector.matches(selector, vm.at("/metadata/labels")))
        .map(ObjectSummary::name);
  }

  private Decision decide(Site site, JsonNode selector) {
    Set<String> members =
        spec.virtualMachines().stream()
            .map(ProtectionGroupSpec.Member::name)
            .collect(Collectors.toCollection(TreeSet::new));
    List<String> matching = matching(site, selector).toList();
    List<String> add = new ArrayList<>();
    List<UnprotectedVm> refused = new ArrayList<>();
    for (String vm : matching) {
      if (!members.contains(vm) && otherGroup.apply(vm).isEmpty()) {
        GroupObservation alone = candidate.apply(vm);
        if (isEligible(member(alone, site.cluster()))) {
          refusal(site, alone, vm)
              .or(() -> overLimit(vm, add.size()))
              .ifPresentOrElse(refused::add, () -> add.add(vm));
        }
      }
    }
    String whyNone = members.isEmpty() && add.isEmpty() ? whyNone(site, matching, refused) : "";
    members.removeAll(Set.copyOf(matching));
    members.removeIf(vm -> !isUnmatched(site, selector, vm));
    return new Decision(add, new Selection(refused, List.copyOf(members), whyNone));
  }

  private String whyNone(Site site, List<String> matching, List<UnprotectedVm> refused) {
    if (!refused.isEmpty()) {
      return "To see why, run: pgctl list unprotected -n " + observed.group().namespace();
    }
    if (matching.isEmpty()) {
      return "No VirtualMachine on %s has matching labels. Label the VMs, or correct the selector"
          .formatted(site.cluster());
    }
    return matching.stream()
        .flatMap(vm ->
            otherGroup
                .apply(vm)
                .map(group ->
                    "It matches VM %s, which belongs to the group %s. Remove the VM from that group, or correct the selector"
                        .formatted(vm, group.name()))
                .stream())
        .findFirst()
        .orElse(
            "The VMs that it matches are exempt, are copies, are being deleted, or have not left another group yet. List them in spec.virtualMachines, or correct the selector");
  }

  /**
   * Whether a member is known not to match. A copy lacks the labels of GitOps tools and installers,
   * so those are read from its original.
   */
  private boolean isUnmatched(Site site, JsonNode selector, String vm) {
    Optional<JsonNode> own = labels(site.cluster(), vm);
    boolean isCopy =
        site.member(vm)
            .flatMap(Member::vm)
            .filter(fact -> fact.meta().annotations().containsKey(ApiGroups.COPY_OF))
            .isPresent();
    List<String> stripped =
        Stream.concat(
                selector.path("matchLabels").propertyStream().map(Map.Entry::getKey),
                selector
                    .path("matchExpressions")
                    .valueStream()
                    .map(one -> one.path("key").asText()))
            .filter(ForeignMarks::isNotCopied)
            .toList();
    if (own.isEmpty() || !isCopy || stripped.isEmpty()) {
      return own.isPresent();
    }
    Optional<JsonNode> original = labels(observed.otherThan(site.cluster()), vm);
    if (original.isEmpty()) {
      return false;
    }
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    own.get().forEachEntry(all::set);
    stripped.stream()
        .filter(original.get()::has)
        .forEach(key -> all.set(key, original.get().get(key)));
    return !VmSelector.matches(selector, all);
  }

  private Optional<JsonNode> labels(ClusterId site, String vm) {
    return vms.apply(site).get(vm).map(object -> object.at("/metadata/labels"));
  }

  /** A copy never matches, unless it still has this group's fencing token. */
  private static boolean isEligible(Member member) {
    return member.takenBy().isEmpty()
        && member
            .vm()
            .map(VirtualMachineFact::meta)
            .filter(meta ->
                !meta.deleting() && !meta.annotations().containsKey(ApiGroups.UNPROTECTED_BECAUSE))
            .filter(meta ->
                !meta.annotations().containsKey(ApiGroups.COPY_OF)
                    || member.fencingToken().isPresent())
            .isPresent();
  }

  private Optional<UnprotectedVm> refusal(Site site, GroupObservation alone, String vm) {
    JsonNode labels = vms.apply(site.cluster()).get(vm).orElseThrow().at("/metadata/labels");
    List<String> groups =
        selectors.entrySet().stream()
            .filter(group -> group.getValue().matches(labels))
            .map(group -> group.getKey().name())
            .sorted()
            .toList();
    if (groups.size() > 1) {
      return refuse(
          vm,
          UnprotectedVm.AMBIGUOUS,
          "it matches the groups %s. Change its labels, or list it in one group"
              .formatted(String.join(", ", groups)));
    }
    Member namesake = member(alone, observed.otherThan(site.cluster()));
    if (namesake.power() != Power.DOWN || (namesake.vm().isPresent() && !namesake.halted())) {
      return refuse(
          vm,
          UnprotectedVm.AMBIGUOUS,
          "a VM with this name also runs on %s. Stop one of them"
              .formatted(observed.otherThan(site.cluster())));
    }
    Wait wait = new Provisioning(observed.group().namespace()).newVms(alone.sites()).get(vm);
    if (wait != null) {
      // A group without any entry is invalid, so a new one lists its VMs while they wait.
      boolean isListed =
          spec.virtualMachines().isEmpty()
              && !wait.hasFailed()
              && !"stopped".equals(spec.desiredState())
              && !member(alone, site.cluster()).halted();
      return (isListed ? notSettled() : Optional.of(wait.why()))
          .flatMap(why -> refuse(vm, UnprotectedVm.NO_GROUP, why));
    }
    return UnprotectedMembers.notReplicated(alone, site.cluster(), vm)
        .or(() ->
            powerChange(site, member(alone, site.cluster()))
                .or(this::notSettled)
                .flatMap(why -> refuse(vm, UnprotectedVm.NO_GROUP, why)));
  }

  private Optional<String> powerChange(Site site, Member member) {
    boolean isStopped = "stopped".equals(observed.specAt(site).orElse(spec).desiredState());
    if (isStopped) {
      return member.halted()
          ? Optional.empty()
          : Optional.of(
              "the group's desiredState would stop it. It joins when both have the same power state");
    }
    return (member.power() == Power.UP && !member.halted()) || "Owner".equals(spec.vmPower())
        ? Optional.empty()
        : Optional.of(
            "it is not running. It joins when it starts, or when the group has vmPower: Owner");
  }

  /**
   * Why the user's object must not be edited now. An edit of one that differs from its copy would
   * be a conflict.
   */
  public Optional<String> notSettled() {
    if (!observed.sites().stream().allMatch(Site::known)) {
      return Optional.of("it joins when both sites are reachable");
    }
    boolean isEdited =
        SpecReconciliation.of(observed).stream()
            .anyMatch(pair -> pair.isCopyEdited() || pair.isUnrecorded());
    return isEdited || observed.frozenBy().isPresent()
        ? Optional.of("it joins when the group is neither frozen nor edited at the other site")
        : Optional.empty();
  }

  private Optional<UnprotectedVm> overLimit(String vm, int added) {
    if (spec.virtualMachines().size() + added >= Names.MEMBERS) {
      return refuse(
          vm,
          UnprotectedVm.OVER_LIMIT,
          "a group has at most %d VMs. Put it in another group".formatted(Names.MEMBERS));
    }
    return added >= room
        ? refuse(
            vm,
            UnprotectedVm.OVER_LIMIT,
            "the deployment has reached its limit of VMs. Ask the platform administrator to raise it")
        : Optional.empty();
  }

  private static Optional<UnprotectedVm> refuse(String vm, String reason, String message) {
    return Optional.of(new UnprotectedVm(vm, reason, message));
  }

  private static Member member(GroupObservation alone, ClusterId site) {
    return alone.site(site).orElseThrow().members().getFirst();
  }
}
