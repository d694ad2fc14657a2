package io.siterecovery.sandbox.lab;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The resources and devices of a guest, from its {@code drbdsetup events2}. The lab reads the
 * stream itself, so that its verdicts do not depend on the product's parser.
 */
final class KernelView {

  private static final Set<String> OBJECTS = Set.of("resource", "device", "peer-device");

  private record Key(String resource, String volume, String peer) {}

  /** A resource's own line has no volume, and a device's no peer. */
  private final Map<Key, Map<String, String>> objects = new ConcurrentHashMap<>();

  /** Takes in a line, and returns the resource that it is about. */
  synchronized Optional<String> accept(String line) {
    String[] words = line.split(" ", -1);
    Map<String, String> fields = new HashMap<>();
    Stream.of(words)
        .map(word -> word.split(":", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> fields.put(pair[0], pair[1]));
    String resource = fields.get("name");
    if (resource != null && OBJECTS.contains(words[1])) {
      var key =
          new Key(
              resource, fields.getOrDefault("volume", ""), fields.getOrDefault("conn-name", ""));
      if (words[0].equals("destroy")) {
        objects.remove(key);
      } else {
        objects.getOrDefault(key, Map.of()).forEach(fields::putIfAbsent);
        objects.put(key, fields);
      }
    }
    notifyAll();
    return Optional.ofNullable(resource);
  }

  /** Waits until the first volume of a peer has this value; false if that takes too long. */
  synchronized boolean await(String resource, String peer, String field, String value) {
    long end = System.nanoTime() + Shell.TIMEOUT.toNanos();
    try {
      while (!value.equals(
          objects.getOrDefault(new Key(resource, "0", peer), Map.of()).get(field))) {
        if (System.nanoTime() - end > 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  boolean hasDisk(String resource) {
    return field(resource, "0", "disk").filter(disk -> !disk.equals("Diskless")).isPresent();
  }

  Optional<String> device(String resource, int volume) {
    return field(resource, Integer.toString(volume), "minor").map(minor -> "/dev/drbd" + minor);
  }

  /** After a forced demotion, DRBD still shows the suspension, but all I/O fails at once. */
  boolean isSuspended(String resource) {
    return field(resource, "", "suspended").filter(why -> !why.equals("no")).isPresent()
        && field(resource, "", "force-io-failures").filter("yes"::equals).isEmpty();
  }

  boolean lostQuorum() {
    return objects.values().stream().anyMatch(fields -> "no".equals(fields.get("quorum")));
  }

  private Optional<String> field(String resource, String volume, String name) {
    return Optional.ofNullable(
        objects.getOrDefault(new Key(resource, volume, ""), Map.of()).get(name));
  }
}
