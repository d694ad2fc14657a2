package io.siterecovery.sandbox.kubernetes.cel;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.NullValue;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A compiled CEL expression. */
public final class Expression {
  private static final CelOptions OPTIONS =
      CelOptions.current()
          .enableHeterogeneousNumericComparisons(true)
          .enableReservedIds(true)
          .build();

  private static final Map<Set<String>, CelCompiler> COMPILERS = new ConcurrentHashMap<>();

  /**
   * The policies of all deployments have the same expressions, and compiling one takes
   * milliseconds.
   */
  private static final Cache<Source, Expression> COMPILED =
      Caffeine.newBuilder().maximumSize(1_000).build();

  private record Source(String text, Set<String> variables) {}

  private static final class Interpreter {
    static final CelRuntime INSTANCE =
        CelRuntimeFactory.plannerRuntimeBuilder()
            .setOptions(OPTIONS)
            .addFunctionBindings(ResourceCheck.FUNCTIONS)
            .addLibraries(
                CelExtensions.strings(),
                CelExtensions.optional(),
                CelExtensions.sets(),
                CelExtensions.math(),
                CelExtensions.lists())
            .build();
  }

  private final String text;
  private final CelRuntime.Program program;

  private Expression(String text, CelRuntime.Program program) {
    this.text = text;
    this.program = program;
  }

  /** Compiles an expression over variables of any type: faults of type show when it runs. */
  public static Expression compile(String text, Set<String> variables) throws CelFailure {
    Source source = new Source(text, Set.copyOf(variables));
    Expression known = COMPILED.getIfPresent(source);
    if (known != null) {
      return known;
    }
    try {
      CelAbstractSyntaxTree tree = compiler(variables).compile(text).getAst();
      Expression compiled = new Expression(text, Interpreter.INSTANCE.createProgram(tree));
      COMPILED.put(source, compiled);
      return compiled;
    } catch (CelValidationException | CelEvaluationException | RuntimeException e) {
      throw new CelFailure("compilation failed: " + e.getMessage());
    }
  }

  /**
   * Compiles an expression over variables whose types are known.
   *
   * @param result what the expression must evaluate to
   */
  public static Expression compile(String text, Map<String, CelType> variables, CelType result)
      throws CelFailure {
    try {
      CelCompilerBuilder builder = compiler(Set.of()).toCompilerBuilder();
      variables.forEach(builder::addVar);
      CelAbstractSyntaxTree tree =
          builder
              .setTypeProvider(ObjectType.provider(variables.values()))
              .build()
              .compile(text)
              .getAst();
      if (!tree.getResultType().equals(result)) {
        throw new CelFailure("cel expression must evaluate to a " + result.name());
      }
      return new Expression(text, Interpreter.INSTANCE.createProgram(tree));
    } catch (CelValidationException | CelEvaluationException | RuntimeException e) {
      throw new CelFailure("compilation failed: " + e.getMessage());
    }
  }

  public String text() {
    return text;
  }

  /** Whether the expression names the variable. */
  public boolean mentions(String variable) {
    return Pattern.compile("\\b" + Pattern.quote(variable) + "\\b").matcher(text).find();
  }

  /**
   * Evaluates the expression. The result is a String, Long, Double, Boolean, List, Map or a type of
   * CEL.
   */
  public Object evaluate(Map<String, Object> variables) throws CelFailure {
    try {
      return program.eval(variables);
    } catch (CelEvaluationException | RuntimeException e) {
      String message = e.getMessage();
      throw new CelFailure(message == null ? e.toString() : message);
    }
  }

  /** True only for a plain {@code true}; another type than boolean is an error. */
  public boolean holds(Map<String, Object> variables) throws CelFailure {
    if (evaluate(variables) instanceof Boolean result) {
      return result;
    }
    throw new CelFailure("cel expression does not evaluate to a bool: " + text);
  }

  /** Converts JSON to values of CEL. */
  public static Object value(@Nullable JsonNode json) {
    if (json == null || json.isNull() || json.isMissingNode()) {
      return NullValue.NULL_VALUE;
    }
    if (json.isObject()) {
      Map<String, Object> map = new LinkedHashMap<>();
      json.properties().forEach(e -> map.put(e.getKey(), value(e.getValue())));
      return map;
    }
    if (json.isArray()) {
      List<Object> list = new ArrayList<>(json.size());
      json.forEach(e -> list.add(value(e)));
      return list;
    }
    if (json.isBoolean()) {
      return json.booleanValue();
    }
    if (json.isIntegralNumber()) {
      return json.longValue();
    }
    return json.isNumber() ? (Object) json.doubleValue() : json.asText();
  }

  private static CelCompiler compiler(Set<String> variables) {
    return COMPILERS.computeIfAbsent(Set.copyOf(variables), Expression::newCompiler);
  }

  private static CelCompiler newCompiler(Set<String> variables) {
    CelCompilerBuilder builder =
        CelCompilerFactory.standardCelCompilerBuilder()
            .setOptions(OPTIONS)
            .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
            .addFunctionDeclarations(ResourceCheck.DECLARATIONS)
            .addLibraries(
                CelExtensions.strings(),
                CelExtensions.optional(),
                CelExtensions.bindings(),
                CelExtensions.sets(),
                CelExtensions.math(),
                CelExtensions.lists());
    variables.forEach(name -> builder.addVar(name, SimpleType.DYN));
    return builder.build();
  }
}
