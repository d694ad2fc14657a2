package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a dead node can get the out-of-service taint without losing data. pgctl and Site
 * Manager ask it just before they set the taint.
 *
 * <p>The taint acts on the whole node, whichever namespace or deployment the user is looking at.
 * Kubernetes restarts every VM on whatever replica remains, and Piraeus deletes the node's
 * LinstorSatellite. So the check reads all groups of the cluster, and what it cannot read is a
 * reason to refuse.
 *
 * @param site the name of the node's cluster in commands
 * @param cluster reads a path of that cluster's API server with the user's own credential
 */
public record OutOfServiceCheck(String node, String site, Function<String, Reply> cluster) {

  private static final String GROUPS =
      "/apis/"
          + ResourceKind.PROTECTION_GROUP.apiVersion()
          + "/"
          + ResourceKind.PROTECTION_GROUP.plural();
  private static final String PIRAEUS = "/apis/" + ResourceKind.LINSTOR_SATELLITE.apiVersion();

  /** A group with one of these findings reports nothing about its nodes. */
  private static final Set<String> NOT_EVALUATED = Set.of("InOperation", DirectRelease.FROZEN);

  /** The answer of an API server to a read. */
  public sealed interface Reply {
    record Found(JsonNode body) implements Reply {}

    record NotFound() implements Reply {}

    record Forbidden() implements Reply {}

    record Failed(String why) implements Reply {}
  }

  /**
   * A group whose VMs the taint must not restart.
   *
   * @param group as {@code <namespace>/<name>}
   * @param why a sentence that names the group
   */
  public record Risk(String group, String why) {}

  /**
   * Why the node must not get the taint, and what to do instead. Empty if it can.
   *
   * @param exempt the groups that the caller fails over first, or whose risk the user has accepted
   */
  public Optional<String> refusal(Set<String> exempt) {
    return checkGroups(exempt).or(this::checkSatellite);
  }

  /** Empty if the group has no VMs down with the node, or they can restart at its site. */
  public static Optional<Risk> risk(String node, JsonNode group) {
    String id =
        group.at("/metadata/namespace").asText() + "/" + group.at("/metadata/name").asText();
    return group
        .at("/status/findings")
        .valueStream()
        .flatMap(finding -> risk(node, id, finding).stream())
        .findFirst()
        .map(why -> new Risk(id, UserText.line(why)));
  }

  private static Optional<String> risk(String node, String group, JsonNode finding) {
    String reason = finding.path("reason").asText();
    if (NOT_EVALUATED.contains(reason)) {
      return Optional.of(
          "%s is %s, so it is not known whether it has VMs on %s that could lose writes"
              .formatted(
                  group,
                  reason.equals(DirectRelease.FROZEN) ? "frozen" : "in a failover or a repair",
                  node));
    }
    // The action names the node's site, and the one where the VMs should start. If there is none
    // that can take them, there is no action.
    JsonNode action = finding.path("action");
    boolean restarts = action.has("target") && action.get("target").equals(action.get("name"));
    if (!reason.equals("HostLost")
        || !finding.at("/about/name").asText().equals(node)
        || restarts) {
      return Optional.empty();
    }
    return Optional.of(
        finding
            .path("details")
            .valueStream()
            .map(JsonNode::asText)
            .filter(line -> line.startsWith(group + " "))
            .findFirst()
            .orElse(group + " cannot restart at its site"));
  }

  private Optional<String> checkGroups(Set<String> exempt) {
    Reply reply = cluster.apply(GROUPS);
    if (!(reply instanceof Reply.Found(var list))) {
      return Optional.of(
          unknown(
              "would restart VMs on replicas that lack writes",
              "list the ProtectionGroups of all namespaces",
              reply));
    }
    List<Risk> risks =
        list.path("items")
            .valueStream()
            .flatMap(group -> risk(node, group).stream())
            .filter(risk -> !exempt.contains(risk.group()))
            .toList();
    if (risks.isEmpty()) {
      return Optional.empty();
    }
    Stream<String> lines =
        risks.stream().limit(UserText.MAX_NAMED).map(risk -> "\n- " + risk.why());
    return Optional.of(
        "the out-of-service taint restarts all VMs of %s, which could lose data in %s:%s\nWait until no failover is in progress. To fail over the groups of all namespaces first, run: pgctl node recover %1$s\nTo restart them on %s anyway, add --to %4$s"
            .formatted(
                node,
                UserText.count(risks.size(), "group"),
                String.join("", lines.toList()),
                site));
  }

  private Optional<String> checkSatellite() {
    // Every user may read the discovery document. A missing permission is reported before a
    // missing kind, and must not matter in a cluster without Piraeus.
    if (cluster.apply(PIRAEUS) instanceof Reply.NotFound) {
      return Optional.empty();
    }
    Reply reply =
        cluster.apply(PIRAEUS + "/" + ResourceKind.LINSTOR_SATELLITE.plural() + "/" + node);
    return switch (reply) {
      case Reply.NotFound _ -> Optional.empty();
      case Reply.Found(var satellite) -> checkPolicy(satellite.at("/spec/deletionPolicy").asText());
      case Reply.Forbidden _, Reply.Failed _ ->
          Optional.of(
              unknown(
                  "would make Piraeus remove the node's replicas",
                  "get the LinstorSatellite " + node,
                  reply));
    };
  }

  /** The API server fills in Retain. A Piraeus that lacks the field always evacuates. */
  private Optional<String> checkPolicy(String policy) {
    if (policy.equals("Retain")) {
      return Optional.empty();
    }
    return Optional.of(
        "the out-of-service taint would make Piraeus remove %s and its replicas from LINSTOR, because its LinstorSatellite has %s. %s, or fail the groups over instead"
            .formatted(
                node,
                policy.isEmpty()
                    ? "no deletionPolicy"
                    : "the deletionPolicy " + UserText.line(policy),
                policy.isEmpty()
                    ? "Upgrade Piraeus on " + site
                    : "Set deletionPolicy: Retain in every LinstorSatelliteConfiguration of %s that selects the node"
                        .formatted(site)));
  }

  private String unknown(String harm, String read, Reply reply) {
    return "it is not known whether the out-of-service taint %s, because %s, or fail the groups over instead"
        .formatted(
            harm,
            reply instanceof Reply.Forbidden
                ? "you may not %s. Ask an administrator of %s for the role in deploy/rbac-node-recovery.yaml"
                    .formatted(read, site)
                : "the request to %s failed: %s. Try again"
                    .formatted(read, reply instanceof Reply.Failed(var why) ? why : "not found"));
  }
}
