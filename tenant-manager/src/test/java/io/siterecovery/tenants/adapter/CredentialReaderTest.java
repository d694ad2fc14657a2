package io.siterecovery.tenants.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.tenants.core.CredentialLifetime;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import io.siterecovery.tenants.core.SiteRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class CredentialReaderTest {

  private static final Instant NOW = Instant.parse("2026-12-22T12:00:00Z");

  @Test
  void a_credential_has_an_age_and_an_expiry() {
    assertThat(finding(Duration.ofDays(100)))
        .extracting(Finding::outcome, Finding::message)
        .containsExactly(Outcome.OK, "issued on 2026-12-01, expires on 2027-04-01");
  }

  @Test
  void warns_before_expiry_and_says_what_to_do() {
    String issued = "issued on 2026-12-01, ";
    String todo = "; rotate the credential dr-kubeconfig with a new kubeconfig";
    assertThat(finding(Duration.ofDays(9)))
        .extracting(Finding::outcome, Finding::message)
        .containsExactly(Outcome.WARNING, issued + "expires on 2026-12-31, in 9 days" + todo);
    assertThat(finding(Duration.ofHours(7)).message())
        .isEqualTo(issued + "expires on 2026-12-22, in 7 h" + todo);
    assertThat(finding(Duration.ofHours(-20)).message())
        .isEqualTo(issued + "expired on 2026-12-21" + todo);
  }

  @Test
  void a_token_that_says_nothing_is_no_problem() {
    for (String token : new String[] {"opaque", "a.b.c", "a.%%.c", jwt("[]"), jwt("{}")}) {
      CredentialLifetime life =
          CredentialReader.lifetime(new Credential.Token(SecretText.of(token)));
      assertThat(life).as(token).isEqualTo(CredentialLifetime.UNKNOWN);
      assertThat(life.finding(SiteRole.DR, NOW).message()).isEqualTo("no known expiry");
    }
    Credential broken = new Credential.ClientCertificate("no certificate", SecretText.of(""), null);
    assertThat(CredentialReader.lifetime(broken)).isEqualTo(CredentialLifetime.UNKNOWN);
  }

  private static Finding finding(Duration left) {
    long issued = Instant.parse("2026-12-01T00:00:00Z").getEpochSecond();
    long end = NOW.plus(left).getEpochSecond();
    String token = jwt("{\"iat\": " + issued + ", \"exp\": " + end + "}");
    return CredentialReader.lifetime(new Credential.Token(SecretText.of(token)))
        .finding(SiteRole.DR, NOW);
  }

  private static String jwt(String claims) {
    return "e30." + Base64.getUrlEncoder().encodeToString(claims.getBytes(UTF_8)) + ".s";
  }
}
