package io.siterecovery.failover.guard;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.common.DirectRelease;
import io.siterecovery.common.SiteVms;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.Watch;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the boots of a deployment's nodes while Kafka is down, as {@link DirectRelease} decides.
 *
 * <p>Without Kafka there is no view, and no assignment of deployments to instances. So this reads
 * everything from the API servers, and every instance runs it for every deployment. That is safe,
 * because its only write is conditional on the Namespace that it has read first. It creates no
 * guard and adds no VM to one, since no group gets an active site during the outage.
 */
public final class OutageReleases {
  private static final Logger LOG = LoggerFactory.getLogger(OutageReleases.class);

  /** VMs and ownerships are not watched, so held VMs are checked again after this time. */
  private static final Duration RECHECK = Duration.ofSeconds(30);

  private final Ports ports;
  private final TenantRuntime runtime;
  private final ReconcileQueue<String> queue;
  private final Map<String, GuardedNamespaces> guards = new HashMap<>();
  private final Map<String, Instant> unreachableSince = new HashMap<>();
  private final List<Watch> watches = new ArrayList<>();

  public OutageReleases(Ports ports, TenantExecutor executor, RandomGenerator jitter) {
    this.ports = ports;
    this.runtime = new TenantRuntime(ports, executor, jitter);
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
  }

  public void start() {
    for (KubernetesApi site : List.of(ports.primary(), ports.dr())) {
      watches.add(site.follow(ResourceKind.NODE, null, Selector.ALL, new Boots(site.name())));
    }
  }

  public void close() {
    watches.forEach(Watch::close);
    runtime.close();
  }

  private Optional<Instant> reconcile(String site) {
    GuardedNamespaces namespaces =
        guards.computeIfAbsent(
            site, _ -> new GuardedNamespaces(ports.cluster(site), runtime.tenant()));
    namespaces.invalidate();
    namespaces.refresh(runtime.now());
    Set<String> boots = await(namespaces.boots());
    Map<String, StartGuard> closed = new TreeMap<>();
    namespaces.names().stream()
        .filter(ports.tenant()::ownsNamespace)
        .forEach(name ->
            namespaces
                .of(name)
                .filter(guard -> DirectRelease.isClosed(guard, boots))
                .ifPresent(guard -> closed.put(name, guard)));
    if (closed.isEmpty()) {
      return Optional.empty();
    }
    Map<String, SiteVms> here = read(ports.cluster(site), closed.keySet());
    Optional<Map<String, SiteVms>> other = readOther(site, closed.keySet());
    Optional<List<GroupOwnershipSpec>> ownerships =
        other.isEmpty() && hasFrozenGroups() ? Optional.empty() : Optional.of(ownerships());
    List<Future<?>> writes = new ArrayList<>();
    closed.forEach((name, guard) -> {
      DirectRelease release =
          new DirectRelease(
              runtime.tenant(),
              site,
              Objects.requireNonNull(here.get(name)),
              other.map(all -> all.get(name)),
              ownerships.map(
                  all -> all.stream().filter(one -> one.namespace().equals(name)).toList()));
      StartGuard next = new StartGuard(guard.vms(), boots, release.holds(guard, boots).keySet());
      if (!next.equals(guard) && !runtime.isClosed()) {
        LOG.atInfo()
            .addKeyValue("tenant", runtime.tenant())
            .addKeyValue("cluster", site)
            .addKeyValue("namespace", name)
            .addKeyValue("held", next.held())
            .log("updating the start guard without Kafka");
        writes.add(namespaces.write(name, Optional.of(next)));
      }
    });
    await(Future.join(writes));
    return Optional.of(runtime.now().plus(RECHECK));
  }

  /** Empty if the other site is confirmed to be unreachable. One failed call does not show that. */
  private Optional<Map<String, SiteVms>> readOther(String site, Set<String> namespaces) {
    KubernetesApi other = site.equals(ports.primary().name()) ? ports.dr() : ports.primary();
    try {
      Map<String, SiteVms> found = read(other, namespaces);
      unreachableSince.remove(other.name());
      return Optional.of(found);
    } catch (KubernetesFailure e) {
      Instant since = unreachableSince.computeIfAbsent(other.name(), _ -> runtime.now());
      if (since.plus(Diagnosis.TO_CONFIRM).isAfter(runtime.now())) {
        throw e;
      }
      unreachableSince.remove(other.name());
      return Optional.empty();
    }
  }

  private static Map<String, SiteVms> read(KubernetesApi site, Set<String> namespaces) {
    Map<String, SiteVms> all = new HashMap<>();
    for (String namespace : namespaces) {
      all.put(
          namespace,
          SiteVms.of(
              list(site, ResourceKind.VIRTUAL_MACHINE, namespace),
              list(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace),
              await(site.get(ResourceKind.CONFIG_MAP, namespace, ApiGroups.FENCE))
                  .map(KubernetesJson::tree)));
    }
    return all;
  }

  /** Only the other site's VMs show which groups these are, so no ownership counts without it. */
  private boolean hasFrozenGroups() {
    return list(ports.quorum(), ResourceKind.PROTECTION_ZONE, ports.tenant().namespace()).stream()
        .flatMap(zone -> zone.at("/status/findings").valueStream())
        .anyMatch(finding -> finding.path("reason").asText().equals(DirectRelease.FROZEN));
  }

  private List<GroupOwnershipSpec> ownerships() {
    return await(
            ports.quorum().list(ResourceKind.GROUP_OWNERSHIP, ports.tenant().namespace(), null))
        .stream()
        .map(stored -> ResourceJson.spec(stored, GroupOwnershipSpec.class))
        .toList();
  }

  private static List<JsonNode> list(KubernetesApi cluster, ResourceKind kind, String namespace) {
    return await(cluster.list(kind, namespace, null)).stream()
        .<JsonNode>map(KubernetesJson::tree)
        .toList();
  }

  /** Enqueues a site when one of its nodes has a new boot ID. */
  private final class Boots implements Follower {
    private final String site;
    private final Map<String, String> known = new HashMap<>();

    Boots(String site) {
      this.site = site;
    }

    @Override
    public void observed(GenericKubernetesResource node) {
      String boot = KubernetesJson.tree(node).at("/status/nodeInfo/bootID").asText();
      if (!boot.equals(known.put(node.getMetadata().getName(), boot))) {
        queue.enqueue(site);
      }
    }

    @Override
    public void vanished(String namespace, String name) {
      known.remove(name);
    }

    @Override
    public void listed() {
      // Each Node has been observed.
    }

    @Override
    public void lost(KubernetesFailure failure) {
      // The watch lists the Nodes again when the site returns.
    }
  }
}
