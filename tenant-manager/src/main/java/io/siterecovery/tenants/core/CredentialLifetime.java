package io.siterecovery.tenants.core;

import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The lifetime of a kubeconfig's credential, as the credential states it.
 *
 * @param issued empty: not stated
 * @param expires empty: unlimited, or not stated
 */
public record CredentialLifetime(Optional<Instant> issued, Optional<Instant> expires) {

  public static final CredentialLifetime UNKNOWN =
      new CredentialLifetime(Optional.empty(), Optional.empty());

  /** The preflight warns this long before a credential expires. */
  private static final Duration WARNING = Duration.ofDays(14);

  /**
   * Reports the credential's age as a preflight finding. The finding is never a failure, because
   * another check fails if the site rejects the credential.
   *
   * @param role of the site in the deployment
   */
  public Finding finding(SiteRole role, Instant now) {
    String since = issued.map(at -> "issued on " + day(at) + ", ").orElse("");
    if (expires.isEmpty()) {
      return new Finding(Check.CREDENTIAL, Outcome.OK, since + "no known expiry");
    }
    Instant end = expires.get();
    Duration left = Duration.between(now, end);
    if (left.compareTo(WARNING) > 0) {
      return new Finding(Check.CREDENTIAL, Outcome.OK, since + "expires on " + day(end));
    }
    return new Finding(
        Check.CREDENTIAL,
        Outcome.WARNING,
        since
            + (left.isPositive()
                ? "expires on " + day(end) + ", in " + shown(left)
                : "expired on " + day(end))
            + "; rotate the credential "
            + role.kubeconfigSecret()
            + " with a new kubeconfig");
  }

  private static LocalDate day(Instant at) {
    return LocalDate.ofInstant(at, ZoneOffset.UTC);
  }

  private static String shown(Duration left) {
    return left.toDays() > 1 ? left.toDays() + " days" : left.toHours() + " h";
  }
}
