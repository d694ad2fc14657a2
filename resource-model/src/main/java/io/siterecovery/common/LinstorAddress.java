package io.siterecovery.common;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Service of a LINSTOR controller, as {@code spec.linstor} names it with its defaults.
 *
 * @param cluster {@code quorum}, {@code primary} or {@code dr}
 * @param service as {@code [https:]<name>:<port>}
 */
public record LinstorAddress(String cluster, String namespace, String service) {

  /** The name that Piraeus gives the Service. */
  public static final String NAME = "linstor-controller";

  /** Piraeus adds this port to the Service when the API requires a client certificate. */
  public static final String TLS_PORT = "secure-api";

  /** The Secret with a client certificate, in the namespace of the Service. */
  public static final String TLS_SECRET = "linstor-client-tls";

  /** The platform's controller, which the installation puts on the quorum cluster. */
  public static final LinstorAddress PLATFORM =
      new LinstorAddress("quorum", "piraeus-datastore", NAME + ":3370");

  public static LinstorAddress of(@Nullable LinstorService spec) {
    return spec == null
        ? PLATFORM
        : new LinstorAddress(
            Objects.requireNonNullElse(spec.cluster(), PLATFORM.cluster),
            Objects.requireNonNullElse(spec.namespace(), PLATFORM.namespace),
            Objects.requireNonNullElse(spec.service(), PLATFORM.service));
  }

  public boolean isOnQuorum() {
    return cluster.equals(PLATFORM.cluster);
  }

  /** Whether Piraeus manages the Service, so that it may have {@link #TLS_PORT}. */
  public boolean isOfPiraeus() {
    return service.equals(PLATFORM.service);
  }

  /** Whether it leads to the platform's controller, by any Service or port. */
  public boolean isOfPlatform() {
    return isOnQuorum() && namespace.equals(PLATFORM.namespace);
  }

  /**
   * Whether a deployment may use the platform's controller. A mistyped value grants nothing.
   *
   * @param annotation the value of {@link ApiGroups#PLATFORM_LINSTOR} on its Namespace
   */
  public static boolean isGranted(@Nullable String annotation) {
    return annotation == null || annotation.equals("true");
  }

  /** Why a deployment's calls to the platform's controller are refused. */
  public static String notGranted(String deploymentNamespace) {
    return "this deployment may not use the LINSTOR controller on the quorum cluster. If that controller serves its sites, a platform administrator can allow it with: kubectl annotate --overwrite namespace %s %s=true"
        .formatted(deploymentNamespace, ApiGroups.PLATFORM_LINSTOR);
  }

  /** What to do if {@link #TLS_SECRET} is missing. */
  public String noCertificate() {
    return "LINSTOR requires a client certificate, but the Secret %s/%s has none. Store one there as tls.crt and tls.key, with ca.crt"
        .formatted(namespace, TLS_SECRET);
  }
}
