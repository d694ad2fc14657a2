package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records on which nodes each DRBD resource was open, and finds resources that were open on two.
 */
public final class DeviceUses {

  public enum Use {
    OPENED,
    CLOSED
  }

  /** A resource became usable, or ceased to be, on one node; {@code nanoTime} orders them. */
  public record Event(long nanoTime, String node, String resource, Use use) {}

  private final List<Event> events = new ArrayList<>();

  /** Notes a change. Must be called after each call that may open or close a replica. */
  synchronized void track(Replica replica, boolean wasOpen) {
    if (replica.open() != wasOpen) {
      track(replica.node, replica.resource.name, wasOpen ? Use.CLOSED : Use.OPENED);
    }
  }

  public synchronized void track(String node, String resource, Use use) {
    events.add(new Event(System.nanoTime(), node, resource, use));
  }

  /** The moments at which a resource was open on two nodes at once. */
  public synchronized List<Event> doubled() {
    Map<String, Set<String>> open = new HashMap<>();
    List<Event> doubled = new ArrayList<>();
    for (Event event : events) {
      Set<String> on = open.computeIfAbsent(event.resource(), _ -> new HashSet<>());
      switch (event.use()) {
        case OPENED -> on.add(event.node());
        case CLOSED -> on.remove(event.node());
      }
      if (on.size() > 1) {
        doubled.add(event);
      }
    }
    return doubled;
  }
}
