package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.pgctl.TableLayout.Column;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the objects of one kind on all clusters, newest first. */
final class FailoverLister {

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

        /**
         * True for the quorum cluster's copy of a request, which is listed from its own cluster.
         */
        boolean isCopy() {
            return resource.path("metadata").path("annotations").has(ApiGroups.ORIGIN);
        }
    }

    private final Connection clusters;
    private final OutputOptions output;
    private final TableLayout layout;
    private final Terminal terminal;
    private final @Nullable String namespace;

    FailoverLister(Connection clusters, OutputOptions output, TableLayout layout) {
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
                for (JsonNode order : site.api().list(layout.kind(), namespace)) {
                    found.add(new Found(site, order));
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
        if (output.form.raw()) {
            terminal.document(
                    output.form.of(
                            wanted.stream().map(Found::resource).toList(),
                            name != null && wanted.size() == 1));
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
                .forEach(
                        order ->
                                terminal.document(
                                        output.form.raw()
                                                ? output.form.of(List.of(order), true)
                                                : table(List.of(new Found(site, order)))
                                                        .lines()
                                                        .getLast()));
    }

    private Table table(List<Found> orders) {
        List<Column> columns = new ArrayList<>(layout.columns());
        if (output.form.wide()) {
            columns.addAll(layout.wideColumns());
        }
        if (namespace == null) {
            columns.addFirst(Column.NAMESPACE);
        }
        Table table = new Table(columns.stream().map(Column::heading).toArray(String[]::new));
        for (Found one : orders) {
            table.row(
                    columns.stream()
                            .map(column -> column.cell().apply(one.resource(), one.site()))
                            .toArray(String[]::new));
        }
        return table;
    }
}
