package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencingAnnotation;
import java.util.Optional;

/**
 * The fencing tokens on a group's VMs. The control plane freezes a group while one of its VMs has a
 * newer token than the GroupOwnership.
 */
public final class GroupTokens {
  /**
   * Exceeds the number of epochs by which the GroupOwnership can lead a reachable site's tokens.
   */
  private static final int LEAD = 100;

  /** No instance of the control plane has this term. */
  private static final long FORCED = 0;

  private static final long MAX_NUMBER = 999_999_999_999_999L;

  /** Empty unless the text is a token of this group. */
  public static Optional<FencingAnnotation> parse(String text, Group group) {
    return FencingAnnotation.parse(text)
        .filter(token -> token.group().equals(group.namespace() + "." + group.name()))
        .filter(GroupTokens::isPlausible);
  }

  /**
   * Users can edit the annotation. The deployment becomes part of a path, and the epoch is raised.
   */
  private static boolean isPlausible(FencingAnnotation token) {
    return token.deployment().matches("[a-z0-9-]+")
        && Math.min(token.epoch(), token.term()) >= 0
        && Math.max(token.epoch(), token.term()) <= MAX_NUMBER;
  }

  public static Optional<FencingAnnotation> of(JsonNode metadata, Group group) {
    return parse(metadata.path("annotations").path(ApiGroups.CLAIM).asText(), group);
  }

  /**
   * Whether {@code pgctl force-start} wrote the token and the control plane has not yet adopted it.
   */
  public static boolean isForced(FencingAnnotation token, Group group) {
    return token.term() == FORCED && token.epoch() > group.epoch();
  }

  /** The token that force-start writes. */
  public static FencingAnnotation forcing(FencingAnnotation newest, Group group) {
    return isForced(newest, group)
        ? newest
        : new FencingAnnotation(
            newest.deployment(),
            newest.group(),
            Math.max(newest.epoch(), group.epoch()) + LEAD,
            FORCED);
  }

  private GroupTokens() {}
}
