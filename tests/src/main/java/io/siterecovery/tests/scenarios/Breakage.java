package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * What a trial has broken or changed, and how to undo it. Each entry is made before its change,
 * because a change that fails can still have taken effect.
 */
final class Breakage {

  private record Entry(String what, boolean isPower, Runnable undo) {}

  private final Testbed bed;
  private final Deque<Entry> entries = new ArrayDeque<>();

  Breakage(Testbed bed) {
    this.bed = bed;
  }

  void inject(Fault fault) {
    boolean isPower = fault instanceof Fault.SitePower || fault instanceof Fault.NodePower;
    begin(new Entry(fault.toString(), isPower, () -> bed.repair(fault)));
    bed.inject(fault);
  }

  void cordon(Site site, String node) {
    change(
        "cordon of " + node,
        () -> bed.clusters().cordon(site, node, true),
        () -> bed.clusters().cordon(site, node, false));
  }

  /** Sets the deployment's {@code failureResponse}. */
  void respond(String response) {
    String before = bed.clusters().zone().at("/spec/failureResponse").asText("Manual");
    if (!before.equals(response)) {
      change(
          "failureResponse %s instead of %s".formatted(response, before),
          () -> bed.clusters().respond(response),
          () -> bed.clusters().respond(before));
    }
  }

  private void change(String what, Runnable change, Runnable undo) {
    begin(new Entry(what, false, () -> persist(undo)));
    persist(change);
  }

  private void begin(Entry entry) {
    bed.session().endIfInterrupted();
    bed.session().log("inject " + entry.what());
    entries.push(entry);
  }

  /** Tries again while the API server is unreachable. */
  private void persist(Runnable call) {
    Session session = bed.session();
    if (!session.holdsWithin(session.pace().limit(), () -> isAnswered(call))) {
      call.run();
    }
  }

  private static boolean isAnswered(Runnable call) {
    try {
      call.run();
      return true;
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.UNREACHABLE) {
        throw e;
      }
      return false;
    }
  }

  boolean isPowerOff() {
    return entries.stream().anyMatch(Entry::isPower);
  }

  /** Undoes everything, the last change first. One that fails stays, for another attempt. */
  void repair() {
    while (!entries.isEmpty()) {
      undo(entries.getFirst());
      entries.pop();
    }
  }

  /** Undoes all that it can, and returns what an administrator still has to undo. */
  List<String> repairWhatever() {
    List<String> left = new ArrayList<>();
    while (!entries.isEmpty()) {
      Entry entry = entries.pop();
      try {
        undo(entry);
      } catch (RuntimeException e) {
        left.add("NOT REPAIRED: %s: %s".formatted(entry.what(), e.getMessage()));
      }
    }
    return left;
  }

  private void undo(Entry entry) {
    bed.session().log("repair " + entry.what());
    entry.undo().run();
  }
}
