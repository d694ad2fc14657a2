package io.siterecovery.pgctl.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ReportDocument;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.plan.PlanOptions;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.LenientRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl test-report}: prints the report of a group's test failover. */
@Command(
    name = "test-report",
    description = "Print the report of a group's latest test failover as an HTML page.")
public final class TestReportCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private String group = "";

  @Option(
      names = "--name",
      paramLabel = "TEST",
      description = "Name of the TestFailover (default: the last test of the current replicas).")
  private @Nullable String name;

  @Mixin private final Connection clusters = new Connection();

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "Deployment of the group. Required if the name is ambiguous.")
  void deployment(String deployment) {
    clusters.deployment = deployment;
  }

  /** The clusters that could not be read, each with the reason. */
  private final List<String> unread = new ArrayList<>();

  @Override
  public Integer call() {
    GroupName tested = GroupName.of(group, clusters.namespace());
    List<JsonNode> tests =
        tests(tested).stream()
            .filter(test -> tested.toString().equals(status(test).group()))
            .filter(test -> status(test).finishedAt() != null)
            .filter(test -> name == null ? !test.path("spec").has("at") : name.equals(nameOf(test)))
            .toList();
    List<String> deployments =
        tests.stream()
            .filter(test -> !test.at("/metadata/namespace").asText().equals(tested.namespace()))
            .map(PlanOptions::deploymentOf)
            .distinct()
            .toList();
    if (deployments.size() > 1) {
      throw DeploymentChoice.ambiguous("group " + tested, deployments);
    }
    JsonNode latest =
        tests.stream()
            .max(Comparator.comparing(test -> Objects.requireNonNull(status(test).finishedAt())))
            .orElseThrow(() -> notFound(tested));
    if (name == null) {
      unread.forEach(why -> clusters.terminal().error("pgctl: a newer test may exist: " + why));
    }
    clusters
        .terminal()
        .document(
            ReportPage.render(
                ReportDocument.ofTest(
                    nameOf(latest),
                    latest.at("/metadata/uid").asText(),
                    ResourceJson.spec(latest, TestFailoverSpec.class),
                    ResourceJson.status(latest, TestFailoverStatus.class).orElseThrow())));
    return 0;
  }

  /** A test is requested at a site, or on the quorum cluster by the console and by schedules. */
  private List<JsonNode> tests(GroupName tested) {
    List<JsonNode> tests = new ArrayList<>();
    for (Site site : clusters.sites()) {
      try {
        List<JsonNode> found =
            site.hasWorkloads()
                ? site.api().list(ResourceKind.TEST_FAILOVER, tested.namespace())
                : new PlanOptions(clusters).list(ResourceKind.TEST_FAILOVER, "");
        tests.addAll(found);
      } catch (Failure e) {
        unread.add(e.sentence());
      }
    }
    return tests;
  }

  private Failure notFound(GroupName tested) {
    String what =
        "no finished test%s of %s was found"
            .formatted(name == null ? "" : " " + Failure.quoted(name), tested);
    return new Failure(
        Failure.Kind.NOT_FOUND,
        unread.isEmpty()
            ? what + ". To test the group, run: " + clusters.scoped("pgctl test " + tested)
            : what + ", but not all clusters could be read: " + unread.getFirst());
  }

  private static String nameOf(JsonNode test) {
    return test.at("/metadata/name").asText();
  }

  private static TestFailoverStatus status(JsonNode test) {
    return LenientRecords.status(test, TestFailoverStatus.class);
  }
}
