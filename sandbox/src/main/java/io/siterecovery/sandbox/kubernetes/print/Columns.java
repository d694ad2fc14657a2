package io.siterecovery.sandbox.kubernetes.print;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The columns that {@code kubectl get} shows of a kind. */
public interface Columns {
  /**
   * A column.
   *
   * @param priority 0 for always, more for {@code -o wide} only
   */
  record Column(String name, String type, String format, String description, int priority) {
    static Column of(String name) {
      return new Column(name, "string", name.equals("Name") ? "name" : "", name, 0);
    }

    static Column wide(String name) {
      return new Column(name, "string", "", name, 1);
    }
  }

  List<Column> columns();

  /** One cell per column; JSON null for an empty one. */
  List<JsonNode> cells(JsonNode object);
}
