package io.siterecovery.failover.core.failover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why a failover was refused or has ended, in the order in which users need it: what is so, what to
 * do, then the observations.
 *
 * @param reason one word, for programs
 * @param says one sentence: what is so, or what to do
 * @param next what to do, with the command if there is one; empty if {@code says} contains it
 * @param seen the observations behind it, one fact each: the first few, and the number of the
 *     others
 */
public record Refusal(String reason, String says, String next, List<String> seen) {

    private static final int MOST_FACTS = 5;
    private static final int LONGEST_FACT = 300;

    public Refusal {
        seen = bounded(seen);
    }

    public Refusal(String reason, String says) {
        this(reason, says, "", List.of());
    }

    static Refusal of(String reason, String says, Object... args) {
        return new Refusal(reason, says.formatted(args));
    }

    Refusal next(String step, Object... args) {
        return new Refusal(reason, says, step.formatted(args), seen);
    }

    Refusal seen(List<String> facts) {
        return new Refusal(reason, says, next, facts);
    }

    /** Combines refusals into one, under the reason of the first. */
    static Refusal together(List<Refusal> refusals) {
        return refusals.size() == 1
                ? refusals.getFirst()
                : new Refusal(
                        refusals.getFirst().reason,
                        refusals.stream().map(Refusal::says).collect(Collectors.joining("; ")),
                        refusals.stream()
                                .map(Refusal::next)
                                .filter(step -> !step.isEmpty())
                                .distinct()
                                .collect(Collectors.joining("\nNext: ")),
                        refusals.stream().flatMap(r -> r.seen.stream()).toList());
    }

    /** Refusals that say the same become one, with the observations of all. */
    static List<Refusal> merged(List<Refusal> refusals) {
        Map<Refusal, List<String>> facts = new LinkedHashMap<>();
        for (Refusal r : refusals) {
            facts.computeIfAbsent(r.seen(List.of()), _ -> new ArrayList<>()).addAll(r.seen);
        }
        return facts.entrySet().stream()
                .map(e -> e.getKey().seen(e.getValue().stream().distinct().toList()))
                .toList();
    }

    /**
     * The text for users, who may stop reading after any line. A command ends its line, so that it
     * can be copied.
     */
    public String message() {
        return says + (next.isEmpty() ? "" : "\nNext: " + next) + facts();
    }

    /**
     * The text while the obstacle may still disappear by itself: there is no next step for the user
     * yet.
     */
    String soFar() {
        return says + facts();
    }

    private String facts() {
        return seen.isEmpty() ? "" : "\nSeen: " + shown(seen);
    }

    static String shown(List<String> facts) {
        return String.join("; ", bounded(facts));
    }

    /**
     * Keeps the first facts and counts the others. A list that was shortened before stays as it is.
     */
    private static List<String> bounded(List<String> facts) {
        if (facts.size() <= MOST_FACTS + 1) {
            return facts.stream().map(Refusal::cut).toList();
        }
        return Stream.concat(
                        facts.stream().limit(MOST_FACTS).map(Refusal::cut),
                        Stream.of("and " + (facts.size() - MOST_FACTS) + " more"))
                .toList();
    }

    private static String cut(String fact) {
        return fact.length() <= LONGEST_FACT ? fact : fact.substring(0, LONGEST_FACT - 1) + "…";
    }
}
