package io.siterecovery.agent.core;

import io.siterecovery.agent.core.Value.Amount;
import io.siterecovery.agent.core.Value.Measure;
import io.siterecovery.agent.core.Value.OneOf;
import io.siterecovery.agent.core.Value.Reasons;
import io.siterecovery.agent.core.Value.Truth;
import io.siterecovery.agent.core.Value.Unknown;
import io.siterecovery.events.drbd.DrbdWord;
import io.siterecovery.events.drbd.Word;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The values that DRBD printed for one object. Missing values are absent and have no default. */
public final class Attributes {

  /** More unknown keys than any object has. Further ones are dropped. */
  private static final int MAX_UNKNOWN = 32;

  private static final List<String> NOT_REPORTED = List.of("");

  private final EnumMap<Key, Value> values = new EnumMap<>(Key.class);
  private @Nullable Map<String, String> unknown;
  private boolean unknownValue;

  /**
   * Adds a value.
   *
   * @return whether the key is new
   */
  boolean add(Key key, Value value) {
    unknownValue |= value instanceof Unknown;
    return values.put(key, value) == null;
  }

  /**
   * Adds a value of an unknown key.
   *
   * @return whether the key is new
   */
  boolean addUnknown(String key, String raw) {
    if (unknown == null) {
      unknown = new TreeMap<>();
    }
    return unknown.size() >= MAX_UNKNOWN || unknown.put(key, raw) == null;
  }

  /** Adds all values of the other object. Values that it lacks stay. */
  void merge(Attributes other) {
    values.putAll(other.values);
    other.unknown().forEach(this::addUnknown);
  }

  void mergeStatistics(Attributes other) {
    other.values.forEach((key, value) -> {
      if (key.isStatistic()) {
        values.put(key, value);
      }
    });
  }

  void remove(Key key) {
    values.remove(key);
  }

  boolean contains(Key key) {
    return values.containsKey(key);
  }

  @Nullable Value get(Key key) {
    return values.get(key);
  }

  Map<Key, Value> values() {
    return Map.copyOf(values);
  }

  /** Unknown keys with their values as printed. */
  Map<String, String> unknown() {
    return unknown == null ? Map.of() : unknown;
  }

  /** Whether an unknown key or value was added. */
  boolean hasUnknown() {
    return unknown != null || unknownValue;
  }

  <E extends Enum<E> & DrbdWord> Word<E> word(Class<E> vocabulary, Key key) {
    return switch (values.get(key)) {
      case OneOf(DrbdWord word) when vocabulary.isInstance(word) -> Word.of(vocabulary.cast(word));
      case Unknown(String raw) -> Word.parse(vocabulary, raw);
      case null, default -> new Word.NotSaid<>();
    };
  }

  boolean is(Key key, DrbdWord word) {
    return values.get(key) instanceof OneOf(DrbdWord attributes) && attributes.equals(word);
  }

  @Nullable Boolean truth(Key key) {
    return values.get(key) instanceof Truth(boolean yes) ? yes : null;
  }

  boolean is(Key key, boolean expected) {
    return values.get(key) instanceof Truth(boolean yes) && yes == expected;
  }

  @Nullable Long amount(Key key) {
    return values.get(key) instanceof Amount(long amount) ? amount : null;
  }

  boolean isZero(Key key) {
    return values.get(key) instanceof Amount(long amount) && amount == 0;
  }

  @Nullable Integer number(Key key) {
    return values.get(key) instanceof Amount(long n) && n <= Integer.MAX_VALUE ? (int) n : null;
  }

  /** A percentage from 0 to 100; null if it is missing or invalid. */
  @Nullable Double percent(Key key) {
    return values.get(key) instanceof Measure(double n) && n >= 0 && n <= 100 ? n : null;
  }

  /** A value that was printed in MiB, in bytes. */
  @Nullable Long mebibytes(Key key) {
    return values.get(key) instanceof Measure(double n) && n >= 0 && n < Integer.MAX_VALUE
        ? Math.round(n * (1 << 20))
        : null;
  }

  /** The reasons; one empty string if DRBD did not print the key. */
  List<String> reasons(Key key) {
    return switch (values.get(key)) {
      case Reasons(List<String> reasons) -> reasons;
      case Unknown(String raw) -> List.of(raw.split(",", -1));
      case null, default -> NOT_REPORTED;
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Attributes a
        && values.equals(a.values)
        && unknown().equals(a.unknown());
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values + " " + unknown();
  }
}
