package io.siterecovery.failover.core.taint;

import io.siterecovery.failover.core.ownership.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Other groups that have VMs on a node whose taint is to be removed, or about to be scheduled
 * there.
 *
 * @param groups groups of this deployment
 * @param others number of groups of other deployments; their names are not shown to this deployment
 */
public record AffectedGroups(Set<GroupId> groups, int others) {

  public static final AffectedGroups NONE = new AffectedGroups(Set.of(), 0);

  public AffectedGroups {
    groups = Set.copyOf(groups);
  }

  /** The reverse of {@link #named}. */
  public static AffectedGroups ofNames(List<String> names) {
    return new AffectedGroups(names.stream().map(GroupId::parse).collect(Collectors.toSet()), 0);
  }

  /** The affected groups without those of this deployment that {@code named} contains. */
  public AffectedGroups without(Set<String> named) {
    return new AffectedGroups(
        groups.stream().filter(g -> !named.contains(g.toString())).collect(Collectors.toSet()),
        others);
  }

  /**
   * With {@code force}, only groups of other deployments count: {@code force} never overrides their
   * protection.
   */
  public AffectedGroups unlessForced(boolean forced) {
    return forced ? new AffectedGroups(Set.of(), others) : this;
  }

  public boolean isEmpty() {
    return groups.isEmpty() && others == 0;
  }

  /** Names of the groups of this deployment, sorted, as {@code <namespace>/<name>}. */
  public Set<String> named() {
    return groups.stream().map(GroupId::toString).collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * The affected groups as text for users of a namespace. They may not see the groups of other
   * namespaces, so those are only counted.
   */
  public String described(String namespace) {
    List<String> all = listed(namespace);
    return all.size() <= 1 || (others == 0 && elsewhere(namespace) == 0)
        ? String.join(", ", all)
        : String.join(", ", all.subList(0, all.size() - 1)) + " and " + all.getLast();
  }

  /** The same as a list. */
  public List<String> listed(String namespace) {
    List<String> words =
        new ArrayList<>(
            groups.stream()
                .filter(group -> group.namespace().equals(namespace))
                .map(GroupId::name)
                .sorted()
                .toList());
    long elsewhere = elsewhere(namespace);
    if (elsewhere > 0) {
      words.add(
          elsewhere
              + (elsewhere == 1 ? " group of another namespace" : " groups of other namespaces"));
    }
    if (others > 0) {
      words.add(
          others + (others == 1 ? " group of another deployment" : " groups of other deployments"));
    }
    return words;
  }

  private long elsewhere(String namespace) {
    return groups.stream().filter(group -> !group.namespace().equals(namespace)).count();
  }
}
