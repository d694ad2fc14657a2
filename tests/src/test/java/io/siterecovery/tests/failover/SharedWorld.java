package io.siterecovery.tests.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Passes a world to the tests of one class. Starting a world is expensive, so the class gets the
 * one that is running if that meets its requirements, and a new one otherwise. No test gets a world
 * in which another test has failed.
 */
final class SharedWorld<W extends AutoCloseable>
    implements ParameterResolver, AfterEachCallback, AfterAllCallback, TestWatcher {

  /**
   * Classes with the same kind share a world.
   *
   * @param invariants asserts what must hold after every test
   */
  record Kind<W>(Class<W> type, Supplier<W> start, Consumer<W> invariants) {}

  /** A state that a class needs at its start. A new world meets every requirement. */
  interface Requirement<W> {
    Optional<String> violation(W world);
  }

  private final Kind<W> kind;
  private final List<Requirement<W>> requirements = new ArrayList<>();
  private boolean needsUnused;
  private boolean spoils;

  SharedWorld(Kind<W> kind) {
    this.kind = kind;
  }

  SharedWorld<W> requiring(Requirement<W> requirement) {
    requirements.add(requirement);
    return this;
  }

  /** The class needs a world that no other class has used. */
  SharedWorld<W> unused() {
    needsUnused = true;
    return this;
  }

  /** The class leaves the world unfit for all others, so the world is closed after it. */
  SharedWorld<W> spoiling() {
    spoils = true;
    return this;
  }

  Kind<W> kind() {
    return kind;
  }

  /** Classes of one kind need the fewest worlds if they run in ascending rank. */
  int rank() {
    return (spoils ? 1 : 0) - (needsUnused ? 1 : 0);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == kind.type();
  }

  @Override
  public W resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Slot slot = slot(context);
    if (slot.world != null && !equals(slot.user)) {
      Optional<String> violation =
          needsUnused && slot.user != null
              ? Optional.of("another class has used the last one")
              : violation(runningOrNew(slot));
      violation.ifPresent(reason -> {
        System.out.printf(
            "%s gets a new world, because %s%n",
            context.getRequiredTestClass().getSimpleName(), reason);
        slot.close();
      });
    }
    W world = runningOrNew(slot);
    slot.user = this;
    return world;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    used(context).map(this::runningOrNew).ifPresent(kind.invariants());
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    used(context).ifPresent(Slot::close);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (spoils || context.getExecutionException().isPresent()) {
      used(context).ifPresent(Slot::close);
    }
  }

  private Optional<String> violation(W world) {
    return requirements.stream()
        .flatMap(requirement -> requirement.violation(world).stream())
        .findFirst();
  }

  private W runningOrNew(Slot slot) {
    if (slot.world == null) {
      slot.world = kind.start().get();
    }
    return kind.type().cast(slot.world);
  }

  private Optional<Slot> used(ExtensionContext context) {
    return Optional.of(slot(context)).filter(slot -> equals(slot.user));
  }

  private Slot slot(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.create(SharedWorld.class))
        .computeIfAbsent(kind, _ -> new Slot(), Slot.class);
  }

  /** The running world of a kind, and its last user. JUnit closes it at the end of the run. */
  private static final class Slot implements AutoCloseable {
    private @Nullable AutoCloseable world;
    private @Nullable SharedWorld<?> user;

    @Override
    public void close() {
      AutoCloseable last = world;
      world = null;
      user = null;
      if (last != null) {
        Assertions.assertDoesNotThrow(last::close);
      }
    }
  }
}
