package io.siterecovery.failover.core.layout;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.QuorumEvidence;
import io.siterecovery.failover.core.proof.QuorumVotes;
import io.siterecovery.failover.core.proof.QuorumVotes.Kind;
import io.siterecovery.failover.core.proof.QuorumVotes.Member;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the next LINSTOR command toward the layout that survives the loss of either site: equal
 * numbers of disks at both sites, a vote at a third site, {@code quorum majority}, and VMs on nodes
 * with a disk.
 */
public record LayoutAdvice(String resource, QuorumVotes votes, Nodes active, Nodes standby) {

  /** The nodes of a site that have the resource. */
  public record Nodes(ClusterId site, Set<String> names) implements Predicate<Member> {
    @Override
    public boolean test(Member member) {
      return names.contains(member.node());
    }
  }

  /** Empty if the layout is not the cause. */
  public Optional<Fix> next() {
    return unconnected()
        .or(this::unbalanced)
        .or(this::thirdSite)
        .or(this::setting)
        .or(this::disklessHost);
  }

  private Optional<Fix> unconnected() {
    // LINSTOR leaves a quorum on that a user has set, and two votes alone freeze each other.
    boolean lastVote =
        !votes.isOff()
            && votes.count(Kind.DISK, _ -> true) == 2
            && votes.count(Kind.TIE_BREAKER, _ -> true) == 1;
    return first(m -> m.kind() == Kind.TIE_BREAKER && !m.connected())
        .map(node ->
            new Fix(
                "connect the tie-breaker %s, or remove it".formatted(node),
                (lastVote ? setQuorum("off") + " && " : "") + delete(node)));
  }

  /** Tie-breakers count only if the number of disks is even. */
  private Optional<Fix> unbalanced() {
    int more = votes.count(Kind.DISK, active) - votes.count(Kind.DISK, standby);
    return more == 0
        ? Optional.empty()
        : Optional.of(addReplica(resource, (more > 0 ? standby : active).site()));
  }

  public static Fix addReplica(String resource, ClusterId site) {
    return new Fix(
        "add a replica on a node of " + site,
        "linstor resource create <node> %s --storage-pool <pool>".formatted(resource));
  }

  private Optional<Fix> thirdSite() {
    Predicate<Member> elsewhere = active.or(standby).negate();
    if (votes.count(Kind.DISK, elsewhere) > 0) {
      return Optional.empty();
    }
    Optional<Fix> strayVote = disklessHost().or(this::standbyVote);
    if (votes.count(Kind.TIE_BREAKER, elsewhere) > 0) {
      return strayVote;
    }
    String add = "add a tie-breaker on a LINSTOR satellite at a third site";
    String create = "linstor resource create --drbd-diskless <node> " + resource;
    if (!votes.isOff()) {
      return Optional.of(new Fix(add, create));
    }
    // LINSTOR does not override a class that turns quorum off. The vote comes first, and stray
    // ones go before it, because a quorum with the wrong votes is worse than none.
    return strayVote.or(() ->
        Optional.of(
            new Fix(add + ", then turn quorum on", create + " && " + setQuorum("majority"))));
  }

  /** See {@link QuorumEvidence#disklessWriters}. */
  private Optional<Fix> disklessHost() {
    return first(active.and(m -> m.kind() != Kind.DISK))
        .map(node ->
            new Fix(
                "run the VM on a node that has a replica, then remove the diskless resource from "
                    + node,
                delete(node)));
  }

  private Optional<Fix> standbyVote() {
    return first(standby.and(m -> m.kind() == Kind.TIE_BREAKER))
        .map(node -> new Fix("remove the diskless resource from " + node, delete(node)));
  }

  private Optional<Fix> setting() {
    return votes.setting().equals("majority")
        ? Optional.empty()
        : Optional.of(new Fix("set quorum to majority", setQuorum("majority")));
  }

  /**
   * Never on the resource group: linstor-csi creates no more volumes in a group whose property
   * differs from the storage class.
   */
  private String setQuorum(String value) {
    return "linstor resource-definition set-property %s DrbdOptions/Resource/quorum %s"
        .formatted(resource, value);
  }

  private String delete(String node) {
    return "linstor resource delete %s %s".formatted(node, resource);
  }

  private Optional<String> first(Predicate<Member> which) {
    return votes.members().stream().filter(which).map(Member::node).sorted().findFirst();
  }
}
