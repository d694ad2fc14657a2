package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.common.SiteIds;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.tenants.NamespaceAllocation;
import io.siterecovery.tenants.core.SiteRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache of existing and requested deployments, fed by watches on the quorum cluster for
 * Namespaces, ProtectionZones and pending requests.
 */
public final class Deployments {

  private static final Logger LOG = LoggerFactory.getLogger(Deployments.class);

  /** Labels the Secret that stores a request. */
  static final String REQUEST_LABEL = ApiGroups.PREFIX + "order";

  private static final String PREFIX = "dr-";

  private final KubernetesApi quorum;
  private final String platformNamespace;
  private final SortedMap<String, JsonNode> namespaces = new ConcurrentSkipListMap<>();
  private final SortedMap<String, JsonNode> zones = new ConcurrentSkipListMap<>();
  private final SortedMap<String, JsonNode> requests = new ConcurrentSkipListMap<>();

  /** Deployments whose zone has been deleted, while their Namespace still exists. */
  private final Set<String> removed = ConcurrentHashMap.newKeySet();

  private final Set<Map<String, JsonNode>> listedKinds =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<Watch> watches = new ArrayList<>();
  private volatile boolean complete;
  private Runnable allKnown = () -> {};

  Deployments(KubernetesApi quorum, String platformNamespace) {
    this.quorum = quorum;
    this.platformNamespace = platformNamespace;
  }

  /**
   * Starts the watches.
   *
   * @param changed called with the name of each changed deployment, once all are listed
   * @param allKnown called once all are listed
   */
  void follow(Consumer<String> changed, Runnable allKnown) {
    this.allKnown = allKnown;
    watches.add(
        quorum.follow(
            ResourceKind.NAMESPACE,
            null,
            Selector.labels(ApiGroups.DEPLOYMENT_LABEL),
            new Store(namespaces, changed) {
              @Override
              Optional<String> deployment(JsonNode object) {
                return deploymentOf(name(object));
              }

              @Override
              public void vanished(String namespace, String name) {
                deploymentOf(name).ifPresent(removed::remove);
                super.vanished(namespace, name);
              }
            }));
    watches.add(
        quorum.follow(
            ResourceKind.PROTECTION_ZONE,
            null,
            Selector.ALL,
            new Store(zones, changed) {
              @Override
              Optional<String> deployment(JsonNode object) {
                return deploymentOf(object.at("/metadata/namespace").asText());
              }

              @Override
              public void vanished(String namespace, String name) {
                deploymentOf(namespace)
                    .filter(one -> namespace(one).isPresent())
                    .ifPresent(removed::add);
                super.vanished(namespace, name);
              }
            }));
    watches.add(
        quorum.follow(
            ResourceKind.SECRET,
            platformNamespace,
            Selector.labels(REQUEST_LABEL),
            new Store(requests, changed) {
              @Override
              Optional<String> deployment(JsonNode object) {
                return Optional.of(
                    object.path("metadata").path("labels").path(REQUEST_LABEL).asText());
              }
            }));
  }

  void stop() {
    watches.forEach(Watch::close);
  }

  /** Whether all objects have been listed. */
  public boolean complete() {
    return complete;
  }

