package io.siterecovery.failover.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.Outage;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageRefusalsTest {
  private static final ClusterId SITE = new ClusterId("cluster2");
  private static final Instant NOW = Instant.EPOCH;

  @ParameterizedTest
  @CsvSource({
    // outage, confirmed, dry run, result of the preflight, result
    "credential,   true,  false, Pending,       CredentialRejected",
    "credential,   true,  false, NotAnswering,  CredentialRejected",
    "credential,   false, false, Pending,       Pending",
    "credential,   true,  false, NameUsed,      NameUsed",
    "kafka,        true,  true,  Pending,       KafkaUnavailable",
    "kafka,        true,  false, Pending,       Pending",
    "kafka,        true,  false, DataNotProven, KafkaUnavailable",
    "reconnecting, true,  true,  Pending,       Pending",
    "kafka,        true,  true,  Accepted,      KafkaUnavailable",
    "kafka,        true,  false, Accepted,      Pending",
    "kafka,        true,  false, AcceptedLate,  KafkaUnavailable",
    "kafka,        false, false, Accepted,      Closing",
    "reconnecting, true,  false, Accepted,      Pending",
    "credential,   true,  false, Accepted,      Closing",
  })
  void an_outage_replaces_only_the_refusals_that_it_causes(
      String kind, boolean confirmed, boolean dryRun, String preflight, String expected) {
    Outage outage =
        kind.equals("credential")
            ? new Outage.Credential(SITE, "HTTP 401")
            : new Outage.Kafka("no broker responds", kind.equals("reconnecting"));
    Diagnosis site =
        new Diagnosis(
            SITE,
            SiteHealth.UNKNOWN,
            confirmed,
            NOW,
            NOW,
            List.of(),
            "",
            Optional.of(outage),
            List.of(),
            false);
    Preflight.Observed observed =
        new Preflight.Observed(
            NOW,
            true,
            new Preflight.Subject.Unknown(),
            Optional.of(SITE),
            Map.of(SITE, Optional.of(site)),
            Taints.NONE,
            FailoverTimeouts.DEFAULT);
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup("shop")
            .targetCluster("dr")
            .failoverType("planned")
            .force(false)
            .dryRun(dryRun)
            .cancel(false)
            .build();
    FailoverRequest request =
        new FailoverRequest("uid", "name", "quorum/dr-prod", "name", NOW, spec, false);
    Pending pending = new Pending(preflight.endsWith("Late") ? NOW.minusSeconds(1) : NOW);
    AcceptedFailover accepted =
        new AcceptedFailover(
            "uid",
            "name",
            "quorum/dr-prod",
            "name",
            new GroupId("production", "shop"),
            new ClusterId("cluster1"),
            SITE,
            request.kind(),
            false,
            NOW,
            FailoverTimeouts.DEFAULT);
    FailoverState evaluated =
        switch (preflight) {
          case "Pending" -> pending;
          case "Accepted", "AcceptedLate" -> new FailoverState.Closing(accepted, NOW);
          default -> new Failed(new Refusal(preflight, "why"), false);
        };

    FailoverState next = OutageRefusals.explain(pending, evaluated, request, observed, "prod");

    assertThat(
            next instanceof Failed failed ? failed.why().reason() : next.getClass().getSimpleName())
        .isEqualTo(expected);
  }
}
