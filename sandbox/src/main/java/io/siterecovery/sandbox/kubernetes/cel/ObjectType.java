package io.siterecovery.sandbox.kubernetes.cel;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableMap;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypeProvider;
import dev.cel.common.types.StructType;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The types of objects with known fields. An expression that names another field does not compile.
 */
public final class ObjectType {
  private static final Set<String> RESERVED =
      Set.of(
          "true",
          "false",
          "null",
          "in",
          "as",
          "break",
          "const",
          "continue",
          "else",
          "for",
          "function",
          "if",
          "import",
          "let",
          "loop",
          "package",
          "namespace",
          "return",
          "var",
          "void",
          "while");

  private ObjectType() {}

  /**
   * @param name unique among the types of an expression
   * @param fields by the names that expressions use
   */
  public static CelType of(String name, Map<String, CelType> fields) {
    ImmutableMap<String, CelType> known = ImmutableMap.copyOf(fields);
    return StructType.create(name, known.keySet(), field -> Optional.ofNullable(known.get(field)));
  }

  /**
   * The name of a field in expressions. Kubernetes escapes what is no name in CEL: {@code
   * namespace} is a reserved word, so expressions must write {@code __namespace__}.
   */
  public static String escaped(String field) {
    if (RESERVED.contains(field)) {
      return "__" + field + "__";
    }
    return field
        .replace("__", "__underscores__")
        .replace(".", "__dot__")
        .replace("-", "__dash__")
        .replace("/", "__slash__");
  }

  /** Finds all object types that these types contain. */
  static CelTypeProvider provider(Collection<CelType> types) {
    Map<String, CelType> collected = new HashMap<>();
    types.forEach(type -> collect(type, collected));
    ImmutableMap<String, CelType> found = ImmutableMap.copyOf(collected);
    return new CelTypeProvider() {
      @Override
      public ImmutableCollection<CelType> types() {
        return found.values();
      }

      @Override
      public Optional<CelType> findType(String name) {
        return Optional.ofNullable(found.get(name));
      }
    };
  }

  private static void collect(CelType type, Map<String, CelType> found) {
    if (type instanceof StructType object && found.put(object.name(), object) == null) {
      object.fields().forEach(field -> collect(field.type(), found));
    }
    type.parameters().forEach(part -> collect(part, found));
  }
}