  /** The names of all existing and requested deployments, sorted. */
  public SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>(zones.keySet());
    names.addAll(requests.keySet());
    return names;
  }

  public Optional<JsonNode> namespace(String deployment) {
    return Optional.ofNullable(namespaces.get(deployment));
  }

  /** The zone with the clusters that the platform has recorded, whatever a tenant has written. */
  public Optional<JsonNode> zone(String deployment) {
    try {
      ReplacedSites recorded =
          namespace(deployment).map(SiteRecords::in).orElse(ReplacedSites.NONE);
      return storedZone(deployment).map(recorded::pin);
    } catch (IllegalArgumentException reportedByTheReconciler) {
      return storedZone(deployment);
    }
  }

  Optional<JsonNode> storedZone(String deployment) {
    return Optional.ofNullable(zones.get(deployment));
  }

  private Stream<JsonNode> allZones() {
    return zones.keySet().stream().flatMap(deployment -> zone(deployment).stream());
  }

  public Optional<JsonNode> request(String deployment) {
    return Optional.ofNullable(requests.get(deployment));
  }

  /** Caches a request that was just written, before the watch delivers it. */
  void cacheRequest(String deployment, JsonNode secret) {
    requests.put(deployment, secret);
  }

  /** Ids of the physical clusters that a deployment's zone names. */
  static Set<String> sites(JsonNode zone) {
    Set<String> sites = new TreeSet<>();
    for (SiteRole role : SiteRole.values()) {
      siteOf(zone, role).ifPresent(sites::add);
    }
    return sites;
  }

  /** Id of one of a deployment's physical clusters, if its zone names it. */
  public static Optional<String> siteOf(JsonNode zone, SiteRole role) {
    return siteOf(zone.path("spec").path(role.value()).path("clusterId").asText(""));
  }

  static Optional<String> siteOf(String uid) {
    return uid.length() < SiteIds.LENGTH
        ? Optional.empty()
        : Optional.of(uid.substring(0, SiteIds.LENGTH));
  }

  /**
   * Whether no deployment uses a physical cluster. A deployment whose zone does not name both
   * clusters yet may use any, and so may one whose zone is still to come.
   */
  boolean isUnused(String site) {
    return namespaces.entrySet().stream().noneMatch(one -> awaitsZone(one.getKey(), one.getValue()))
        && allZones()
            .map(Deployments::sites)
            .noneMatch(used -> used.size() < SiteRole.values().length || used.contains(site));
  }

  /**
   * Velero restores Namespaces, Secrets and pods before custom resources, so this process can start
   * before the zones are back. If it then removed the agents' credential, the agents could not log
   * in until someone had copied a new one to their site.
   */
  private boolean awaitsZone(String deployment, JsonNode namespace) {
    return !zones.containsKey(deployment)
        && !removed.contains(deployment)
        && !isBeingDeleted(namespace);
  }

  /**
   * Why a deployment cannot be allocated the namespaces in its zone; empty if it can.
   *
   * @param zone current or proposed
   */
  public Optional<String> refusal(JsonNode zone) {
    return NamespaceAllocation.of(zone).refusal(allZones().map(NamespaceAllocation::of).toList());
  }

  static Optional<String> deploymentOf(String namespace) {
    return namespace.startsWith(PREFIX) && namespace.length() > PREFIX.length()
        ? Optional.of(namespace.substring(PREFIX.length()))
        : Optional.empty();
  }

  private static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  /** Stores the objects of one kind by deployment. */
  private abstract class Store implements Follower {

    private final Map<String, JsonNode> objects;
    private final Consumer<String> changed;

    Store(Map<String, JsonNode> objects, Consumer<String> changed) {
      this.objects = objects;
      this.changed = changed;
    }

    abstract Optional<String> deployment(JsonNode object);

    @Override
    public void observed(GenericKubernetesResource object) {
      JsonNode tree = KubernetesJson.tree(object);
      deployment(tree)
          .ifPresent(deployment -> {
            objects.put(deployment, tree);
            notifyChanged(deployment);
          });
    }

    @Override
    public void vanished(String namespace, String name) {
      Optional<String> gone =
          objects.entrySet().stream()
              .filter(entry ->
                  name(entry.getValue()).equals(name)
                      && entry
                          .getValue()
                          .at("/metadata/namespace")
                          .asText("")
                          .equals(namespace == null ? "" : namespace))
              .map(Map.Entry::getKey)
              .findFirst();
      gone.ifPresent(deployment -> {
        objects.remove(deployment);
        notifyChanged(deployment);
      });
    }

    @Override
    public void listed() {
      listedKinds.add(objects);
      if (listedKinds.size() == 3 && !complete) {
        complete = true;
        names().forEach(changed);
        allKnown.run();
      }
    }

    @Override
    public void lost(KubernetesFailure failure) {
      LOG.atWarn().addKeyValue("reason", failure.reason()).log("deployment watch interrupted");
    }

    private void notifyChanged(String deployment) {
      if (complete) {
        changed.accept(deployment);
      }
    }
  }

  /** The name of the Secret that stores a request. */
  static String requestSecretName(String deployment) {
    return "order-" + deployment;
  }

  String platformNamespace() {
    return platformNamespace;
  }

  static boolean isBeingDeleted(JsonNode object) {
    return object.at("/metadata/deletionTimestamp").isTextual();
  }
}
