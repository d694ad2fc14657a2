package io.siterecovery.failover.core.group.membership;

import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells a restored ProtectionGroup from an edited one. A restore of etcd or from a backup brings
 * back an older spec, which would otherwise remove the VMs that have joined since.
 *
 * <p>Once an original and its copy agree, the original is annotated with a new number and the
 * digest of its spec, and the copy with the same number. An edit leaves that annotation as it is,
 * so its digest no longer matches. Only a restore brings back a lower number together with a
 * matching digest. An original without the annotation, as {@code kubectl replace} leaves it, is an
 * edit.
 *
 * <p>The copies of an original in {@code dr-<d>} keep the revision in their status instead, because
 * a user who forged the annotation would have the copy's spec written to the quorum cluster.
 */
public record SpecRevision(long number, String digest) {
  public static final String ANNOTATION = ApiGroups.PREFIX + "spec-revision";
  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18})/(\\S*)");

  private static SpecRevision of(Copy object) {
    return parse(object.meta().annotations().get(ANNOTATION));
  }

  private static SpecRevision inStatus(Copy copy) {
    return parse(copy.status().specRevision());
  }

  private static SpecRevision parse(@Nullable String text) {
    Matcher parts = FORMAT.matcher(Objects.requireNonNullElse(text, ""));
    return parts.matches()
        ? new SpecRevision(Long.parseLong(parts.group(1)), parts.group(2))
        : new SpecRevision(0, "");
  }

  static boolean isRestored(Copy original, Copy copy) {
    SpecRevision stored = of(original);
    return stored.number < of(copy).number && stored.describes(original);
  }

  /** Whether the copy still has a spec that its original in {@code dr-<d>} had later. */
  static boolean isRestoredOnQuorum(Copy original, Copy copy) {
    SpecRevision stored = of(original);
    SpecRevision followed = inStatus(copy);
    return stored.number < followed.number
        && stored.describes(original)
        && followed.describes(copy);
  }

  /** The {@code status.specRevision} of the object at a site. It never decreases. */
  public static Optional<String> forStatus(GroupObservation observed, Site site) {
    return SpecReconciliation.at(observed, site)
        .filter(pair -> pair.originalAt().isEmpty())
        .map(pair -> {
          SpecRevision stored = of(pair.original());
          return stored.number > inStatus(pair.copy()).number && stored.describes(pair.copy())
              ? stored.text()
              : pair.copy().status().specRevision();
        });
  }

  private boolean describes(Copy original) {
    return digest.equals(SpecReconciliation.digest(original.spec()));
  }

  /** The next write that records the revision; empty while the objects of the group differ. */
  public static Optional<Settle> toRecord(GroupObservation observed) {
    List<SpecReconciliation> pairs = SpecReconciliation.of(observed);
    if (pairs.isEmpty() || !pairs.stream().allMatch(SpecReconciliation::agrees)) {
      return Optional.empty();
    }
    SpecReconciliation first = pairs.getFirst();
    SpecRevision stored = of(first.original());
    boolean onQuorum = first.originalAt().isEmpty();
    long highest =
        pairs.stream()
            .mapToLong(pair -> (onQuorum ? inStatus(pair.copy()) : of(pair.copy())).number)
            .max()
            .orElseThrow();
    if (stored.number < highest || !stored.describes(first.original())) {
      SpecRevision next =
          new SpecRevision(
              Math.max(stored.number, highest) + 1,
              SpecReconciliation.digest(first.original().spec()));
      return Optional.of(next.write(first.originalAt(), first.original()));
    }
    return pairs.stream()
        .filter(pair -> !onQuorum && of(pair.copy()).number != stored.number)
        .findFirst()
        .map(pair -> stored.write(Optional.of(pair.copyAt()), pair.copy()));
  }

  private Settle write(Optional<ClusterId> at, Copy object) {
    return new Settle(at, object, object.spec(), Map.of(ANNOTATION, text()));
  }

  private String text() {
    return number + "/" + digest;
  }
}
