package io.siterecovery.tests.install;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.Subscription;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.adapter.AgentHeartbeats;
import io.siterecovery.tenants.adapter.DeletionEvents;
import io.siterecovery.tenants.adapter.Inspection;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.RequiredPermission;
import io.siterecovery.tenants.core.TenantPolicy;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Runs the tenant-manager's preflight without Kafka, so without the check of the node agents.
 *
 * @param kubeconfig of the tenant-manager's account on the quorum cluster
 */
record TenantManagerPreflight(Vertx vertx, String kubeconfig) {

  private static final Duration DEADLINE = Duration.ofSeconds(60);

  /** One line for each finding at either site: {@code check outcome: message}. */
  String of(JsonNode zone) throws Exception {
    CompletableFuture<String> findings = new CompletableFuture<>();
    vertx
        .deployVerticle(
            _ -> Future.succeededFuture(findings.complete(run(zone))),
            new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .onFailure(findings::completeExceptionally);
    return findings.get();
  }

  private String run(JsonNode zone) throws Exception {
    Clock clock = Clock.systemUTC();
    try (KubernetesCluster quorum =
        KubernetesCluster.of(
            vertx,
            "quorum",
            KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
            DEADLINE,
            null)) {
      ClusterChecks checks =
          new ClusterChecks(
              new Quorum(quorum, new DeletionEvents(quorum, "site-recovery", clock)),
              new Inspection(vertx, DEADLINE, permissions(), clock),
              new AgentHeartbeats((_, _, _) -> new EmptyTopic(), InstantSource.system()),
              new AddressRules(List.of(), List.<Cidr>of()),
              clock);
      TenantPolicy loopback =
          new TenantPolicy("pooled", "C", List.of("127.0.0.0/8"), Limits.DEFAULTS, false);
      return checks.preflight(zone.at("/metadata/name").asText(), zone, loopback).values().stream()
          .flatMap(List::stream)
          .filter(finding -> finding.check() != Check.AGENTS)
          .map(one -> one.check().word() + " " + one.outcome().word() + ": " + one.message())
          .collect(Collectors.joining("\n"));
    }
  }

  private static List<RequiredPermission> permissions() throws IOException {
    try (var documents =
        new YAMLMapper()
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(Path.of("../deploy/rbac-workload.yaml").toFile())) {
      return documents.readAll().stream()
          .filter(document -> document.path("kind").asText().equals("ClusterRole"))
          .flatMap(role -> RequiredPermission.of(role).stream())
          .toList();
    }
  }

  private record EmptyTopic() implements Subscription {

    @Override
    public Future<Void> caughtUp() {
      return Future.succeededFuture();
    }

    @Override
    public long position() {
      return 0;
    }

    @Override
    public void close() {}
  }
}
