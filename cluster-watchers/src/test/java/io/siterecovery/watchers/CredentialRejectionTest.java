package io.siterecovery.watchers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialRejectionTest {
  @ParameterizedTest
  @CsvSource({
    "FORBIDDEN,   401, Unauthorized,                                                     HTTP 401",
    "FORBIDDEN,   403, nodes is forbidden,                                               HTTP 403",
    "UNREACHABLE, 0,   SSLHandshakeException: Received fatal alert: certificate_expired, TLS alert certificate_expired",
    "UNREACHABLE, 0,   SSLHandshakeException: Received fatal alert: internal_error,      none",
    "UNREACHABLE, 0,   ConnectException: Connection refused,                             none",
    "OTHER,       503, Received fatal alert: bad_certificate,                            none",
  })
  void only_a_server_that_refuses_us_rejects_the_credential(
      Reason reason, int code, String message, String expected) {
    assertThat(CredentialRejection.of(new KubernetesFailure(reason, code, message)).orElse("none"))
        .startsWith(expected);
  }
}
