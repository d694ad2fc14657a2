package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.Manifests;
import io.siterecovery.tenants.core.SiteRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages each deployment's kubeconfigs. Users and GitOps tools also write them, so each Secret
 * keeps the last one that passed preflight, which the control plane falls back to.
 */
final class Kubeconfigs {

  private static final Logger LOG = LoggerFactory.getLogger(Kubeconfigs.class);
  private static final String KUBECONFIG = "kubeconfig";
  private static final String LAST_GOOD = "last-good";

  private final Quorum quorum;
  private final Set<String> unverified = ConcurrentHashMap.newKeySet();
  private final Map<String, String> versions = new ConcurrentHashMap<>();
  private final List<Watch> watches = new ArrayList<>();

  Kubeconfigs(Quorum quorum) {
    this.quorum = quorum;
  }

  /**
   * Starts the watches.
   *
   * @param changed called with the deployment whose kubeconfig was written
   */
  void follow(Consumer<String> changed) {
    for (SiteRole role : SiteRole.values()) {
      Selector named = Selector.named(role.kubeconfigSecret()).metadata();
      watches.add(
          quorum.cluster().follow(ResourceKind.SECRET, null, named, new SecretWatch(changed)));
    }
  }

  void stop() {
    watches.forEach(Watch::close);
  }

  /** Whether a kubeconfig was written and has not passed the preflight since. */
  boolean areUnverified(String deployment) {
    return unverified.contains(deployment);
  }

  /** Drops the state of a removed deployment. */
  void forget(String deployment) {
    unverified.remove(deployment);
    for (SiteRole role : SiteRole.values()) {
      versions.remove(Manifests.namespaceOf(deployment) + "/" + role.kubeconfigSecret());
    }
  }

  /** Stores a validated kubeconfig. The instance that runs the deployment picks up the change. */
  void replace(String deployment, SiteRole role, SecretText kubeconfig) {
    write(deployment, role, Map.of(KUBECONFIG, kubeconfig, LAST_GOOD, kubeconfig));
  }

  /**
   * Stores the kubeconfig of a replacement cluster. Until the replacement is committed, the control
   * plane falls back to the last good one.
   */
  void stage(String deployment, SiteRole role, SecretText kubeconfig) {
    SecretText lastGood = stored(deployment, role).stream().findFirst().orElse(kubeconfig);
    write(deployment, role, Map.of(KUBECONFIG, kubeconfig, LAST_GOOD, lastGood));
  }

  /** The kubeconfigs that the control plane may use for a site, the last good one first. */
  List<SecretText> stored(String deployment, SiteRole role) {
    Map<String, SecretText> secret =
        quorum.secret(Manifests.namespaceOf(deployment), role.kubeconfigSecret()).orElse(Map.of());
    return Stream.of(LAST_GOOD, KUBECONFIG)
        .flatMap(key -> Stream.ofNullable(secret.get(key)))
        .distinct()
        .toList();
  }

  /** Records that both kubeconfigs have passed the preflight. */
  void passed(String deployment) {
    unverified.remove(deployment);
    for (SiteRole role : SiteRole.values()) {
      Map<String, SecretText> secret =
          quorum
              .secret(Manifests.namespaceOf(deployment), role.kubeconfigSecret())
              .orElse(Map.of());
      Optional.ofNullable(secret.get(KUBECONFIG))
          .filter(good -> !good.equals(secret.get(LAST_GOOD)))
          .ifPresent(good -> write(deployment, role, Map.of(LAST_GOOD, good)));
    }
  }

  private void write(String deployment, SiteRole role, Map<String, SecretText> values) {
    ObjectNode secret = KubernetesJson.mapper().createObjectNode();
    ObjectNode data = secret.putObject("data");
    values.forEach((key, value) -> data.put(key, Manifests.encoded(value)));
    quorum.merge(
        ResourceKind.SECRET, Manifests.namespaceOf(deployment), role.kubeconfigSecret(), secret);
  }

  /** Watches the metadata of the Secrets. Their contents are read when needed. */
  private final class SecretWatch implements Follower {

    private final Consumer<String> changed;

    SecretWatch(Consumer<String> changed) {
      this.changed = changed;
    }

    @Override
    public void observed(GenericKubernetesResource secret) {
      String namespace = secret.getMetadata().getNamespace();
      String version = secret.getMetadata().getResourceVersion();
      String before = versions.put(namespace + "/" + secret.getMetadata().getName(), version);
      // Skip the initial list: those Secrets are already in use, or their deployment is
      // checked anyway.
      if (before != null && !before.equals(version)) {
        Deployments.deploymentOf(namespace)
            .ifPresent(deployment -> {
              unverified.add(deployment);
              changed.accept(deployment);
            });
      }
    }

    @Override
    public void vanished(String namespace, String name) {
      // The control plane keeps using the kubeconfig that it has read.
    }

    @Override
    public void listed() {
      // Each change has been reported.
    }

    @Override
    public void lost(KubernetesFailure failure) {
      LOG.atWarn().addKeyValue("reason", failure.reason()).log("kubeconfig watch interrupted");
    }
  }
}
