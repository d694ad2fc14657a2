package io.siterecovery.failover.core.definition;

import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The sync state of a group's resources at the standby site.
 *
 * @param site the sync target; empty while syncing is suspended
 * @param compared whether every resource has been compared since it last changed
 * @param count number of resources
 * @param waiting why VMs could not start there immediately even though all resources are synced
 * @param quota of the namespace there
 */
public record Findings(
        Optional<ClusterId> site,
        boolean compared,
        int count,
        List<Finding> findings,
        List<String> waiting,
        RemainingQuota quota) {

    public static final Findings NONE = new Findings(Optional.empty(), false, 0, List.of());

    public Findings(Optional<ClusterId> site, boolean compared, int count, List<Finding> findings) {
        this(site, compared, count, findings, List.of(), RemainingQuota.UNLIMITED);
    }

    public Findings {
        findings = List.copyOf(findings);
        waiting = List.copyOf(waiting);
    }

    public Findings with(List<String> vmsWaiting, RemainingQuota left) {
        return new Findings(site, compared, count, findings, vmsWaiting, left);
    }

    public Findings and(List<Finding> more) {
        return new Findings(
                site,
                compared,
                count,
                Stream.concat(findings.stream(), more.stream()).toList(),
                waiting,
                quota);
    }

    /**
     * @param listed whether all resources that have to be compared are known
     */
    public Findings comparedIf(boolean listed) {
        return new Findings(site, compared && listed, count, findings, waiting, quota);
    }

    public Findings of(Predicate<Finding> which) {
        return new Findings(
                site, compared, count, findings.stream().filter(which).toList(), waiting, quota);
    }

    /** The findings that prevent VMs from starting at the given site. */
    public List<String> preventing(ClusterId at) {
        return site.filter(at::equals).isEmpty()
                ? List.of()
                : findings.stream().filter(Finding::prevents).map(Findings::described).toList();
    }

    public static String described(Finding finding) {
        return switch (finding) {
            case Finding.Missing(var id, var why, _) -> id + " " + why;
            case Finding.Refused(var id, var why, _) -> id + " was rejected: " + why;
            case Finding.Orphaned(var id, var why) -> id + " " + why;
            case Finding.Drifted(var id, var differences) ->
                    id + ": " + String.join(", ", differences);
            case Finding.Adapted(var id, var differences) ->
                    id + " is modified by the cluster on write: " + String.join(", ", differences);
            case Finding.ChangedBack(var id, var differences, _) ->
                    id
                            + " is reverted by another tool after every sync: "
                            + String.join(", ", differences);
            case Finding.Contested(var id, var differences) ->
                    ("%s was changed at both sites. Annotate the version to discard with"
                                    + " %s=true. Differences: %s")
                            .formatted(id, ApiGroups.ADOPT, String.join(", ", differences));
            case Finding.UnsyncedEdit(var id, var way, var differences) ->
                    ("%s has an edit on %s that was never synced to %s, so it is not overwritten: %s. Make"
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
                    ("%s differs from the version on %s but is not overwritten, because other workloads on"
                                    + " %s use it. Update or delete it manually on %s")
                            .formatted(id, way.from(), way.to(), way.to());
            case Finding.Conflict(var id, var differences, _) ->
                    id
                            + " differs and is not managed by Site Recovery: "
                            + String.join(", ", differences)
                            + (id.kind().isConfiguration()
                                    ? ". To keep the difference, annotate it with %s=true; to overwrite it, annotate it with %s=true"
                                            .formatted(ApiGroups.SITE_SPECIFIC, ApiGroups.ADOPT)
                                    : "");
        };
    }
}
