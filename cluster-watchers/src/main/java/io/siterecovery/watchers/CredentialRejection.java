package io.siterecovery.watchers;

import io.siterecovery.platform.KubernetesFailure;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Distinguishes an API server that rejects our credential from one that is unreachable. */
final class CredentialRejection {
  /** Sent by a proxy in front of the API server. The API server itself responds with 401. */
  private static final Pattern TLS_ALERT =
      Pattern.compile("Received fatal alert: (certificate_[a-z]+|bad_certificate|unknown_ca)");

  /** How the credential was rejected; empty if the call failed for another reason. */
  static Optional<String> of(Throwable thrown) {
    if (!(thrown instanceof KubernetesFailure failure)) {
      return Optional.empty();
    }
    if (failure.reason() == KubernetesFailure.Reason.FORBIDDEN) {
      return Optional.of(
          failure.code() == 401
              ? "HTTP 401: it has expired or was revoked"
              : "HTTP 403: its account has lost its permissions");
    }
    Matcher alert = TLS_ALERT.matcher(failure.message());
    return failure.code() == 0 && alert.find()
        ? Optional.of("TLS alert " + alert.group(1))
        : Optional.empty();
  }

  private CredentialRejection() {}
}
