package io.siterecovery.failover.failovers;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.plan.run.ChildFailover;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Tracks the unfinished failovers, since finished ones may be kept for years. */
final class OpenFailovers {

  private final TenantView view;
  private final GroupViews views;
  private final ResourceStore<FailoverSpec, FailoverStatus> store;

  /** The names of open failovers, each with the group that it names. */
  private final Map<String, String> groups = new LinkedHashMap<>();

  private final Set<String> awaitingHeartbeats = new LinkedHashSet<>();

  OpenFailovers(
      TenantView view, GroupViews views, ResourceStore<FailoverSpec, FailoverStatus> store) {
    this.view = view;
    this.views = views;
    this.store = store;
  }

  /** The open emergency failovers of the groups with this name. */
  List<String> emergencies(String group) {
    return groups.entrySet().stream()
        .filter(open -> open.getValue().equals(group))
        .map(Map.Entry::getKey)
        .filter(this::isEmergency)
        .toList();
  }

  private boolean isEmergency(String name) {
    return spec(name).filter(spec -> "emergency".equals(spec.failoverType())).isPresent();
  }

  boolean isAny() {
    return !groups.isEmpty();
  }

  /** Names of open failovers, and of finished ones that still hold a group's lock. */
  Set<String> all() {
    Set<String> locked =
        views.groups().stream()
            .flatMap(group -> views.ownership(group).stream())
            .flatMap(observed -> observed.ownership().lock().stream())
            .map(Ownership.Lock::uid)
            .collect(Collectors.toSet());
    Set<String> all = new LinkedHashSet<>();
    groups.clear();
    for (var failover : store.cached()) {
      track(failover);
      if (groups.containsKey(failover.name()) || locked.contains(failover.meta().uid())) {
        all.add(failover.name());
      }
    }
    return all;
  }

  /** Makes the next heartbeats affect this failover, once the view has caught up with them. */
  void awaitHeartbeats(String name) {
    awaitingHeartbeats.add(name);
    view.awaitHeartbeats();
  }

  /** Names of failovers that have changed, or whose group has changed. */
  Set<String> affectedBy(Collection<GroupId> changed, Collection<Change> changes, Instant now) {
    Set<String> concerned = new LinkedHashSet<>();
    for (GroupId group : changed) {
      views
          .ownership(group)
          .flatMap(observed -> observed.ownership().lock())
          .ifPresent(lock -> concerned.add(lock.failover()));
    }
    for (Change change : changes) {
      if (change instanceof Change.Operation(var name, _)) {
        concerned.add(name);
        store.cached(name).ifPresentOrElse(this::track, () -> groups.remove(name));
      }
    }
    if (changes.contains(new Change.HeartbeatsReceived()) && !view.lag().isBehind(now)) {
      awaitingHeartbeats.stream()
          .filter(groups::containsKey)
          .filter(name -> !isHeld(name))
          .forEach(concerned::add);
      awaitingHeartbeats.clear();
    }
    Set<String> names = changed.stream().map(GroupId::name).collect(Collectors.toSet());
    // A failover may have to give way to an emergency failover of its group.
    Set<String> contested =
        concerned.stream()
            .filter(groups::containsKey)
            .filter(this::isEmergency)
            .map(groups::get)
            .collect(Collectors.toSet());
    groups.forEach((name, group) -> {
      if (names.contains(group) || contested.contains(group)) {
        concerned.add(name);
      }
    });
    concerned.removeIf(name -> store.cached(name).isEmpty());
    return concerned;
  }

  /** Heartbeats cannot change a complete proof, and a run holds hundreds of failovers. */
  private boolean isHeld(String name) {
    return store
        .cached(name)
        .map(failover -> new ChildFailover(failover.fact()))
        .filter(ChildFailover::isHeld)
        .isPresent();
  }

  private Optional<FailoverSpec> spec(String name) {
    return store.cached(name).flatMap(TypedResource::readableSpec);
  }

  private void track(TypedResource<FailoverSpec, FailoverStatus> failover) {
    if (!RequestPolicy.hasEnded(failover.fact()) || failover.hasFinalizer()) {
      groups.put(
          failover.name(), failover.readableSpec().map(FailoverSpec::protectionGroup).orElse(""));
    } else {
      groups.remove(failover.name());
    }
  }
}
