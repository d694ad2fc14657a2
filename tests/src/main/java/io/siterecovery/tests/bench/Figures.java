package io.siterecovery.tests.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.Map;

/** The results of a benchmark, in the order of its JSON output. */
final class Figures {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final double THOUSANDTHS = 1000;

  private final Map<String, Object> figures = new LinkedHashMap<>();

  /** Adds a value rounded to three decimals. A shared machine offers no more precision. */
  Figures with(String name, double value) {
    figures.put(name, rounded(value));
    return this;
  }

  static double rounded(double value) {
    return Math.round(value * THOUSANDTHS) / THOUSANDTHS;
  }

  Figures with(String name, long value) {
    figures.put(name, value);
    return this;
  }

  Figures with(String name, Map<String, ?> values) {
    figures.put(name, values);
    return this;
  }

  String toJson() {
    try {
      return JSON.writeValueAsString(figures);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }
}
