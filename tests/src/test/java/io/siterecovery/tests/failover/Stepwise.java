package io.siterecovery.tests.failover;

import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * The tests of this class are the steps of one scenario, in their {@link Order}. Selecting a step
 * also runs the earlier ones, except those with a {@link Tag}, on which no step may depend. After a
 * failure, the remaining steps are skipped.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(Stepwise.Progress.class)
public @interface Stepwise {

  /** JUnit creates one for each class. */
  final class Progress implements ExecutionCondition, BeforeEachCallback, TestWatcher {

    private final Set<Method> started = new HashSet<>();
    private @Nullable String failed;

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return failed == null
          ? ConditionEvaluationResult.enabled("no step has failed")
          : ConditionEvaluationResult.disabled("the earlier step " + failed + " failed");
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      Method selected = context.getRequiredTestMethod();
      started.add(selected);
      List<Method> earlier =
          methods(context, Test.class).stream()
              .filter(step -> position(step) < position(selected))
              .filter(step -> step.getAnnotationsByType(Tag.class).length == 0)
              .sorted(Comparator.comparingInt(Progress::position))
              .toList();
      for (Method step : earlier) {
        if (started.add(step)) {
          run(step, context);
        }
      }
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
      failed = context.getDisplayName();
    }

    private static void run(Method step, ExtensionContext context) {
      System.out.printf("Running the earlier step %s first%n", step.getName());
      Stream.of(
              methods(context, BeforeEach.class), List.of(step), methods(context, AfterEach.class))
          .flatMap(List::stream)
          .forEach(method ->
              context.getExecutableInvoker().invoke(method, context.getRequiredTestInstance()));
    }

    private static int position(Method step) {
      return AnnotationSupport.findAnnotation(step, Order.class)
          .orElseThrow(() -> new IllegalStateException("add @Order to the step " + step.getName()))
          .value();
    }

    private static List<Method> methods(
        ExtensionContext context, Class<? extends Annotation> annotation) {
      return AnnotationSupport.findAnnotatedMethods(
          context.getRequiredTestClass(), annotation, HierarchyTraversalMode.TOP_DOWN);
    }
  }
}
