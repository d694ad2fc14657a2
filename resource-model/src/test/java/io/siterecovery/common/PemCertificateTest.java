package io.siterecovery.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PemCertificateTest {

  private static X509Certificate read(PemCertificate pem) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(pem.certificate().getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void an_issued_certificate_has_every_host_and_does_not_expire() throws Exception {
    PemCertificate authority = PemCertificate.newAuthority("Test CA");
    PemCertificate issued = authority.issue(List.of("broker.dr.svc", "192.0.2.1", "2001:db8::1"));
    X509Certificate server = read(issued);

    server.verify(read(authority).getPublicKey());
    assertThatThrownBy(
            () -> server.verify(read(PemCertificate.newAuthority("Test CA")).getPublicKey()))
        .isInstanceOf(SignatureException.class);
    assertThat(server.getSubjectAlternativeNames())
        .containsExactly(
            List.of(2, "broker.dr.svc"),
            List.of(7, "192.0.2.1"),
            List.of(7, "2001:db8:0:0:0:0:0:1"));
    assertThat(List.of(server, read(authority)))
        .allMatch(
            one -> one.getNotAfter().toInstant().isAfter(Instant.parse("9999-01-01T00:00:00Z")));
    assertThat(issued.toString()).doesNotContain("PRIVATE");
  }
}
