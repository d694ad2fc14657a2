package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;

/**
 * The table layout for failovers or test failovers.
 *
 * @param plural the name used in messages
 * @param status JSON pointer of the STATUS column
 * @param columns the columns between AGE and REQUESTED BY
 * @param note the last column of {@code -o wide}
 */
record TableLayout(
        ResourceKind kind, String plural, String status, List<Column> columns, Column note) {

    static final TableLayout FAILOVERS =
            new TableLayout(
                    ResourceKind.FAILOVER,
                    "failovers",
                    "/status/status",
                    List.of(
                            new Column("GROUP", "/spec/protectionGroup"),
                            new Column("TARGET", "/spec/targetCluster"),
                            new Column("STEP", "/status/step"),
                            new Column("RESULT", "/status/result")),
                    new Column("REASON", "/spec/reason"));

    static final TableLayout TESTS =
            new TableLayout(
                    ResourceKind.TEST_FAILOVER,
                    "test failovers",
                    "/status/phase",
                    List.of(
                            new Column("GROUP", "/spec/protectionGroupRef/name"),
                            new Column("CLUSTER", "/status/cluster"),
                            new Column("RESULT", "/status/result")),
                    new Column("MESSAGE", "/status/message"));

    /** A column and the path of its field. */
    record Column(String heading, String field) {

        private String of(JsonNode manifest) {
            return manifest.at(field).asText("-");
        }
    }

    List<String> headings(boolean wide) {
        List<String> all = new ArrayList<>(List.of("NAME", "STATUS", "AGE"));
        columns.forEach(column -> all.add(column.heading()));
        all.add("REQUESTED BY");
        if (wide) {
            all.addAll(List.of("REQUESTED ON", note.heading()));
        }
        return all;
    }

    /**
     * Returns the row for one resource.
     *
     * @param cluster the cluster on which it was created
     */
    List<String> cells(JsonNode manifest, String age, String cluster, boolean wide) {
        List<String> all = new ArrayList<>();
        all.add(manifest.at("/metadata/name").asText());
        all.add(manifest.at(status).asText("-"));
        all.add(age);
        columns.forEach(column -> all.add(column.of(manifest)));
        all.add(manifest.at("/status/orderedBy").asText("unknown"));
        if (wide) {
            all.addAll(List.of(cluster, note.of(manifest)));
        }
        return all;
    }
}
