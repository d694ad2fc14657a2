package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.Word;
import org.jspecify.annotations.Nullable;

/** A parsed line of {@code drbdsetup events2}. */
public sealed interface EventLine {

  /** The node's local time as printed; absent without {@code --timestamps}. */
  @Nullable String at();

  /** The change of the object. */
  enum Action {
    EXISTS,
    CREATE,
    CHANGE,
    DESTROY
  }

  /**
   * An object and its values.
   *
   * @param attributes all keys except the identifying ones, including unknown keys; may be empty
   */
  record ObjectLine(@Nullable String at, Action action, ObjectId id, Attributes attributes)
      implements EventLine {}

  /** A resource was renamed. */
  record Renamed(@Nullable String at, String resource, String newName) implements EventLine {}

  /**
   * The kernel calls a handler, or the handler has returned.
   *
   * @param peer {@code conn-name}; absent if no peer is concerned
   * @param status the handler's exit code; absent in the call
   */
  record Helper(
      @Nullable String at,
      String resource,
      @Nullable String peer,
      Word<Handler> handler,
      @Nullable Integer status)
      implements EventLine {}

  /** {@code exists -}: the end of the dump of all existing objects. */
  record DumpEnd(@Nullable String at) implements EventLine {}

  /** {@code - skipped N}: messages of the kernel were lost, so the known state may be wrong. */
  record Skipped(@Nullable String at, long messages) implements EventLine {}

  /** {@code all: module unloaded}: DRBD was removed from the kernel, with all its objects. */
  record ModuleUnloaded() implements EventLine {
    @Override
    public @Nullable String at() {
      return null;
    }
  }

  /**
   * A line that cannot be used. None of its values are applied.
   *
   * @param shape the kind of fault, with few enough variants for a counter
   * @param damaged whether it looks like a damaged line of a known kind. A change may then be lost.
   *     False for lines of an unknown kind
   */
  record Unparsed(String shape, boolean damaged) implements EventLine {
    @Override
    public @Nullable String at() {
      return null;
    }
  }
}
