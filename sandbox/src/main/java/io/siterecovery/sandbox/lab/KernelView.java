package io.siterecovery.sandbox.lab;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The resources and devices of a guest, from its {@code drbdsetup events2}. The lab reads the
 * stream itself, so that its verdicts do not depend on the product's parser.
 */
final class KernelView {

    private record Key(String resource, String volume) {}

    /** A resource's own line has no volume. */
    private final Map<Key, Map<String, String>> objects = new ConcurrentHashMap<>();

    /** Takes in a line, and returns the resource that it is about. */
    Optional<String> accept(String line) {
        String[] words = line.split(" ", -1);
        Map<String, String> fields = new HashMap<>();
        Stream.of(words)
                .map(word -> word.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1]));
        String resource = fields.get("name");
        if (resource != null && (words[1].equals("resource") || words[1].equals("device"))) {
            var key = new Key(resource, fields.getOrDefault("volume", ""));
            if (words[0].equals("destroy")) {
                objects.remove(key);
            } else {
                objects.getOrDefault(key, Map.of()).forEach(fields::putIfAbsent);
                objects.put(key, fields);
            }
        }
        return Optional.ofNullable(resource);
    }

    boolean hasDisk(String resource) {
        return field(resource, "0", "disk").filter(disk -> !disk.equals("Diskless")).isPresent();
    }

    Optional<String> device(String resource, int volume) {
        return field(resource, Integer.toString(volume), "minor").map(minor -> "/dev/drbd" + minor);
    }

    boolean isSuspended(String resource) {
        return field(resource, "", "suspended").filter(why -> !why.equals("no")).isPresent();
    }

    boolean lostQuorum() {
        return objects.values().stream().anyMatch(fields -> "no".equals(fields.get("quorum")));
    }

    private Optional<String> field(String resource, String volume, String name) {
        return Optional.ofNullable(
                objects.getOrDefault(new Key(resource, volume), Map.of()).get(name));
    }
}
