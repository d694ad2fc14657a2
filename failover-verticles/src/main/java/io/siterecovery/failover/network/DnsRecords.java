package io.siterecovery.failover.network;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.network.DnsPolicy;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.group.network.PublishedNames;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.Resolver;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsName;
import io.siterecovery.platform.KubernetesFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Points each group's DNS names at its active site, through a DNSEndpoint that external-dns on the
 * quorum cluster publishes. No failover waits for this.
 */
public final class DnsRecords implements Capability {
  private static final Logger LOG = LoggerFactory.getLogger(DnsRecords.class);

  /** Interval for writes that the quorum cluster rejects. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private record DesiredNames(Instant createdAt, Set<String> names) {}

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final DnsEndpoints endpoints;
  private final ReconcileQueue<GroupId> queue;
  private final Map<GroupId, DesiredNames> desiredRecords = new LinkedHashMap<>();
  private final Map<GroupId, DnsCheck> checks = new HashMap<>();

  /** The last write for each group, until the watch reports it. */
  private final Map<GroupId, ObjectNode> written = new HashMap<>();

  private boolean started;

  public DnsRecords(DeploymentServices services) {
    this.services = services;
    this.runtime = services.runtime();
    this.views = services.views();
    this.queue = runtime.queue(views::urgency, this::reconcile);
    this.endpoints =
        new DnsEndpoints(
            services.ports(),
            this::enqueueAll,
            group -> {
              written.remove(group);
              queue.enqueue(group);
            });
  }

  @Override
  public void changed(ChangeBatch batch) {
    // Names may have been removed from a group while no instance was running.
    if (!started && !services.tenant().granted().network().dnsSuffixes().domains().isEmpty()) {
      endpoints.open();
    }
    started = true;
    batch.redefined().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    DesiredNames desired =
        views
            .definition(group)
            .map(definition ->
                new DesiredNames(
                    definition.meta().createdAt(),
                    NetworkFeatures.of(definition.spec()).dns().stream()
                        .map(DnsName::name)
                        .collect(Collectors.toSet())))
            .filter(asked -> !asked.names().isEmpty())
            .orElse(null);
    DesiredNames before =
        desired == null ? desiredRecords.remove(group) : desiredRecords.put(group, desired);
    if (desired != null && !runtime.isClosed()) {
      endpoints.open();
    }
    if (before != null && (desired == null || !desired.names().containsAll(before.names()))) {
      enqueueAll();
    }
    if (desired != null || before != null || endpoints.published().containsKey(group)) {
      queue.enqueue(group);
    }
  }

  private void enqueueAll() {
    written.clear();
    desiredRecords.keySet().forEach(queue::enqueue);
    endpoints.published().keySet().forEach(queue::enqueue);
    if (desiredRecords.isEmpty()
        && endpoints.published().isEmpty()
        && endpoints.state() != Listing.State.PENDING) {
      endpoints.close();
    }
  }

  @Override
  public void close() {
    endpoints.close();
  }

  private Optional<Instant> reconcile(GroupId group) {
    GroupObservation observed = views.observe(group, runtime.instanceId(), runtime.now());
    if (!desiredRecords.containsKey(group)) {
      checks.remove(group);
      services.view().network().setDns(group, Optional.empty());
    }
    if (endpoints.state() != Listing.State.LISTED) {
      unavailable()
          .ifPresent(why -> report(observed, new Reachability(Reason.DNS_NOT_PUBLISHED, why)));
      return Optional.empty();
    }
    Optional<DnsPolicy.Decision> decision =
        DnsPolicy.decide(
            observed, services.tenant().namespace(), endpoints.of(group), requests(group));
    if (decision.isEmpty() || !runtime.mayActFor(group, observed.ownership())) {
      return Optional.empty();
    }
    if (decision.get().write().isPresent()) {
      return write(observed, decision.get().write().get());
    }
    return desiredRecords.containsKey(group) ? check(observed, decision.get()) : Optional.empty();
  }

