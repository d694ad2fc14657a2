package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.group.membership.GroupParser;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds ProtectionGroups whose members cannot be determined. The error is reported in their status,
 * and no other action is taken.
 */
public final class InvalidGroups {

  /**
   * @param cluster empty for {@code dr-<d>}
   * @param why the validation errors, each with its field path
   */
  public record InvalidGroup(
      Optional<ClusterId> cluster,
      String namespace,
      String name,
      CustomResourceFact object,
      String why) {}

  private final TenantView view;
  private final Tenant tenant;
  private final GroupParser parser;
  private final ParsedResourceCache parsed = new ParsedResourceCache();

  public InvalidGroups(TenantView view, Tenant tenant) {
    this.view = view;
    this.tenant = tenant;
    this.parser = new GroupParser(tenant.namespace(), tenant::ownsNamespace);
  }

  /** Discards parsed objects. */
  public void dropCaches() {
    parsed.forget();
  }

  public List<InvalidGroup> all() {
    List<InvalidGroup> found = new ArrayList<>();
    for (String site : List.of(tenant.primary(), tenant.dr())) {
      for (String namespace : view.namespaces(site, ResourceKind.PROTECTION_GROUP)) {
        collect(site, Optional.of(new ClusterId(site)), namespace, found);
      }
    }
    collect(FactKey.QUORUM, Optional.empty(), tenant.namespace(), found);
    return found;
  }

  private void collect(
      String cluster, Optional<ClusterId> site, String namespace, List<InvalidGroup> found) {
    String own = site.isEmpty() ? null : namespace;
    for (var entry : view.list(cluster, ResourceKind.PROTECTION_GROUP, namespace).entrySet()) {
      if (entry.getValue() instanceof CustomResourceFact object) {
        String name = entry.getKey();
        parsed
            .of(object, fact -> parser.parse(fact, own).fault())
            .map(why -> new InvalidGroup(site, namespace, name, object, why))
            .ifPresent(found::add);
      }
    }
  }
}
