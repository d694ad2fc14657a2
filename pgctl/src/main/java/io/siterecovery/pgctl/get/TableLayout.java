package io.siterecovery.pgctl.get;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.Timestamps;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How pgctl shows one kind of resource. An entry in {@link #ALL} is all that {@code get}, {@code
 * describe} and shell completion need for a kind.
 *
 * @param title the plural that messages use
 * @param names what users may call the kind: the singular, the plural, and then any aliases
 * @param wideColumns the columns that {@code -o wide} adds
 */
public record TableLayout(
    ResourceKind kind,
    String title,
    List<String> names,
    List<Column> columns,
    List<Column> wideColumns) {

  public static final List<TableLayout> ALL = List.of(failovers(), tests());

  private static TableLayout failovers() {
    return new TableLayout(
        ResourceKind.FAILOVER,
        "failovers",
        List.of("failover", "failovers", "fo"),
        List.of(
            Column.NAME,
            Column.status("STATUS", FailoverStatus.class, FailoverStatus::status),
            Column.AGE,
            Column.spec("GROUP", FailoverSpec.class, FailoverSpec::protectionGroup),
            Column.spec("TARGET", FailoverSpec.class, FailoverSpec::targetCluster),
            Column.status("STEP", FailoverStatus.class, FailoverStatus::step),
            Column.status("RESULT", FailoverStatus.class, FailoverStatus::result),
            Column.REQUESTED_BY),
        List.of(
            Column.REQUESTED_ON, Column.spec("REASON", FailoverSpec.class, FailoverSpec::reason)));
  }

  private static TableLayout tests() {
    return new TableLayout(
        ResourceKind.TEST_FAILOVER,
        "test failovers",
        List.of("test", "tests", "testfailover", "testfailovers", "tfo"),
        List.of(
            Column.NAME,
            Column.status("STATUS", TestFailoverStatus.class, TestFailoverStatus::phase),
            Column.AGE,
            Column.spec("GROUP", TestFailoverSpec.class, spec -> spec.protectionGroupRef().name()),
            Column.status("CLUSTER", TestFailoverStatus.class, TestFailoverStatus::cluster),
            Column.status("RESULT", TestFailoverStatus.class, TestFailoverStatus::result),
            Column.REQUESTED_BY),
        List.of(
            Column.REQUESTED_ON,
            Column.status("MESSAGE", TestFailoverStatus.class, TestFailoverStatus::message)));
  }

  static Optional<TableLayout> named(String name) {
    return ALL.stream().filter(layout -> layout.names.contains(name)).findFirst();
  }

  /** Lists the kinds for a message, as in "a, b or c". */
  static String choices(Function<TableLayout, String> name) {
    List<String> all = ALL.stream().map(name).toList();
    return String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast();
  }

  String singular() {
    return names.getFirst();
  }

  public String plural() {
    return names.get(1);
  }

  /**
   * @param cell computes a cell from an object and the cluster that it was read from
   */
  record Column(String heading, BiFunction<JsonNode, Site, String> cell) {
    static final Column NAME = shared("NAME", "/metadata/name", "");
    static final Column NAMESPACE = shared("NAMESPACE", "/metadata/namespace", "-");
    static final Column AGE =
        new Column("AGE", (object, _) -> Timestamps.age(object.at("/metadata/creationTimestamp")));
    static final Column REQUESTED_BY = shared("REQUESTED BY", "/status/orderedBy", "unknown");
    static final Column REQUESTED_ON = new Column("REQUESTED ON", (_, site) -> site.name());

    static <T extends Record> Column spec(
        String heading, Class<T> type, Function<T, @Nullable Object> field) {
      return new Column(
          heading,
          (object, _) -> Objects.toString(field.apply(LenientRecords.spec(object, type)), "-"));
    }

    static <T extends Record> Column status(
        String heading, Class<T> type, Function<T, @Nullable Object> field) {
      return new Column(
          heading,
          (object, _) -> Objects.toString(field.apply(LenientRecords.status(object, type)), "-"));
    }

    /** A field that several kinds have at the same path. */
    private static Column shared(String heading, String pointer, String absent) {
      return new Column(heading, (object, _) -> object.at(pointer).asText(absent));
    }
  }
}
