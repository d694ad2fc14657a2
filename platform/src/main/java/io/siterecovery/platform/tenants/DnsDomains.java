package io.siterecovery.platform.tenants;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsSuffixes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps deployments from sharing DNS names. If the platform grants overlapping domains by mistake,
 * the deployment with the older namespace keeps its own.
 */
final class DnsDomains {
  private static final Logger LOG = LoggerFactory.getLogger(DnsDomains.class);

  private record Grant(String namespace, String createdAt, DnsSuffixes suffixes) {}

  private static final Comparator<Grant> OLDEST_FIRST =
      Comparator.comparing(Grant::createdAt).thenComparing(Grant::namespace);

  private final Map<String, Grant> grants = new HashMap<>();

  /**
   * Returns whether other deployments may get other domains now.
   *
   * @param meta of the deployment's namespace; null if it is gone
   */
  boolean update(String namespace, @Nullable ObjectMeta meta) {
    String text =
        meta == null || meta.getAnnotations() == null
            ? null
            : meta.getAnnotations().get(ApiGroups.DNS_SUFFIXES);
    if (meta == null || text == null) {
      return grants.remove(namespace) != null;
    }
    Grant now =
        new Grant(namespace, String.valueOf(meta.getCreationTimestamp()), DnsSuffixes.parse(text));
    return !now.equals(grants.put(namespace, now));
  }

  /** The tenant policy's annotations, without the domains that belong to other deployments. */
  Map<String, String> exclusive(String namespace, Map<String, String> annotations) {
    Grant own = grants.get(namespace);
    if (own == null) {
      return annotations;
    }
    DnsSuffixes left = own.suffixes();
    for (Grant other : grants.values()) {
      if (OLDEST_FIRST.compare(other, own) < 0 && !left.without(other.suffixes()).equals(left)) {
        left = left.without(other.suffixes());
        LOG.atWarn()
            .addKeyValue("namespace", namespace)
            .addKeyValue("overlaps", other.namespace())
            .log("DNS domain ignored because another deployment has it");
      }
    }
    Map<String, String> exclusive = new HashMap<>(annotations);
    exclusive.put(ApiGroups.DNS_SUFFIXES, String.join(",", left.domains()));
    return exclusive;
  }
}
