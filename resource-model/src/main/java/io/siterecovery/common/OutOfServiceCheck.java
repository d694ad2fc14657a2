package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.NodeGuests.Risk;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.ArrayList;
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
 * LinstorSatellite. So the check reads all groups and VMs of the cluster, and what it cannot read
 * is a reason to refuse. {@link NodeGuests} decides about each group.
 *
 * @param site the name of the node's cluster in commands
 * @param cluster reads a path of that cluster's API server with the user's own credential
 * @param now by the clock of that API server, which the statuses use for {@code reportedAt}
 */
public record OutOfServiceCheck(
    String node, String site, Function<String, Reply> cluster, Instant now) {

  private static final String PIRAEUS = "/apis/" + ResourceKind.LINSTOR_SATELLITE.apiVersion();

  /** The answer of an API server to a read. */
  public sealed interface Reply {
    record Found(JsonNode body) implements Reply {}

    record NotFound() implements Reply {}

    record Forbidden() implements Reply {}

    record Failed(String why) implements Reply {}
  }

  /**
   * What the site's objects say about its groups.
   *
   * @param unread why that is not known
   */
  public record Survey(List<Risk> risks, Optional<String> unread) {}

  /**
   * Why the node must not get the taint, and what to do instead. Empty if it can.
   *
   * @param exempt the groups that the caller fails over first, or whose risk the user has accepted
   */
  public Optional<String> refusal(Set<String> exempt) {
    return checkGroups(exempt).or(this::checkSatellite);
  }

  public Survey survey() {
    List<JsonNode> lists = new ArrayList<>();
    for (ResourceKind kind :
        List.of(
            ResourceKind.PROTECTION_GROUP,
            ResourceKind.VIRTUAL_MACHINE,
            ResourceKind.VIRTUAL_MACHINE_INSTANCE)) {
      Reply reply = cluster.apply("/apis/" + kind.apiVersion() + "/" + kind.plural());
      if (!(reply instanceof Reply.Found(var list))) {
        String read = "list the %ss of all namespaces".formatted(kind.kind());
        return new Survey(
            List.of(),
            Optional.of(unknown("would restart VMs on replicas that lack writes", read, reply)));
      }
      lists.add(list.path("items"));
    }
    NodeGuests guests = NodeGuests.of(node, lists.get(1), lists.get(2), now);
    return new Survey(
        lists.getFirst().valueStream().flatMap(group -> guests.risk(group).stream()).toList(),
        Optional.empty());
  }

  private Optional<String> checkGroups(Set<String> exempt) {
    Survey survey = survey();
    if (survey.unread().isPresent()) {
      return survey.unread();
    }
    List<Risk> risks =
        survey.risks().stream().filter(risk -> !exempt.contains(risk.group())).toList();
    if (risks.isEmpty()) {
      return Optional.empty();
    }
    Stream<String> lines =
        risks.stream().limit(UserText.MAX_NAMED).map(risk -> "\n- " + risk.why());
    return Optional.of(
        "the out-of-service taint restarts all VMs of %s, which could lose data in %s:%s\nWait until pgctl status shows that the control plane is running, and that no failover is in progress. To fail over the groups of all namespaces first, run: pgctl node recover %1$s\nTo restart them on %s anyway, add --to %4$s"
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
