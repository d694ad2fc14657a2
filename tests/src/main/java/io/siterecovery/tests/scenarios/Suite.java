package io.siterecovery.tests.scenarios;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs trials one after another in one world. If it does not settle, the next gets a new one. */
final class Suite implements AutoCloseable {

    private final Path home;
    private final Path folder;
    private final Optional<Path> lab;
    private final PrintStream transcript;
    private volatile @Nullable Testbed bed;
    private int worlds;

    /**
     * @param home the project's folder, built
     * @param folder an empty one, for the transcript and the state of each world
     * @param lab the folder with the kernel and DRBD; empty for the model
     */
    Suite(Path home, Path folder, Optional<Path> lab) {
        this.home = home;
        this.folder = folder;
        this.lab = lab;
        try {
            transcript =
                    new PrintStream(
                            Files.newOutputStream(folder.resolve("transcript.log")),
                            true,
                            StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the violations. */
    List<String> run(Scenario scenario) {
        List<Trial.Result> results = run(scenario.label(), scenario::run);
        results.forEach(r -> System.out.println(r.summary()));
        return violations(results);
    }

    /** Runs the sequence of a seed, and returns the violations. */
    List<String> run(long seed) {
        Sequence sequence = Sequence.of(seed);
        List<Trial.Result> results = run("seed " + seed + ": " + sequence, sequence::run);
        Map<String, Long> failovers =
                results.stream()
                        .flatMap(result -> result.failovers().stream())
                        .collect(
                                Collectors.groupingBy(r -> r, TreeMap::new, Collectors.counting()));
        System.out.println("    failovers " + failovers);
        results.stream()
                .filter(r -> r.evidence().lost() > 0 || r.evidence().openTwice() || r.manual())
                .forEach(r -> System.out.println(r.summary()));
        return violations(results);
    }

    private List<Trial.Result> run(String title, Consumer<Trial> steps) {
        Instant began = Instant.now();
        List<Trial.Result> results = List.of();
        Testbed current = bed;
        if (current == null) {
            current = new Testbed(home, folder.resolve("world-" + ++worlds), lab, transcript);
            bed = current;
            results = Trial.run(current, _ -> {});
            began = Instant.now();
        }
        if (violations(results).isEmpty()) {
            current.note("=== " + title);
            results = Trial.run(current, steps);
        }
        List<String> violations = violations(results);
        System.out.printf(
                "%s %s (%d s)%n",
                violations.isEmpty() ? "PASS" : "FAIL",
                title,
                Duration.between(began, Instant.now()).toSeconds());
        violations.forEach(violation -> System.out.println("  ! " + violation));
        if (current.isSpoiled()) {
            closeWorld();
        }
        return results;
    }

    private static List<String> violations(List<Trial.Result> results) {
        return results.stream()
                .flatMap(r -> r.violations().stream().map(text -> r.layout().label() + ": " + text))
                .toList();
    }

    @Override
    public void close() {
        try (transcript) {
            closeWorld();
        }
    }

    /** Ctrl-C calls this from another thread. */
    private synchronized void closeWorld() {
        Testbed current = bed;
        bed = null;
        if (current != null) {
            current.close();
        }
    }
}
