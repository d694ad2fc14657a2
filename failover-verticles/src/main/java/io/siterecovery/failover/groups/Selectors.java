package io.siterecovery.failover.groups;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.NamespaceWatches;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.membership.SelectorPolicy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Selection;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.VmSelector;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the VMs that match a group's selector to its members. Groups of one namespace are
 * reconciled together, because a VM may match several.
 */
public final class Selectors implements Capability {
  private static final Logger LOG = LoggerFactory.getLogger(Selectors.class);

  /** VMs of a busy namespace change all the time, and each pass reads all of them. */
  private static final Duration MIN_INTERVAL = Duration.ofMillis(500);

  /**
   * The user's object of a group with a selector. It may have no members, and is then no valid
   * definition yet.
   *
   * @param site empty for {@code dr-<d>}
   */
  private record Original(
      Optional<ClusterId> site,
      String resourceVersion,
      ProtectionGroupSpec spec,
      VmSelector selector) {}

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final TenantView view;
  private final GroupViews views;
  private final NamespaceWatches watches;
  private final ReconcileQueue<String> queue;

  /** The groups with a selector, by namespace. */
  private final Map<String, Set<GroupId>> selecting = new HashMap<>();

  public Selectors(DeploymentServices services, NamespaceWatches watches) {
    this.services = services;
    this.runtime = services.runtime();
    this.view = services.view();
    this.views = services.views();
    this.watches = watches;
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      for (var group : services.store(TypedKind.PROTECTION_GROUP).cached()) {
        if (group.specMatches(spec -> spec.selector() != null)) {
          enqueue(new GroupId(vmNamespace(group), group.name()));
        }
      }
      selecting.keySet().forEach(queue::enqueue);
    }
    batch.redefined().forEach(this::enqueue);
    for (Change change : batch.changes()) {
      String namespace =
          change instanceof Change.Machines machines
              ? machines.namespace()
              : change instanceof Change.Running running ? running.namespace() : "";
      if (selecting.containsKey(namespace)) {
        queue.enqueue(namespace);
      }
    }
  }

  @Override
  public void enqueue(GroupId group) {
    if (original(group).isPresent()) {
      selecting.computeIfAbsent(group.namespace(), _ -> new LinkedHashSet<>()).add(group);
    }
    if (selecting.containsKey(group.namespace())) {
      queue.enqueue(group.namespace());
    }
  }

  private Optional<Original> original(GroupId group) {
    Optional<Original> onQuorum =
        object(Optional.empty(), services.tenant().namespace(), group)
            .filter(object -> vmNamespace(object).equals(group.namespace()))
            .flatMap(object -> read(Optional.empty(), object));
    return onQuorum
        .or(() ->
            views.sites().stream().flatMap(site -> originalAt(site, group).stream()).findFirst())
        .filter(original ->
            original.selector().namespace() == null
                || original.selector().namespace().equals(group.namespace()))
        .filter(_ -> services.tenant().ownsNamespace(group.namespace()) && !views.leaving(group));
  }

  private Optional<Original> originalAt(ClusterId site, GroupId group) {
    return object(Optional.of(site), group.namespace(), group)
        .filter(object -> !object.meta().annotations().containsKey(ApiGroups.COPY_OF))
        .flatMap(object -> read(Optional.of(site), object));
  }

  /** A group in {@code dr-<d>} names the namespace in its selector or in its members. */
  private static String vmNamespace(TypedResource<?, ?> group) {
    return group.fact().spec().findPath("namespace").asText();
  }

  /** Most groups have no selector, and are not parsed here. */
  private Optional<TypedResource<ProtectionGroupSpec, ProtectionGroupStatus>> object(
      Optional<ClusterId> site, String namespace, GroupId group) {
    return view.resource(
            TypedKind.PROTECTION_GROUP,
            site.map(ClusterId::name).orElse(FactKey.QUORUM),
            namespace,
            group.name())
        .filter(object -> object.fact().spec().has("selector") && !object.meta().deleting());
  }

  private static Optional<Original> read(
      Optional<ClusterId> site, TypedResource<ProtectionGroupSpec, ProtectionGroupStatus> group) {
    return group
        .readableSpec()
        .map(ProtectionGroupSpec::selector)
        .map(
            selector -> new Original(site, group.meta().resourceVersion(), group.spec(), selector));
  }

  private Optional<Instant> reconcile(String namespace) {
    Instant now = runtime.now();
    Map<GroupId, VmSelector> selectors = new LinkedHashMap<>();
    for (GroupId group : List.copyOf(selecting.getOrDefault(namespace, Set.of()))) {
      original(group)
          .ifPresentOrElse(
              original -> selectors.put(group, original.selector()), () -> forget(group));
    }
    watches.set(
        this,
        namespace,
        selectors.isEmpty() ? Set.of() : Set.of(ResourceKind.VIRTUAL_MACHINE),
        (_, _) -> queue.enqueue(namespace));
    if (!selectors.isEmpty()) {
      queue.throttleUntil(namespace, now.plus(MIN_INTERVAL));
    }
    // A group whose write is rejected must not keep the others from theirs.
    List<Future<?>> writes = new ArrayList<>();
    for (GroupId group : selectors.keySet()) {
      original(group)
          .flatMap(original -> select(group, original, selectors))
          .ifPresent(write -> {
            await(write.otherwiseEmpty());
            writes.add(write);
          });
    }
    await(Future.join(writes));
    return Optional.empty();
  }

  private void forget(GroupId group) {
    selecting.computeIfPresent(
        group.namespace(), (_, groups) -> groups.remove(group) && groups.isEmpty() ? null : groups);
    view.network().setSelection(group, Selection.NONE);
  }

  /**
   * If a tool has removed the list from the user's object, the definition is the last valid one,
   * and its members are restored.
   */
  private Optional<Future<?>> select(
      GroupId group, Original original, Map<GroupId, VmSelector> selectors) {
    Instant now = runtime.now();
    GroupObservation observed = views.observe(group, runtime.instanceId(), now);
    List<ProtectionGroupSpec.Member> listed = original.spec().virtualMachines();
    List<ProtectionGroupSpec.Member> members =
        new ArrayList<>(
            views
                .definition(group)
                .map(definition -> definition.spec().virtualMachines())
                .orElse(listed));
    SelectorPolicy policy =
        new SelectorPolicy(
            observed,
            original.spec().withVirtualMachines(List.copyOf(members)),
            original.site(),
            site -> view.network().at(site, group.namespace()).of(ResourceKind.VIRTUAL_MACHINE),
            selectors,
            vm -> views.memberOf(group.namespace(), vm).filter(other -> !other.equals(group)),
            vm -> views.observeCandidate(group, vm, now),
            room(observed, members.size()));
    Optional<SelectorPolicy.Decision> decision = policy.decide();
    if (decision.isEmpty() || !views.isQuorumListed()) {
      return Optional.empty();
    }
    view.network().setSelection(group, decision.get().selection());
    boolean isInEffect = listed.isEmpty() || listed.equals(members);
    decision
        .get()
        .add()
        .forEach(vm ->
            members.add(
                ProtectionGroupSpecMemberBuilder.builder()
                    .name(vm)
                    .namespace(original.site().isEmpty() ? group.namespace() : null)
                    .build()));
    if (members.equals(listed)
        || !isInEffect
        || policy.notSettled().isPresent()
        || !runtime.mayActFor(group, observed.ownership())) {
      return Optional.empty();
    }
    LOG.atInfo()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("group", group)
        .addKeyValue("vms", decision.get().add())
        .log("adding selected VMs to group");
    return Optional.of(
        services
            .groupObjects()
            .setMembers(original.site(), group, original.resourceVersion(), members));
  }

  /** The deployment's usage includes only groups that have an active site. */
  private int room(GroupObservation observed, int members) {
    OptionalInt limit = services.tenant().granted().virtualMachines();
    return limit.isEmpty()
        ? Integer.MAX_VALUE
        : limit.getAsInt()
            - views.activeGroups().machines()
            - (observed.activeSite().isPresent() ? 0 : members);
  }
}
