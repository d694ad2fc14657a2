package io.siterecovery.pgctl.get;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.KindNames;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import io.siterecovery.pgctl.resource.Timestamps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl describe}: one group, failover or test in full, from whichever cluster has it. */
@Command(
    name = "describe",
    description = "Show a group, failover or test failover in detail, with its Events.")
public final class DescribeCommand implements Callable<Integer> {

  private static final int MAX_EVENTS = 50;

  /** Status fields that get a section of their own, or that only the control plane reads. */
  private static final List<String> OMITTED =
      List.of(
          "conditions",
          "virtualMachines",
          "operation",
          "pastDataAtRisk",
          "findings",
          "observedGeneration");

  private record Located(Site site, JsonNode object) {}

  @Parameters(
      index = "0",
      paramLabel = "protectiongroup|failover|test",
      description = "The type, or a short name of it: pg, fo, tfo.")
  private String kind = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Its name, or <namespace>/<name>.")
  private String name = "";

  @Mixin private final Connection clusters;

  public DescribeCommand() {
    this(new Connection());
  }

  public DescribeCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Option(
      names = "--deployment",
      paramLabel = "NAME",
      description = "The group's deployment, if its name is ambiguous.")
  void deployment(String deployment) {
    clusters.deployment = deployment;
  }

  @Override
  public Integer call() {
    String type = kind.toLowerCase(Locale.ROOT);
    if (KindNames.GROUPS.contains(type)) {
      describeGroup();
      return 0;
    }
    Optional<TableLayout> layout = TableLayout.named(type);
    if (layout.isEmpty()) {
      throw new UsageError(
          "unknown type %s: expected protectiongroup, %s"
              .formatted(Failure.quoted(kind), TableLayout.choices(TableLayout::singular)));
    }
    describeObject(layout.get());
    return 0;
  }

  private void describeGroup() {
    GroupResources group = GroupResources.find(clusters, GroupName.of(name, clusters.namespace()));
    group.failures().forEach(this::warn);
    String defined =
        group.originals().stream()
            .map(one -> one.site().name() + ", namespace " + one.group().namespace())
            .collect(Collectors.joining("; "));
    Located current = new Located(group.current().site(), group.current().group().resource());
    header(current);
    field("Defined on", defined.isEmpty() ? "unknown" : defined);
    field("Data at risk", group.current().group().dataAtRisk());
    body(current.object());
    events(
        group.objects().stream()
            .map(one -> new Located(one.site(), one.group().resource()))
            .toList());
  }

  private void describeObject(TableLayout type) {
    if (clusters.deployment != null) {
      throw new UsageError("--deployment applies to groups only. Use -n dr-" + clusters.deployment);
    }
    GroupName id = GroupName.of(name, clusters.namespace());
    String path = ApiServer.path(type.kind(), id.namespace(), id.name());
    List<Failure> failures = new ArrayList<>();
    for (Site site : clusters.sites()) {
      Optional<JsonNode> found = Optional.empty();
      try {
        found = site.api().find(path);
      } catch (Failure e) {
        failures.add(e);
      }
      if (found.isPresent()) {
        Located request = new Located(site, found.get());
        header(request);
        body(request.object());
        events(List.of(request));
        return;
      }
    }
    throw failures.isEmpty()
        ? new Failure(
            Failure.Kind.NOT_FOUND,
            "%s %s not found in namespace %s. List them all: pgctl get %s -A"
                .formatted(type.kind().kind(), id.name(), id.namespace(), type.kind().plural()))
        : failures.getFirst();
  }

  private void header(Located at) {
    JsonNode metadata = at.object().path("metadata");
    field("Name", metadata.path("name").asText());
    field("Namespace", metadata.path("namespace").asText());
    field("Kind", at.object().path("kind").asText());
    field("Read from", at.site().name());
    field("Created", metadata.path("creationTimestamp").asText("unknown"));
  }

  private void field(String label, String value) {
    clusters.terminal().println("%-15s%s".formatted(label + ":", value));
  }

  private void body(JsonNode object) {
    JsonNode status = object.path("status");
    section("Spec", yaml(object.path("spec")));
    section(
        "Status", yaml(status instanceof ObjectNode all ? all.deepCopy().remove(OMITTED) : status));
    section("Virtual Machines", yaml(status.path("virtualMachines")));
    Table conditions = new Table("TYPE", "STATUS", "REASON", "AGE", "MESSAGE");
    for (JsonNode condition : status.path("conditions")) {
      conditions.row(
          condition.path("type").asText(),
          condition.path("status").asText(),
          condition.path("reason").asText(),
          Timestamps.age(condition.path("lastTransitionTime")),
          message(condition));
    }
    section("Conditions", conditions.empty() ? List.of() : conditions.lines());
  }

  /** Each cluster records the Events of its own object. */
  private void events(List<Located> objects) {
    List<Located> events = new ArrayList<>();
    for (Located at : objects) {
      JsonNode metadata = at.object().path("metadata");
      String path =
          ApiServer.path(ResourceKind.EVENT, metadata.path("namespace").asText())
              + "?fieldSelector=involvedObject.uid%3D"
              + ApiServer.segment("uid", metadata.path("uid").asText());
      try {
        at.site()
            .api()
            .get(path)
            .path("items")
            .forEach(event -> events.add(new Located(at.site(), event)));
      } catch (Failure e) {
        warn(e);
      }
    }
    events.sort(Comparator.comparing(event -> event.object().path("lastTimestamp").asText()));
    Table table = new Table("TYPE", "REASON", "AGE", "CLUSTER", "MESSAGE");
    for (Located event : events.subList(Math.max(0, events.size() - MAX_EVENTS), events.size())) {
      table.row(
          event.object().path("type").asText(),
          event.object().path("reason").asText(),
          Timestamps.age(event.object().path("lastTimestamp")),
          event.site().name(),
          message(event.object()));
    }
    section("Events", table.empty() ? List.of() : table.lines());
  }

  private static String message(JsonNode object) {
    return object.path("message").asText().replace('\n', ' ');
  }

  private static List<String> yaml(JsonNode node) {
    return node.isEmpty() ? List.of() : OutputFormat.YAML.of(List.of(node), true).lines().toList();
  }

  private void section(String title, List<String> lines) {
    Terminal terminal = clusters.terminal();
    if (lines.isEmpty()) {
      field(title, " <none>");
      return;
    }
    terminal.println(title + ":");
    lines.forEach(line -> terminal.println("  " + line));
  }

  private void warn(Failure failure) {
    clusters.terminal().error("pgctl: " + failure.sentence());
  }
}
