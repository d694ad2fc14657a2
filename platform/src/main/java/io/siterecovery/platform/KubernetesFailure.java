package io.siterecovery.platform;

import io.siterecovery.model.UserText;
import java.time.Duration;

/**
 * A failed call to a cluster's API. After {@link Reason#UNREACHABLE} it is unknown whether a write
 * took place.
 */
public final class KubernetesFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public enum Reason {
    NOT_FOUND,
    /** The object has another version than expected, or a test of the patch failed. */
    CONFLICT,
    ALREADY_EXISTS,
    /** Not authorized, or refused by an admission policy with this reason. */
    FORBIDDEN,
    /** Refused by the schema or by an admission policy. */
    INVALID,
    /** No response before the deadline. The outcome is unknown. */
    UNREACHABLE,
    /** The version to watch from is too old (410). */
    EXPIRED,
    /** The kubeconfig points to a different cluster than the one in the ProtectionZone. */
    WRONG_CLUSTER,
    OTHER
  }

  private final Reason reason;
  private final int code;
  private final Duration retryAfter;

  /**
   * Describes a failed call.
   *
   * @param code the HTTP status; 0 if there was no response
   */
  public KubernetesFailure(Reason reason, int code, String message) {
    this(reason, code, message, Duration.ZERO);
  }

  public KubernetesFailure(Reason reason, int code, String message, Duration retryAfter) {
    // API servers and webhooks quote the values that they reject.
    super(UserText.line(String.valueOf(message)));
    this.reason = reason;
    this.code = code;
    this.retryAfter = retryAfter;
  }

  public Reason reason() {
    return reason;
  }

  public int code() {
    return code;
  }

  /** How long the server has asked not to be called again. Calls fail only after that time. */
  public Duration retryAfter() {
    return retryAfter;
  }

  public String message() {
    return String.valueOf(getMessage());
  }
}
