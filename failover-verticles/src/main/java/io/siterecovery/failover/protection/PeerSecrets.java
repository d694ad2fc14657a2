package io.siterecovery.failover.protection;

import static io.siterecovery.model.DrbdVolumeSpec.SECRET_KEY;
import static io.vertx.core.Future.await;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.protection.VolumeSpecs;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the shared secret of a disk's replicas to a Secret in the VM's namespace on each cluster.
 * It is stored nowhere else, so it never reaches Kafka or the quorum cluster. Each Secret is owned
 * by its DRBDVolume, and Kubernetes deletes it with that.
 */
final class PeerSecrets {

  /** In hexadecimal, this stays within the 63 characters that DRBD accepts. */
  private static final int BYTES = 24;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Ports ports;
  private final ProtectionObserver observer;

  PeerSecrets(Ports ports, ProtectionObserver observer) {
    this.ports = ports;
    this.observer = observer;
  }

  /**
   * Creates the Secrets that are missing. All instances write the clusters in the same order, so
   * the first Secret decides the value.
   *
   * @return why the two clusters cannot have the same secret
   */
  Optional<String> share(ObservedRequest request, String volume) {
    String namespace = request.spec().vmNamespace();
    String name = VolumeSpecs.secretName(volume);
    Optional<String> shared = Optional.empty();
    Map<String, String> missing = new LinkedHashMap<>();
    try {
      for (String cluster : List.of(ports.tenant().primary(), ports.tenant().dr())) {
        Optional<String> owner =
            observer.volume(cluster, request, volume).map(found -> found.meta().uid());
        if (owner.isEmpty()) {
          return Optional.of("DRBDVolume %s was deleted on %s".formatted(volume, cluster));
        }
        Optional<JsonNode> found =
            await(ports.cluster(cluster).get(ResourceKind.SECRET, namespace, name))
                .map(KubernetesJson::tree);
        if (found.isEmpty()) {
          missing.put(cluster, owner.get());
          continue;
        }
        String value = found.get().path("data").path(SECRET_KEY).asText();
        if (!owner.get().equals(found.get().at("/metadata/ownerReferences/0/uid").asText())
            || !shared.orElse(value).equals(value)) {
          return Optional.of(
              "the replicas cannot connect, because Secret %s on %s was not created for DRBDVolume %s; delete or rename that Secret"
                  .formatted(name, cluster, volume));
        }
        shared = Optional.of(value);
      }
      String value = shared.orElseGet(PeerSecrets::generate);
      missing.forEach((cluster, owner) ->
          await(
              ports
                  .cluster(cluster)
                  .create(ResourceKind.SECRET, secret(namespace, volume, owner, value))));
      return Optional.empty();
    } catch (KubernetesFailure failure) {
      return switch (failure.reason()) {
        case FORBIDDEN, INVALID ->
            Optional.of(
                "the replicas cannot connect without Secret %s; let the control plane get and create it on both clusters: %s"
                    .formatted(name, failure.message()));
        case ALREADY_EXISTS, NOT_FOUND, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER ->
            throw failure;
      };
    }
  }

  /** A new secret, encoded as in a Secret's data. */
  private static String generate() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(HexFormat.of().formatHex(bytes).getBytes(US_ASCII));
  }

  private static GenericKubernetesResource secret(
      String namespace, String volume, String owner, String value) {
    GenericKubernetesResource secret =
        ResponseFacts.object(
            ResourceKind.SECRET,
            namespace,
            VolumeSpecs.secretName(volume),
            Map.of(),
            Map.of("immutable", true, "data", Map.of(SECRET_KEY, value)));
    VolumeObjects.own(secret, ResourceKind.DRBD_VOLUME, volume, owner);
    return secret;
  }
}
