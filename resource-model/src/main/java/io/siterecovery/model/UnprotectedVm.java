package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;

/** A VM that a group lists or selects, and cannot protect. */
public record UnprotectedVm(
    @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
    @Schema(
            value =
                "NoGroup: it has not joined the group. NotReplicated: a disk cannot fail over. Ambiguous: it matches several groups, "
                    + "or runs at both sites. OverLimit: the group or the deployment is full.",
            words = {NO_GROUP, NOT_REPLICATED, AMBIGUOUS, OVER_LIMIT})
        String reason,
    @Schema(value = "Human-readable details.", maxLength = MAX_MESSAGE) String message) {

  public static final String NO_GROUP = "NoGroup";
  public static final String NOT_REPLICATED = "NotReplicated";
  public static final String AMBIGUOUS = "Ambiguous";
  public static final String OVER_LIMIT = "OverLimit";

  /** The reason for a VM with {@link ApiGroups#UNPROTECTED_BECAUSE}. No group lists such a VM. */
  public static final String EXEMPT = "Exempt";

  /** Maximum number of entries in a group's status. */
  public static final int MAX_ENTRIES = 512;

  private static final int MAX_MESSAGE = 400;

  public UnprotectedVm {
    message = UserText.line(message, MAX_MESSAGE);
  }
}
