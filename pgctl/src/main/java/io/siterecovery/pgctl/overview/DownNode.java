package io.siterecovery.pgctl.overview;

import io.siterecovery.model.Finding;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Group;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A group's finding about a node that is down.
 *
 * @param site the deployment's name for the node's site
 */
public record DownNode(String name, String site, Group group, Finding finding) {

  public static List<DownNode> all(Overview overview) {
    return overview.groups().stream().flatMap(DownNode::of).toList();
  }

  public static Stream<DownNode> of(Group group) {
    return group.findings().stream()
        .flatMap(finding ->
            siteOf(finding)
                .map(site ->
                    new DownNode(
                        Objects.requireNonNull(finding.about()).name(), site, group, finding))
                .stream());
  }

  /** Empty unless the finding offers to recover or replace a node. */
  public static Optional<String> siteOf(Finding finding) {
    return Optional.ofNullable(finding.action())
        .filter(action ->
            Set.of(Finding.Action.RECOVER_NODE, Finding.Action.REPLACE_NODE)
                .contains(action.type()))
        .map(Finding.Action::name);
  }

  public boolean hasVms() {
    return action().type().equals(Finding.Action.RECOVER_NODE);
  }

  /** Whether the control plane advises restarting the VMs at the node's own site. */
  public boolean restartsHere() {
    return site.equals(action().target());
  }

  public Optional<Site> cluster(Overview overview) {
    return overview.replies().stream()
        .map(ClusterSurvey.ClusterReply::site)
        .filter(one ->
            one.hasWorkloads()
                && (one.role() == Site.Role.GIVEN
                    ? group.isActiveHere() == site.equals(group.activeSite())
                    : overview.nameFor(group, one).equals(site)))
        .findFirst();
  }

  private Finding.Action action() {
    return Objects.requireNonNull(finding.action());
  }
}
