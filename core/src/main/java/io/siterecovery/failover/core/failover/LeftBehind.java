package io.siterecovery.failover.core.failover;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A VM of the group that does not move with the others. It is held stopped on both sites until a
 * later order moves it.
 *
 * @param why what was observed, and what to do about it
 */
public record LeftBehind(String vm, String why) {

    /** The schema's limit for one VM of a group: a longer status would not be stored. */
    private static final int LONGEST = 1024;

    private static final int MOST_STEPS = 3;

    public LeftBehind {
        why = why.length() <= LONGEST ? why : why.substring(0, LONGEST - 1) + "…";
    }

    public static Set<String> names(Collection<LeftBehind> all) {
        return all.stream().map(LeftBehind::vm).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * All VMs with their reasons in one line, then what to do, which is often the same for all. If
     * there are many VMs, the rest is only counted.
     */
    public static String shown(List<LeftBehind> all) {
        String reasons =
                Refusal.shown(
                        all.stream().map(l -> l.vm() + ": " + l.why().split("\n", 2)[0]).toList());
        return Stream.concat(
                        Stream.of(reasons),
                        all.stream()
                                .flatMap(l -> l.why().lines().skip(1))
                                .filter(line -> !line.startsWith("Seen: "))
                                .distinct()
                                .limit(MOST_STEPS))
                .collect(Collectors.joining("\n"));
    }
}
