package io.siterecovery.failover.core.group.membership;

import io.siterecovery.failover.core.group.model.GroupEffect.Settle;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells a restored ProtectionGroup from an edited one. A restore of etcd or from a backup brings
 * back an older spec, which would otherwise remove the VMs that have joined since.
 *
 * <p>Once an original and its copy agree, the original is annotated with a new number and the
 * digest of its spec, and the copy with the same number. An edit leaves that annotation as it is,
 * so its digest no longer matches. Only a restore brings back a lower number together with a
 * matching digest. An original without the annotation, as {@code kubectl replace} leaves it, is an
 * edit.
 */
public record SpecRevision(long number, String digest) {
  public static final String ANNOTATION = ApiGroups.PREFIX + "spec-revision";
  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18})/(\\S*)");

  private static SpecRevision of(Copy object) {
    Matcher parts = FORMAT.matcher(object.meta().annotations().getOrDefault(ANNOTATION, ""));
    return parts.matches()
        ? new SpecRevision(Long.parseLong(parts.group(1)), parts.group(2))
        : new SpecRevision(0, "");
  }

  static boolean isRestored(Copy original, Copy copy) {
    SpecRevision stored = of(original);
    return stored.number < of(copy).number && stored.describes(original);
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
    long highest = pairs.stream().mapToLong(pair -> of(pair.copy()).number).max().orElseThrow();
    if (stored.number < highest || !stored.describes(first.original())) {
      SpecRevision next =
          new SpecRevision(
              Math.max(stored.number, highest) + 1,
              SpecReconciliation.digest(first.original().spec()));
      return Optional.of(next.write(first.originalAt(), first.original()));
    }
    return pairs.stream()
        .filter(pair -> of(pair.copy()).number != stored.number)
        .findFirst()
        .map(pair -> stored.write(Optional.of(pair.copyAt()), pair.copy()));
  }

  private Settle write(Optional<ClusterId> at, Copy object) {
    return new Settle(at, object, object.spec(), Map.of(ANNOTATION, number + "/" + digest));
  }
}
