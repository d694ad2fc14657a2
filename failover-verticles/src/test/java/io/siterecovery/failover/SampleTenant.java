package io.siterecovery.failover;

import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpec.Site;
import io.siterecovery.platform.Tenant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The deployment {@code prod} with default settings. */
public final class SampleTenant {

  private SampleTenant() {}

  public static Tenant withHistoryLimit(@Nullable Integer limit) {
    Tenant tenant = between("east", "west");
    return new Tenant(tenant.name(), tenant.namespace(), tenant.zone().withHistoryLimit(limit));
  }

  public static Tenant withNamespaces(String... namespaces) {
    Tenant tenant = between("east", "west");
    return new Tenant(tenant.name(), tenant.namespace(), tenant.zone().with(List.of(namespaces)));
  }

  public static Tenant between(String primary, String dr) {
    return new Tenant(
        "prod",
        "dr-prod",
        new ProtectionZoneSpec(
            new Site(primary, null, null),
            new Site(dr, null, null),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null));
  }
}
