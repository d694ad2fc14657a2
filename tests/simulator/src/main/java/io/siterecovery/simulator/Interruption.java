package io.siterecovery.simulator;

import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.control.Write;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts the control plane at one write of an operation. Then the same or another instance
 * continues.
 */
final class Interruption implements WriteInterceptor {

  /** The effect on the sender of the write. */
  enum Mode {
    ENDS_BEFORE,
    ENDS_AFTER,
    HEARS_NOTHING
  }

  /** The instance that continues. */
  enum Successor {
    SAME,
    ANOTHER,
    /** The same, once every default timeout but the one for an operator has passed. */
    LATE
  }

  private static final long STARTS_AGAIN = 500 * EventQueue.MILLI;
  static final long LONG_OUTAGE = 310 * EventQueue.SECOND;
  private static final long HAS_LANDED = 50 * EventQueue.MILLI;
  private static final long ASLEEP = 20 * EventQueue.SECOND;

  private final EventQueue events;
  private final int at;
  private final Mode how;
  private final Successor who;
  private final List<String> writes = new ArrayList<>();
  private @Nullable ControlPlane control;
  private boolean counting;

  /**
   * @param at the write to interrupt, counting from 1; 0 for none
   */
  Interruption(EventQueue events, int at, Mode how, Successor who) {
    this.events = events;
    this.at = at;
    this.how = how;
    this.who = who;
  }

  /** Starts to count writes. */
  void begin(ControlPlane processes) {
    control = processes;
    counting = true;
  }

  /** All writes that were begun since then. */
  List<String> writes() {
    return writes;
  }

  @Override
  public Action beforeWrite(Process process, String cluster, Write write) {
    if (!counting || control == null) {
      return Action.GO_ON;
    }
    writes.add(process.name() + " " + cluster + ": " + write.shown());
    if (writes.size() != at) {
      return Action.GO_ON;
    }
    goesOn(process, control);
    return switch (how) {
      case ENDS_BEFORE -> Action.END_BEFORE;
      case ENDS_AFTER -> Action.END_AFTER;
      case HEARS_NOTHING -> Action.LOSE_THE_ANSWER;
    };
  }

  private void goesOn(Process process, ControlPlane processes) {
    boolean ends = how != Mode.HEARS_NOTHING;
    switch (who) {
      case SAME, LATE -> {
        if (ends) {
          events.after(
              who == Successor.LATE ? LONG_OUTAGE : STARTS_AGAIN, () -> processes.restart(process));
        }
      }
      case ANOTHER -> {
        if (!ends) {
          events.after(HAS_LANDED, () -> process.pause(ASLEEP));
        }
        events.after(HAS_LANDED, () -> processes.takeOverFrom(process));
      }
    }
  }
}
