package io.siterecovery.pgctl.get;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.ChangeFeed;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.get.TableLayout.Column;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the objects of one kind on all clusters, newest first. */
final class ObjectLister {

  private record Found(Site site, JsonNode resource) {

    String text(String field) {
      return resource.path("metadata").path(field).asText("-");
    }

    String name() {
      return text("name");
    }

    String created() {
      return text("creationTimestamp");
    }

    /** True for the quorum cluster's copy of a request, which is listed from its own cluster. */
    boolean isCopy() {
      return resource.path("metadata").path("annotations").has(ApiGroups.ORIGIN);
    }
  }

  private final Connection clusters;
  private final OutputOptions output;
  private final TableLayout layout;
  private final Terminal terminal;
  private final @Nullable String namespace;

  ObjectLister(Connection clusters, OutputOptions output, TableLayout layout) {
    this.clusters = clusters;
    this.output = output;
    this.layout = layout;
    this.terminal = clusters.terminal();
    this.namespace = output.namespace(clusters);
  }

  void list(@Nullable String name) {
    List<Found> found = new ArrayList<>();
    Failure failure = null;
    for (Site site : clusters.sites()) {
      try {
        for (JsonNode object : site.api().list(layout.kind(), namespace)) {
          found.add(new Found(site, object));
        }
      } catch (Failure e) {
        failure = e;
        terminal.error("pgctl: " + e.sentence());
      }
    }
    List<Found> wanted =
        found.stream()
            .filter(one -> name == null ? !one.isCopy() : one.name().equals(name))
            .sorted(Comparator.comparing(Found::created).reversed())
            .toList();
    if (output.format.raw()) {
      terminal.document(
          output.format.of(
              wanted.stream().map(Found::resource).toList(), name != null && wanted.size() == 1));
    } else if (wanted.isEmpty()) {
      throw failure != null ? failure : GetCommand.nothing(layout.title(), namespace);
    } else {
      table(wanted).lines().forEach(terminal::println);
    }
    if (output.watch) {
      follow(wanted, name);
    }
  }

  private void follow(List<Found> found, @Nullable String name) {
    Site site = found.isEmpty() ? clusters.sites().getFirst() : found.getFirst().site();
    ApiServer api = site.api();
    new ChangeFeed(terminal, api, layout.kind(), namespace, name)
        .forEach(object ->
            terminal.document(
                output.format.raw()
                    ? output.format.of(List.of(object), true)
                    : table(List.of(new Found(site, object))).lines().getLast()));
  }

  private Table table(List<Found> objects) {
    List<Column> columns = new ArrayList<>(layout.columns());
    if (output.format.wide()) {
      columns.addAll(layout.wideColumns());
    }
    if (namespace == null) {
      columns.addFirst(Column.NAMESPACE);
    }
    Table table = new Table(columns.stream().map(Column::heading).toArray(String[]::new));
    for (Found one : objects) {
      table.row(
          columns.stream()
              .map(column -> column.cell().apply(one.resource(), one.site()))
              .toArray(String[]::new));
    }
    return table;
  }
}
