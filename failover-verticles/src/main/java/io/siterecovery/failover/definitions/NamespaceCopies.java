package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a group's namespace at the standby site. It is never changed or deleted afterwards. */
final class NamespaceCopies {
  static final Duration RETRY = Duration.ofSeconds(10);

  /**
   * OVN-Kubernetes accepts this label only when a namespace is created, so it cannot be left to the
   * platform's list.
   */
  private static final String PRIMARY_NETWORK = "k8s.ovn.org/primary-user-defined-network";

  private static final Logger LOG = LoggerFactory.getLogger(NamespaceCopies.class);

  private final Ports ports;

  NamespaceCopies(Ports ports) {
    this.ports = ports;
  }

  /** Returns why the namespace is missing; empty if it exists or is not included. */
  Optional<SyncProblem> ensure(GroupObservation observed, Direction direction) {
    if (!NetworkFeatures.of(observed).namespace()
        || observed.site(direction.to()).flatMap(GroupObservation.Site::copy).isPresent()) {
      return Optional.empty();
    }
    String name = observed.group().namespace();
    Optional<String> problem;
    try {
      problem = create(name, direction);
    } catch (KubernetesFailure failure) {
      problem =
          Optional.of(
              switch (failure.reason()) {
                case FORBIDDEN, INVALID ->
                    "%s. Apply rbac-network.yaml at both sites, or create it yourself"
                        .formatted(failure.message());
                case ALREADY_EXISTS,
                    NOT_FOUND,
                    CONFLICT,
                    UNREACHABLE,
                    EXPIRED,
                    WRONG_CLUSTER,
                    OTHER ->
                    throw failure;
              });
    }
    return problem.map(why ->
        new SyncProblem.Missing(
            new ObjectRef(ResourceKind.NAMESPACE, "", name), "is not created: " + why, false));
  }

  private Optional<String> create(String name, Direction direction) {
    KubernetesApi target = ports.cluster(direction.to().name());
    if (await(target.get(ResourceKind.NAMESPACE, "", name)).isPresent()) {
      return Optional.empty();
    }
    Tenant tenant = ports.tenant();
    if (!tenant.granted().network().createsNamespaces()) {
      return Optional.of(
          "the deployment may not create namespaces. Ask the platform administrator to set the annotation "
              + ApiGroups.CREATE_NAMESPACES);
    }
    if (tenant.zone().namespaces() == null || !tenant.ownsNamespace(name)) {
      return Optional.of(
          "only listed namespaces are. Add it to spec.namespaces of the ProtectionZone");
    }
    Optional<GenericKubernetesResource> source =
        await(ports.cluster(direction.from().name()).get(ResourceKind.NAMESPACE, "", name));
    if (source.filter(found -> found.getMetadata().getDeletionTimestamp() == null).isEmpty()) {
      return Optional.of("it is being deleted on " + direction.from());
    }
    ObjectNode copy =
        JsonNodeFactory.instance
            .objectNode()
            .put("apiVersion", "v1")
            .put("kind", ResourceKind.NAMESPACE.kind());
    ObjectNode labels = copy.putObject("metadata").put("name", name).putObject("labels");
    Objects.requireNonNullElse(source.get().getMetadata().getLabels(), Map.<String, String>of())
        .forEach((key, value) -> {
          if (key.equals(PRIMARY_NETWORK)
              || tenant.granted().network().namespaceLabels().contains(key)) {
            labels.put(key, value);
          }
        });
    await(target.create(ResourceKind.NAMESPACE, KubernetesJson.object(copy)));
    LOG.atInfo()
        .addKeyValue("tenant", tenant.name())
        .addKeyValue("namespace", name)
        .addKeyValue("to", direction.to().name())
        .log("namespace created");
    return Optional.empty();
  }
}
