package io.siterecovery.tenants.core;

import io.siterecovery.model.ReplacedSites;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a new deployment may use the platform's LINSTOR controller.
 *
 * <p>The control plane snapshots and copies the volumes that a site's PersistentVolumes name. An
 * API server that a tenant runs can name any volume, and none of its answers shows whether the
 * controller serves it. So the first deployment, for which the controller was installed, says which
 * clusters these are. A deployment with any other cluster waits for a platform administrator.
 *
 * @param annotation the value on the deployment's Namespace
 * @param sites the clusters that the platform has verified
 * @param age sorts older deployments first
 */
public record LinstorGrant(
    @Nullable String annotation, ReplacedSites sites, boolean usesLinstor, String age) {

  /** Grants nothing. Unlike {@code false}, it becomes {@code true} once the clusters are known. */
  private static final String UNVERIFIED = "unverified";

  /** Whether {@link #next} can have a result. */
  public boolean isOpen() {
    return isNew() || UNVERIFIED.equals(annotation);
  }

  /** The annotation's next value; empty if it stays. */
  public Optional<String> next(List<LinstorGrant> others) {
    if (!isOpen()) {
      return Optional.empty();
    }
    // A tenant administrator can change the storage model later.
    if (isNew() && !usesLinstor) {
      return Optional.of("false");
    }
    boolean isFirst =
        isNew() && others.stream().noneMatch(other -> other.isGranted() || other.precedes(this));
    if (isFirst || (isServed(sites.primary(), others) && isServed(sites.dr(), others))) {
      return Optional.of("true");
    }
    return isNew() ? Optional.of(UNVERIFIED) : Optional.empty();
  }

  private static boolean isServed(String cluster, List<LinstorGrant> others) {
    return others.stream()
        .filter(LinstorGrant::isGranted)
        .flatMap(other -> Stream.of(other.sites.primary(), other.sites.dr()))
        .anyMatch(served -> ReplacedSites.isSameCluster(served, cluster));
  }

  /** A deployment that has clusters but no annotation keeps the access that it has always had. */
  private boolean isNew() {
    return annotation == null && sites.equals(ReplacedSites.NONE);
  }

  private boolean isGranted() {
    return "true".equals(annotation) || (annotation == null && !isNew() && usesLinstor);
  }

  private boolean precedes(LinstorGrant other) {
    return isNew() && usesLinstor && age.compareTo(other.age) < 0;
  }
}
