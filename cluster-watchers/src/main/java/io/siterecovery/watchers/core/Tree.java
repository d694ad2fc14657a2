package io.siterecovery.watchers.core;

import com.ethlo.time.ITU;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A part of an untyped object. A field that is missing or has an unexpected type reads as absent,
 * because the objects come from other programs.
 */
record Tree(@Nullable Object value) {

  private static final Tree ABSENT = new Tree(null);

  Tree at(String... path) {
    Object here = value;
    for (String field : path) {
      here = here instanceof Map<?, ?> map ? map.get(field) : null;
    }
    return here == null ? ABSENT : new Tree(here);
  }

  @Nullable String text() {
    return value instanceof String text ? text : null;
  }

  /** Kubernetes also accepts a unitless quantity as a JSON number. */
  @Nullable String quantity() {
    return value instanceof Number number ? number.toString() : text();
  }

  String textOr(String absent) {
    return value instanceof String text ? text : absent;
  }

  @Nullable Boolean truth() {
    return value instanceof Boolean truth ? truth : null;
  }

  boolean isTrue() {
    return Boolean.TRUE.equals(value);
  }

  List<Tree> items() {
    List<Tree> items = new ArrayList<>();
    if (value instanceof List<?> list) {
      for (Object item : list) {
        items.add(new Tree(item));
      }
    }
    return items;
  }

  /** The entries of a map whose values are strings. */
  Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, text) -> {
        if (key instanceof String name && text instanceof String string) {
          texts.put(name, string);
        }
      });
    }
    return texts;
  }

  /** The names of a map's fields, in order. */
  List<String> fields() {
    return value instanceof Map<?, ?> map
        ? map.keySet().stream().map(String::valueOf).toList()
        : List.of();
  }

  static Optional<Instant> time(@Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(ITU.parseDateTime(text).toInstant());
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
