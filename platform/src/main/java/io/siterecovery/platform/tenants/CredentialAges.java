package io.siterecovery.platform.tenants;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import io.siterecovery.platform.TenantContext;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exports the age and the expiry of a tenant's kubeconfigs, so that overdue rotations can be
 * detected.
 */
public final class CredentialAges {

  private static final String SUFFIX = "-kubeconfig";

  private final Map<String, Instant> changed = new HashMap<>();
  private @Nullable Meters meters;

  /** Records the last change of a Secret {@code <role>-kubeconfig} that is in use. */
  void add(String secretName, GenericKubernetesResource secret) {
    lastChange(secret.getMetadata())
        .ifPresent(at -> changed.put(secretName.replace(SUFFIX, ""), at));
  }

  void register(TenantContext tenant) {
    Meters shown = Meters.of(tenant);
    meters = shown;
    Map.of("primary", tenant.primary(), "dr", tenant.dr())
        .forEach((role, cluster) ->
            cluster
                .credentialExpiry()
                .ifPresent(at ->
                    shown.gauge(
                        Metric.CREDENTIAL_EXPIRY,
                        Map.of(Label.SITE, role),
                        () -> Duration.between(tenant.clock().instant(), at).toSeconds())));
    changed.forEach((role, at) ->
        shown.gauge(
            Metric.CREDENTIAL_AGE,
            Map.of(Label.SITE, role),
            () -> Duration.between(at, tenant.clock().instant()).toSeconds()));
  }

  void close() {
    if (meters != null) {
      meters.close();
    }
  }

  /** Time of the last write in the managed fields; without any, that of the creation. */
  public static Optional<Instant> lastChange(ObjectMeta meta) {
    Stream<@Nullable String> writes =
        meta.getManagedFields() == null
            ? Stream.of()
            : meta.getManagedFields().stream().map(entry -> entry.getTime());
    return Stream.concat(writes, Stream.of(meta.getCreationTimestamp()))
        .filter(Objects::nonNull)
        .flatMap(time -> parsed(time).stream())
        .max(Instant::compareTo);
  }

  private static Optional<Instant> parsed(String time) {
    try {
      return Optional.of(Instant.parse(time));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
