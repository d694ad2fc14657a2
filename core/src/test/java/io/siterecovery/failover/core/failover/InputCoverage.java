package io.siterecovery.failover.core.failover;

import io.siterecovery.model.FailoverSpec;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the inputs of a decision that a test never varies. It reads the records by reflection, so
 * it also sees a new field that a shorter constructor fills with a default.
 *
 * <p>It looks into the records of this package, and the Failover's spec. Others, such as
 * Replication, count as one value.
 */
final class InputCoverage {

  /** The values of each field, by a name such as {@code Observation.hold}. */
  private final Map<String, Set<@Nullable Object>> values = new HashMap<>();

  private final Set<Class<?>> types = new HashSet<>();
  private final Set<Enum<?>> constants = new HashSet<>();

  void add(@Nullable Object input) {
    switch (input) {
      case Optional<?> optional -> optional.ifPresent(this::add);
      case Collection<?> collection -> collection.forEach(this::add);
      case Map<?, ?> map -> add(map.values());
      case Enum<?> constant -> constants.add(constant);
      case Record record when isInspected(record.getClass()) -> addFields(record);
      case null, default -> {}
    }
  }

  /** Fields that always had the same value. */
  List<String> constantFields() {
    return values.entrySet().stream()
        .filter(field -> field.getValue().size() == 1)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Enum constants and subtypes of sealed interfaces that never occurred, unlike their siblings.
   */
  List<String> missingCases() {
    Stream<String> missingConstants =
        constants.stream()
            .<Class<? extends Enum<?>>>map(Enum::getDeclaringClass)
            .distinct()
            .flatMap(type -> Arrays.stream(type.getEnumConstants()))
            .filter(constant -> !constants.contains(constant))
            .map(constant -> constant.getDeclaringClass().getSimpleName() + "." + constant.name());
    Stream<String> missingTypes =
        types.stream()
            .flatMap(type -> Arrays.stream(type.getInterfaces()))
            .filter(Class::isSealed)
            .distinct()
            .flatMap(type -> Arrays.stream(type.getPermittedSubclasses()))
            .filter(type -> type.isRecord() && !types.contains(type))
            .map(Class::getSimpleName);
    return Stream.concat(missingConstants, missingTypes).toList();
  }

  private void addFields(Record record) {
    types.add(record.getClass());
    for (RecordComponent field : record.getClass().getRecordComponents()) {
      Object value = read(record, field);
      String name = record.getClass().getSimpleName() + "." + field.getName();
      Set<@Nullable Object> known = values.computeIfAbsent(name, _ -> new HashSet<>());
      if (known.size() < 2) {
        known.add(value);
      }
      add(value);
    }
  }

  private static boolean isInspected(Class<?> type) {
    return type == FailoverSpec.class
        || type.getPackageName().equals(FailoverPolicy.class.getPackageName());
  }

  private static @Nullable Object read(Record record, RecordComponent field) {
    try {
      return field.getAccessor().invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + field, e);
    }
  }
}
