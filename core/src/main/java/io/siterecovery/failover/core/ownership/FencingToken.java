package io.siterecovery.failover.core.ownership;

import io.siterecovery.model.FencingAnnotation;
import java.util.Optional;

/**
 * The fencing token: Site Recovery's annotation on each VM and each copy of a group, in the form
 * {@code <deployment>/<namespace>.<group>/<epoch>/<term>}.
 *
 * <p>Each write tests the token, and only a higher token replaces it. A write that was decided in
 * an older epoch, or by an older instance of the control plane, therefore fails.
 */
public record FencingToken(String deployment, String group, long epoch, long term) {

  public static FencingToken of(String deployment, GroupId group, long epoch, long term) {
    return new FencingToken(deployment, group.ownershipName(), epoch, term);
  }

  /** Parses an annotation; empty if the text is not a fencing token. */
  public static Optional<FencingToken> parse(String text) {
    return FencingAnnotation.parse(text)
        .map(parts ->
            new FencingToken(parts.deployment(), parts.group(), parts.epoch(), parts.term()));
  }

  public boolean sameGroup(FencingToken other) {
    return deployment.equals(other.deployment) && group.equals(other.group);
  }

  public boolean isHigherThan(FencingToken other) {
    return epoch > other.epoch || (epoch == other.epoch && term > other.term);
  }

  @Override
  public String toString() {
    return new FencingAnnotation(deployment, group, epoch, term).toString();
  }
}
