package io.siterecovery.pgctl;

import static io.siterecovery.pgctl.StatusCommand.count;

import io.siterecovery.model.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Mentions that a lost site can be replaced, and lists the replicas that a new cluster lacks. */
final class ReplacementAdvice implements Advisor {

    private static final String REBUILT = "ReplicasRebuilt";
    private static final String COMMAND = "linstor ";

    /** Further disks are only counted, but their commands are still printed. */
    private static final int MAX_DISKS = 50;

    @Override
    public List<Advice> advise(Overview overview) {
        return Stream.concat(
                        overview.lostSite().map(ReplacementAdvice::mention).stream(),
                        rebuild(overview).stream())
                .toList();
    }

    /** Not offered as a next step: most sites return, and a replacement cannot be undone. */
    private static Advice mention(Site lost) {
        return Advice.info(
                "LostForGood",
                "If %s is permanently lost, recover its VMs first, then replace it with \"pgctl deployment replace-site\"."
                        .formatted(lost.name()));
    }

    /** One finding for all groups, because they share the lost nodes. */
    private static Optional<Advice> rebuild(Overview overview) {
        Map<String, Condition> open = new TreeMap<>();
        for (Group group : overview.groups()) {
            group.condition(REBUILT).ifPresent(condition -> open.put(group.id(), condition));
        }
        if (open.isEmpty()) {
            return Optional.empty();
        }
        List<String> disks = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        open.forEach(
                (group, condition) -> {
                    List<String> lines = condition.message().lines().toList();
                    // A message without details is shown as it is.
                    for (String line : lines.subList(lines.size() > 1 ? 1 : 0, lines.size())) {
                        if (line.startsWith(COMMAND)) {
                            commands.add(line);
                        } else {
                            disks.add(group + ": " + line);
                        }
                    }
                });
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s cannot fail over to the new cluster until it has a replica of each disk:"
                        .formatted(count(open.size(), "group")));
        disks.stream().limit(MAX_DISKS).forEach(lines::add);
        if (disks.size() > MAX_DISKS) {
            lines.add("and " + count(disks.size() - MAX_DISKS, "more disk"));
        }
        if (!commands.isEmpty()) {
            lines.add(
                    "Manual action required: run these commands where the LINSTOR client is installed."
                            + " The new nodes must be LINSTOR satellites before replicas are created on them.");
            // Sorted, so that lost nodes are removed before new nodes with the same names get
            // replicas.
            commands.stream().distinct().sorted().forEach(lines::add);
        }
        return Optional.of(Advice.warning(REBUILT, String.join("\n", lines)));
    }
}
