package io.siterecovery.failover.guard;

import static io.vertx.core.Future.await;

import io.siterecovery.common.DirectRelease;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.platform.Urgency;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a site that returns from a power cut from starting VMs that have failed over to the other
 * site.
 *
 * <h2>The problem</h2>
 *
 * <p>A site that was lost could not be told about the failover. When its power returns, its API
 * server still says that the VMs should run, and KubeVirt starts them. DRBD does not always stop
 * that: the link may still be down, and a volume that allows live migration accepts a second
 * Primary. The same VM would then write at both sites.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>The obvious way is to stop the VMs as soon as the site is reachable, or to let the node agent
 * taint its node when it starts. Both are races against KubeVirt, and both are lost if our process
 * is late or does not run at all. The protection has to be in place before the site is lost, and
 * has to take effect without any process of ours.
 *
 * <p>A reboot changes one thing by itself: the kubelet reports a new boot ID. So this class keeps a
 * {@link StartGuard} on each namespace with groups, at both sites. It lists the protected VMs and
 * PVCs, the boot IDs that are <em>released</em>, and the VMs that are <em>held</em>. An admission
 * policy in the site's own API server lets a protected VM start only if the boot ID of every node
 * is released and the VM is not held. One unreleased boot closes the whole site, because a node
 * that is still off looks Ready with its old boot ID.
 *
 * <h2>The invariant</h2>
 *
 * <p><b>A boot is released only on ownerships that were read from the quorum cluster after that
 * boot was observed. The same write holds every VM that may not run at the site and is not known to
 * stay off there.</b> {@link BootRelease} decides which VMs those are. The rest of this class gets
 * the order right:
 *
 * <ul>
 *   <li>A group gets no active site, and so cannot fail over, until each reachable site guards its
 *       VMs ({@link #covering}). After the loss of a site it would be too late.
 *   <li>The view's ownerships may be older than a failover, so they are read again for each new
 *       boot ({@code bootsBeforeRead}).
 *   <li>The view's VMs may date from before the outage, so the site's API server has to confirm
 *       that a VM is off.
 *   <li>{@code pgctl force-start} takes a group over without writing its ownership, and only the
 *       other site's VMs show that. A release waits until that site is listed or unreachable, for
 *       up to {@link #LISTING_TIMEOUT}.
 *   <li>{@link OutageReleases} and pgctl release boots without Kafka. A view that has not seen
 *       those boots yet must not undo that ({@link #isBehind}).
 * </ul>
 *
 * <p>The price is that after any reboot, no protected VM of the site can start until the boot is
 * released. A site that was only cut off has no new boot, so the guard relies on its node agents.
 * ADR 72 explains that, and the other limits.
 *
 * <h2>Example</h2>
 *
 * <p>cluster1 runs the VMs db and web, in two groups, and loses its power. Only db is failed over.
 * When cluster1 returns, its nodes have new boot IDs, so its API server refuses to start either VM.
 * The control plane sees the boots, reads the ownerships, and writes a guard that releases the
 * boots and holds db. Now web starts. Once db is halted, fenced and gone at cluster1, it is no
 * longer held, and the fence keeps it off.
 */
public final class StartGuards implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(StartGuards.class);

  /** How long a release waits for the other site to be listed. */
  private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RECHECK = Duration.ofSeconds(1);

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final ReconcileQueue<ClusterId> queue;
  private final Map<ClusterId, GuardedNamespaces> sites = new LinkedHashMap<>();
  private final Map<ClusterId, Promise<Void>> nextPass = new HashMap<>();

  /** The boots of each site that are older than the last read of the ownerships. */
  private final Map<ClusterId, Set<String>> bootsBeforeRead = new HashMap<>();

  /** The VMs of each group, by namespace. It is rebuilt when {@code isStale}. */
  private final Map<String, Map<GroupId, Set<String>>> groups = new TreeMap<>();

  private boolean isStale = true;

  public StartGuards(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.views = services.views();
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    for (ClusterId site : views.sites()) {
      sites.put(
          site, new GuardedNamespaces(services.ports().cluster(site.name()), runtime.tenant()));
    }
  }

  /**
   * Completes once each reachable site guards the group's VMs. Until then the group gets no active
   * site and is not synced, so that it cannot fail over.
   *
   * @return false while a site's policies are being installed, the quorum cluster is unreachable,
   *     or a site refuses the guard; all groups are enqueued after that
   */
  public Future<Boolean> covering(GroupId group) {
    List<ClusterId> uncovered =
        sites.keySet().stream().filter(site -> !covers(site, group)).toList();
    if (sites.keySet().stream().anyMatch(this::awaitsPolicies)
        || (views.isQuorumUnreachable() && uncovered.stream().anyMatch(views::known))) {
      return Future.succeededFuture(false);
    }
    return Future.all(uncovered.stream().map(site -> afterNextPass(site, group)).toList())
        .map(_ -> uncovered.stream().noneMatch(site -> at(site).isRefused(group.namespace())));
  }

  private boolean awaitsPolicies(ClusterId site) {
    return views.known(site) && services.policies().installedFor(site).isEmpty();
  }

  private boolean covers(ClusterId site, GroupId group) {
    return at(site)
        .of(group.namespace())
        .filter(guard -> guard.covers(views.guardedVms(group)))
        .isPresent();
  }

  private Future<Void> afterNextPass(ClusterId site, GroupId group) {
    track(group);
    Promise<Void> pass = nextPass.computeIfAbsent(site, _ -> Promise.promise());
    queue.enqueue(site);
    return pass.future();
  }

  @Override
  public void changed(ChangeBatch batch) {
    isStale |= batch.everything();
    boolean redefined = batch.everything();
    for (GroupId group : batch.redefined()) {
      redefined |= track(group);
    }
    for (ClusterId site : sites.keySet()) {
      if (redefined
          || batch.groups().stream().anyMatch(group -> holdsVms(site, group.namespace()))) {
        queue.enqueue(site);
      }
    }
  }

  @Override
  public void close() {
    List.copyOf(nextPass.values()).forEach(pass -> pass.tryFail("the deployment has stopped"));
  }

  /** Updates the VMs of a group, and returns whether they have changed. */
  private boolean track(GroupId group) {
    Set<String> vms = views.guardedVms(group);
    // A group without VMs may be gone, which only the whole list shows.
    isStale |= vms.isEmpty();
    Set<String> before =
        groups.computeIfAbsent(group.namespace(), _ -> new LinkedHashMap<>()).put(group, vms);
    return vms.isEmpty() || !vms.equals(before);
  }

  /** If so, a change of a group in the namespace may let the guard release a VM. */
  private boolean holdsVms(ClusterId site, String namespace) {
    return at(site).of(namespace).filter(guard -> !guard.held().isEmpty()).isPresent();
  }

  private GuardedNamespaces at(ClusterId site) {
    return Optional.ofNullable(sites.get(site)).orElseThrow();
  }

  private Optional<Instant> reconcile(ClusterId site) {
    Promise<Void> pass = Optional.ofNullable(nextPass.remove(site)).orElseGet(Promise::promise);
    try {
      Optional<Instant> next = updateAll(site);
      pass.tryComplete();
      return next;
    } catch (Exception e) {
      pass.tryFail(e);
      throw e;
    }
  }

  private Optional<Instant> updateAll(ClusterId site) {
    GuardedNamespaces guards = at(site);
    if (!isObserved(site)) {
      // Administrators may change the guards meanwhile, as pgctl force-start does.
      guards.invalidate();
      return Optional.empty();
    }
    guards.refresh(runtime.now());
    Set<String> boots = boots(site).orElse(Set.of());
    rebuildIfStale();
    boolean hasNewBoot =
        groups.keySet().stream()
            .filter(namespace -> !guards.isRefused(namespace))
            .map(guards::of)
            .anyMatch(guard -> guard.filter(g -> g.boots().containsAll(boots)).isEmpty());
    boolean isBehind = isBehind(guards, boots);
    boolean holdsVms = guards.names().stream().anyMatch(namespace -> holdsVms(site, namespace));
    if ((hasNewBoot || holdsVms)
        && !bootsBeforeRead.getOrDefault(site, Set.of()).containsAll(boots)) {
      await(services.ownerships().readAll());
      bootsBeforeRead.put(site, boots);
      rebuildIfStale();
    }
    if (!isObserved(site)) {
      return Optional.empty();
    }
    boolean mayRelease = !isBehind && isOtherSiteSettled(site);
    Set<String> namespaces = new TreeSet<>(groups.keySet());
    namespaces.addAll(guards.names());
    namespaces.removeIf(guards::isRefused);
    List<Future<?>> writes = new ArrayList<>();
    for (String namespace : namespaces) {
      Set<String> released =
          guards.of(namespace).filter(_ -> !mayRelease).map(StartGuard::boots).orElse(boots);
      writes.add(update(site, namespace, released, isBehind));
    }
    await(Future.join(writes));
    boolean isRefused = groups.keySet().stream().anyMatch(guards::isRefused);
    if (services.view().siteWarning(site, OutageMessages.guardRefused(site), isRefused)) {
      services.everythingChanged().run();
    }
    // A view that catches up triggers the next pass.
    return mayRelease || !hasNewBoot
        ? Optional.empty()
        : Optional.of(runtime.now().plus(isBehind ? LISTING_TIMEOUT : RECHECK));
  }

  /**
   * Whether a guard was written for other boots than the view has, and the view is the one that is
   * outdated. That happens when {@link OutageReleases} or pgctl has released a boot that Kafka has
   * not delivered yet. Their decision then stands.
   */
  private static boolean isBehind(GuardedNamespaces guards, Set<String> boots) {
    return guards.names().stream()
            .flatMap(namespace -> guards.of(namespace).stream())
            .anyMatch(guard -> DirectRelease.isClosed(guard, boots) && !guard.boots().equals(boots))
        && !await(guards.boots()).equals(boots);
  }

  private void rebuildIfStale() {
    if (isStale) {
      groups.clear();
      views.groups().forEach(this::track);
      isStale = false;
    }
  }

  private boolean isObserved(ClusterId site) {
    return runtime.isActive()
        && views.isQuorumListed()
        && !views.isQuorumUnreachable()
        && views.known(site)
        && boots(site).isPresent();
  }

  /** The boot IDs of a site's nodes; empty while a record of an earlier release lacks one. */
  private Optional<Set<String>> boots(ClusterId site) {
    Set<String> boots = new HashSet<>();
    for (ClusterFact fact : services.view().list(site.name(), ResourceKind.NODE, "").values()) {
      if (!(fact instanceof NodeFact node) || node.bootId() == null) {
        return Optional.empty();
      }
      boots.add(node.bootId());
    }
    boots.remove("");
    return Optional.of(boots);
  }

  /** Only the other site's VMs show that {@code pgctl force-start} has taken a group over. */
  private boolean isOtherSiteSettled(ClusterId site) {
    Instant now = runtime.now();
    return views.sites().stream()
        .filter(other -> !other.equals(site))
        .allMatch(other ->
            views.known(other)
                || views.isUnreachable(other, now)
                || services
                    .view()
                    .reachability(other.name())
                    .filter(r -> r.since().plus(LISTING_TIMEOUT).isBefore(now))
                    .isPresent());
  }

  private Future<?> update(ClusterId site, String namespace, Set<String> boots, boolean isBehind) {
    GuardedNamespaces guards = at(site);
    Optional<StartGuard> stored = guards.of(namespace);
    Map<GroupId, Set<String>> members = groups.getOrDefault(namespace, Map.of());
    if (members.isEmpty()) {
      return stored.isEmpty() ? Future.succeededFuture() : write(site, namespace, Optional.empty());
    }
    Optional<StartGuard> sameBoots = stored.filter(guard -> guard.boots().containsAll(boots));
    Set<String> vms = new HashSet<>(withStandbyCopy(site, namespace));
    Set<String> held = new HashSet<>();
    Set<String> mustBeOff = new HashSet<>();
    stored.filter(_ -> isBehind).ifPresent(guard -> held.addAll(guard.held()));
    for (Map.Entry<GroupId, Set<String>> group : members.entrySet()) {
      vms.addAll(group.getValue());
      Set<String> doubted =
          group.getValue().stream()
              .filter(vm -> sameBoots.map(guard -> guard.holds(vm)).orElse(true))
              .collect(Collectors.toSet());
      if (!doubted.isEmpty()) {
        BootRelease release =
            services
                .decisions()
                .release(
                    views.observe(group.getKey(), runtime.instanceId(), runtime.now()),
                    site,
                    doubted,
                    stored.isEmpty());
        held.addAll(release.held());
        mustBeOff.addAll(release.mustBeOff());
      }
    }
    Set<String> released = sameBoots.map(StartGuard::boots).orElse(boots);
    return guards
        .alive(namespace, mustBeOff)
        .compose(alive -> {
          held.addAll(alive);
          Optional<StartGuard> next = Optional.of(new StartGuard(vms, released, held));
          services.view().applyHeldVms(site.name(), namespace, held);
          return next.equals(stored) ? Future.succeededFuture() : write(site, namespace, next);
        });
  }

  /**
   * The VMs and PVCs that are fenced at the other site. Such a VM can join a group there while this
   * site is down, when it is too late to guard it here. Until it joins, it is released with each
   * boot.
   */
  private Set<String> withStandbyCopy(ClusterId site, String namespace) {
    Set<String> vms =
        services.view().list(site.name(), ResourceKind.VIRTUAL_MACHINE, namespace).keySet();
    Set<String> pvcs =
        services.view().list(site.name(), ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace).keySet();
    return views.sites().stream()
        .filter(other -> !other.equals(site))
        .flatMap(other -> services.view().fence(other.name(), namespace).stream())
        .flatMap(fence -> fence.claims().keySet().stream())
        .filter(entry ->
            FenceEntries.isClaim(entry)
                ? pvcs.contains(FenceEntries.name(entry))
                : vms.contains(entry))
        .collect(Collectors.toSet());
  }

  private Future<Object> write(ClusterId site, String namespace, Optional<StartGuard> next) {
    LOG.atInfo()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("cluster", site.name())
        .addKeyValue("namespace", namespace)
        .addKeyValue("held", next.map(StartGuard::held).orElse(Set.of()))
        .log(next.isPresent() ? "updating the start guard" : "removing the start guard");
    return at(site).write(namespace, next).mapEmpty();
  }
}
