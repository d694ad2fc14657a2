package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.model.ResourceJson;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the model's records from whatever a cluster stores. pgctl must show every group in a
 * disaster, so an object that is invalid, or that another version wrote, must not stop a command.
 *
 * <p>A field that is missing or does not fit is null if it is optional, and empty or zero
 * otherwise. Boot orders, data losses and the results of operations must not be guessed, so they
 * are read with {@link ResourceJson}, which rejects such an object.
 *
 * <p>Jackson's data binding is not used, because initializing it takes as long as a request.
 */
public final class LenientRecords {

  private record Component(String name, Type type, boolean optional) {}

  private record Shape(Constructor<?> constructor, List<Component> components) {}

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return shape(type);
        }
      };

  public static <T extends Record> T spec(JsonNode resource, Class<T> type) {
    return type.cast(Objects.requireNonNull(record(resource.path("spec"), type)));
  }

  /** If the resource has no status yet, all fields of the result are null. */
  public static <T extends Record> T status(JsonNode resource, Class<T> type) {
    return type.cast(Objects.requireNonNull(record(resource.path("status"), type)));
  }

  public static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  /** Null if the record lacks a required time or constant, for which no empty value exists. */
  private static @Nullable Object record(JsonNode json, Class<?> type) {
    Shape shape = SHAPES.get(type);
    List<@Nullable Object> arguments = new ArrayList<>();
    for (Component component : shape.components()) {
      Object value = value(json.path(component.name()), component.type());
      if (value == null && !component.optional()) {
        value = empty(component.type());
        if (value == null) {
          return null;
        }
      }
      arguments.add(value);
    }
    try {
      return shape.constructor().newInstance(arguments.toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + type, e);
    }
  }

  private static @Nullable Object value(JsonNode json, Type type) {
    if (json.isMissingNode() || json.isNull()) {
      return null;
    }
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return generic.getRawType() == Map.class ? map(json, arguments[1]) : list(json, arguments[0]);
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isRecord()) {
      return json.isObject() ? record(json, plain) : null;
    }
    return json.isValueNode() ? scalar(json.asText(), plain) : null;
  }

  private static @Nullable Object scalar(String text, Class<?> type) {
    try {
      return switch (type.getSimpleName()) {
        case "String" -> text;
        case "Boolean", "boolean" -> Boolean.valueOf(text);
        case "Integer", "int" -> Integer.valueOf(text);
        case "Long", "long" -> Long.valueOf(text);
        case "Double", "double" -> Double.valueOf(text);
        case "Instant" -> Timestamps.read(text);
        default -> type.isEnum() ? constant(text, type) : null;
      };
    } catch (NumberFormatException | DateTimeException _) {
      return null;
    }
  }

  /** A value from a newer version becomes the constant {@code Unknown}, if the enum has one. */
  private static @Nullable Object constant(String text, Class<?> type) {
    Object unknown = null;
    for (Object constant : type.getEnumConstants()) {
      String name = constant.toString();
      if (name.equals(text)) {
        return constant;
      }
      if (name.equals("Unknown")) {
        unknown = constant;
      }
    }
    return unknown;
  }

  private static List<Object> list(JsonNode json, Type elements) {
    List<Object> list = new ArrayList<>();
    for (JsonNode element : json) {
      Object value = value(element, elements);
      if (value != null) {
        list.add(value);
      }
    }
    return List.copyOf(list);
  }

  private static Map<String, Object> map(JsonNode json, Type values) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      Object value = value(entry.getValue(), values);
      if (value != null) {
        map.put(entry.getKey(), value);
      }
    }
    return Collections.unmodifiableMap(map);
  }

  private static @Nullable Object empty(Type type) {
    if (type instanceof Class<?> plain && !plain.isRecord()) {
      return scalar(plain == String.class ? "" : "0", plain);
    }
    return value(JsonNodeFactory.instance.objectNode(), type);
  }

  private static Shape shape(Class<?> type) {
    List<Component> components = new ArrayList<>();
    List<Class<?>> parameters = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      parameters.add(component.getType());
      components.add(
          new Component(
              component.getName(),
              component.getGenericType(),
              component.getAnnotatedType().isAnnotationPresent(Nullable.class)));
    }
    try {
      return new Shape(type.getConstructor(parameters.toArray(new Class<?>[0])), components);
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(type + " is not a public record", e);
    }
  }

  private LenientRecords() {}
}
