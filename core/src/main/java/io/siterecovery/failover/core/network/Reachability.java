package io.siterecovery.failover.core.network;

import io.siterecovery.model.crd.Names;

/** Whether clients can reach a group at its active site, or the result of one check for that. */
public record Reachability(Reason reason, String message) {
  /** The reasons of the condition {@code Reachable}. */
  public enum Reason {
    REACHABLE("True"),
    STOPPED("False"),
    NO_ENDPOINTS("False"),
    NO_ADDRESS("False"),
    ROUTE_NOT_ADMITTED("False"),
    ADDRESS_CHANGED("False"),
    ADDRESS_NOT_CHANGED("False"),
    DNS_NOT_PUBLISHED("False"),
    DNS_PENDING("False"),
    /** The result is expected soon. */
    CHECKING("Unknown"),
    /** A permission or a setting is missing, so waiting does not help. */
    NOT_CHECKED("Unknown"),
    /**
     * Clients reach the group, but a name would not follow a failover. It comes last, so that it
     * hides no other reason.
     */
    DNS_NOT_SWITCHABLE("False");

    private final String status;

    Reason(String status) {
      this.status = status;
    }

    public String status() {
      return status;
    }

    @Override
    public String toString() {
      return Names.camelCase(this);
    }
  }
}
