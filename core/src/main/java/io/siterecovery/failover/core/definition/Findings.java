package io.siterecovery.failover.core.definition;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of a group's definitions at the other site.
 *
 * @param site the site that has the copies; empty while definitions are not copied
 * @param looked whether all definitions were compared since they last changed
 * @param count number of definitions
 * @param waiting why VMs would not start at that site at once although all definitions are there,
 *     as text
 */
public record Findings(
        Optional<ClusterId> site,
        boolean looked,
        int count,
        List<Finding> findings,
        List<String> waiting) {

    public static final Findings NONE = new Findings(Optional.empty(), false, 0, List.of());

    public Findings(Optional<ClusterId> site, boolean looked, int count, List<Finding> findings) {
        this(site, looked, count, findings, List.of());
    }

    public Findings {
        findings = List.copyOf(findings);
        waiting = List.copyOf(waiting);
    }

    public Findings with(List<String> vmsWaiting) {
        return new Findings(site, looked, count, findings, vmsWaiting);
    }

    public Findings and(List<Finding> more) {
        return new Findings(
                site,
                looked,
                count,
                Stream.concat(findings.stream(), more.stream()).toList(),
                waiting);
    }

    public Findings of(Predicate<Finding> which) {
        return new Findings(site, looked, count, findings.stream().filter(which).toList(), waiting);
    }

    /** The findings because of which VMs cannot start at the given site. */
    public List<String> preventing(ClusterId at) {
        return site.filter(at::equals).isEmpty()
                ? List.of()
                : findings.stream().filter(Finding::prevents).map(Findings::described).toList();
    }

    public static String described(Finding finding) {
        return switch (finding) {
            case Finding.Missing(var id, var why, _) -> id + " " + why;
            case Finding.Refused(var id, var why, _) -> id + " was refused: " + why;
            case Finding.Orphaned(var id, var why) -> id + " " + why;
            case Finding.Drifted(var id, var differences) ->
                    id + ": " + String.join(", ", differences);
            case Finding.Adapted(var id, var differences) ->
                    id + " is made different by its cluster: " + String.join(", ", differences);
            case Finding.ChangedBack(var id, var differences, _) ->
                    id
                            + " is changed back by another tool each time it is written: "
                            + String.join(", ", differences);
            case Finding.Contested(var id, var differences) ->
                    ("%s was changed on both sites: annotate the one that is to be replaced with"
                                    + " %s=true. Differences: %s")
                            .formatted(id, ApiGroups.ADOPT, String.join(", ", differences));
            case Finding.UnsyncedEdit(var id, var way, var differences) ->
                    ("%s has an edit on %s that never reached %s, and is not overwritten: %s. Make"
                                    + " the same edit on %s, or discard it by annotating the object on %s with %s=true")
                            .formatted(
                                    id,
                                    way.to(),
                                    way.from(),
                                    String.join(", ", differences),
                                    way.from(),
                                    way.to(),
                                    ApiGroups.ADOPT);
            case Finding.InUse(var id, var way) ->
                    ("%s differs from the one on %s, and is not replaced because other workloads on"
                                    + " %s use it. Update or delete it on %s yourself")
                            .formatted(id, way.from(), way.to(), way.to());
            case Finding.Conflict(var id, var differences, _) ->
                    id
                            + " is not ours and says something else: "
                            + String.join(", ", differences)
                            + (ResourceKind.CONFIGURATION.contains(id.kind())
                                    ? ". If that is right at its site, annotate it with %s=true; to have it replaced, with %s=true"
                                            .formatted(ApiGroups.SITE_SPECIFIC, ApiGroups.ADOPT)
                                    : "");
        };
    }
}
