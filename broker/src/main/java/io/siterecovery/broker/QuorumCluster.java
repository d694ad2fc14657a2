package io.siterecovery.broker;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientTimeoutException;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.siterecovery.common.PemCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the broker reads from its cluster, and the Secrets that it keeps there.
 *
 * <p>The chart does not generate these Secrets, because Argo CD would get new ones each time that
 * it renders the chart. They also outlast {@code helm uninstall}, so the sites still trust the
 * broker of the next installation.
 */
record QuorumCluster(KubernetesClient client, String namespace) {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumCluster.class);
  private static final String SERVICE = "broker-external";
  private static final String AUTHORITY = "broker-ca";

  /** What clients need. pgctl and the playbook read the address for the node agents from it. */
  private static final String CONNECTION = "broker-connection";

  /**
   * Prefers a load balancer, and uses the node port if the cluster provides none in time. That
   * choice is permanent: the sites' firewalls may depend on it, and a restart must not wait again.
   */
  SiteAddress siteAddress(String ownNode, Duration patience) {
    Resource<Service> service = client.services().inNamespace(namespace).withName(SERVICE);
    boolean usedNodePort = read(CONNECTION).map(old -> old.containsKey("node-port")).orElse(false);
    if (!usedNodePort && service.require().getSpec().getType().equals("LoadBalancer")) {
      try {
        Service ready =
            service.waitUntilCondition(
                now -> now != null && SiteAddress.ofLoadBalancer(now).isPresent(),
                patience.toMillis(),
                TimeUnit.MILLISECONDS);
        return SiteAddress.ofLoadBalancer(ready).orElseThrow();
      } catch (KubernetesClientTimeoutException e) {
        LOG.info("Service {} has no load balancer; using its node port", SERVICE);
      }
    }
    return SiteAddress.ofNodePort(service.require(), client.nodes().list().getItems(), ownNode);
  }

  PemCertificate authority() throws IOException, GeneralSecurityException {
    PemCertificate fresh = PemCertificate.newAuthority("Site Recovery broker CA");
    Map<String, String> stored =
        readOrCreate(AUTHORITY, Map.of("ca.crt", fresh.certificate(), "ca.key", fresh.key()));
    return new PemCertificate(
        entry(stored, AUTHORITY, "ca.crt"), entry(stored, AUTHORITY, "ca.key"));
  }

  /** Uses the Secret's name and password if it exists, for example from an earlier Kafka. */
  PlatformUser user(String secret, String name, Map<ResourcePattern, List<AclOperation>> rights) {
    Map<String, String> stored =
        readOrCreate(secret, Map.of("user", name, "password", UUID.randomUUID().toString()));
    return new PlatformUser(
        entry(stored, secret, "user"), entry(stored, secret, "password"), rights);
  }

  void publish(PemCertificate authority, String internal, SiteAddress sites) {
    Map<String, String> entries = new HashMap<>();
    entries.put("ca.crt", authority.certificate());
    entries.put("internal", internal);
    entries.put("external", sites.bootstrapServers());
    if (sites.isNodePort()) {
      entries.put("node-port", String.valueOf(sites.port()));
    }
    client.resource(secret(CONNECTION, entries)).createOr(NonDeletingOperation::update);
  }

  /** If two brokers start at once, the first Secret wins. */
  private Map<String, String> readOrCreate(String name, Map<String, String> fresh) {
    return read(name)
        .orElseGet(() ->
            entries(client.resource(secret(name, fresh)).createOr(_ -> named(name).require())));
  }

  private Optional<Map<String, String>> read(String name) {
    return Optional.ofNullable(named(name).get()).map(QuorumCluster::entries);
  }

  private Resource<Secret> named(String name) {
    return client.secrets().inNamespace(namespace).withName(name);
  }

  private String entry(Map<String, String> entries, String secret, String key) {
    String value = entries.getOrDefault(key, "");
    if (value.isBlank()) {
      throw new IllegalArgumentException(
          "Secret %s/%s has no %s; delete the Secret to have it generated again"
              .formatted(namespace, secret, key));
    }
    return value.strip();
  }

  private Secret secret(String name, Map<String, String> entries) {
    SecretBuilder secret =
        new SecretBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName(name)
            .addToLabels("app.kubernetes.io/part-of", "site-recovery")
            .addToLabels("app.kubernetes.io/managed-by", "site-recovery-broker")
            .endMetadata();
    entries.forEach((key, value) ->
        secret.addToData(
            key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
    return secret.build();
  }

  private static Map<String, String> entries(Secret secret) {
    Map<String, String> entries = new HashMap<>();
    secret
        .getData()
        .forEach((key, value) ->
            entries.put(
                key, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
    return entries;
  }
}