  private Optional<String> unavailable() {
    return switch (endpoints.state()) {
      case PENDING, LISTED -> Optional.empty();
      case NOT_INSTALLED ->
          Optional.of(
              "the quorum cluster does not serve DNSEndpoints. Install external-dns and its CRD there");
      case FORBIDDEN ->
          Optional.of(
              "the control plane may not watch DNSEndpoints. Apply rbac-dns.yaml to the quorum cluster");
    };
  }

  /** The groups that ask for one of this group's names. */
  private List<DnsPolicy.Request> requests(GroupId group) {
    Set<String> names =
        Optional.ofNullable(desiredRecords.get(group)).map(DesiredNames::names).orElse(Set.of());
    return desiredRecords.entrySet().stream()
        .filter(other -> !Collections.disjoint(other.getValue().names(), names))
        .map(other ->
            new DnsPolicy.Request(
                other.getKey(),
                other.getValue().createdAt(),
                other.getValue().names(),
                endpoints.published().getOrDefault(other.getKey(), Set.of())))
        .toList();
  }

  /** The view may lag, so the ownership is read first. The watch enqueues the group again. */
  private Optional<Instant> write(GroupObservation observed, ObjectNode object) {
    GroupId group = observed.group();
    ObservedOwnership decidedOn = observed.ownership().orElseThrow();
    if (object.equals(written.get(group))
        || await(services.ownerships().read(group))
            .filter(now ->
                now.uid().equals(decidedOn.uid())
                    && now.ownership().epoch() == decidedOn.ownership().epoch())
            .isEmpty()) {
      return Optional.empty();
    }
    written.put(group, object);
    try {
      await(endpoints.write(group, object));
    } catch (KubernetesFailure failure) {
      written.remove(group);
      return switch (failure.reason()) {
        case FORBIDDEN, INVALID, ALREADY_EXISTS -> {
          report(
              observed,
              new Reachability(
                  Reason.DNS_NOT_PUBLISHED,
                  "DNSEndpoint %s was rejected: %s"
                      .formatted(group.ownershipName(), failure.message())));
          yield Optional.of(runtime.now().plus(RETRY));
        }
        case NOT_FOUND, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
      };
    }
    LOG.atInfo()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("group", group)
        .addKeyValue("to", observed.activeSite().map(ClusterId::name).orElse(""))
        .addKeyValue("names", DnsPolicy.published(object))
        .log("DNS names published");
    return Optional.empty();
  }

  private Optional<Instant> check(GroupObservation observed, DnsPolicy.Decision decision) {
    Optional<Resolver> resolver = services.ports().resolver();
    if (!decision.refusals().isEmpty()) {
      report(
          observed,
          new Reachability(Reason.DNS_NOT_PUBLISHED, String.join("; ", decision.refusals())));
      return Optional.empty();
    }
    if (resolver.isEmpty()) {
      report(
          observed,
          new Reachability(
              Reason.NOT_CHECKED,
              "the DNS names are published, but no resolver is configured to check them. Ask the platform administrator to set the annotation %s to an IP address"
                  .formatted(ApiGroups.DNS_RESOLVER)));
      return Optional.empty();
    }
    long epoch = observed.ownership().orElseThrow().ownership().epoch();
    PublishedNames names =
        new PublishedNames(
            decision.records(),
            services.tenant().granted().network().dnsRegistry(),
            services.tenant().namespace());
    DnsCheck check =
        checks.compute(
            observed.group(),
            (_, known) ->
                known != null && known.epoch == epoch && known.names.equals(names)
                    ? known
                    : new DnsCheck(epoch, names, observed.now()));
    boolean isObserved = endpoints.of(observed.group()).filter(DnsPolicy::isObserved).isPresent();
    report(observed, check.result(resolver.get(), isObserved, observed.now()));
    return Optional.of(check.due());
  }

  private void report(GroupObservation observed, Reachability result) {
    List<DnsName> names = NetworkFeatures.of(observed).dns();
    services
        .view()
        .network()
        .setDns(
            observed.group(),
            observed
                .activeSite()
                .filter(_ -> !names.isEmpty())
                .map(site ->
                    new NetworkObservation.Dns(
                        site,
                        observed.ownership().orElseThrow().ownership().epoch(),
                        names,
                        result)));
  }
}
