package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FencingAnnotation;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Resolves which deployment a command refers to. An administrator's credential for the quorum
 * cluster also lists other tenants, whose groups, namespaces and clusters may have the same names.
 */
public final class DeploymentChoice {

  /**
   * Looks up a group's deployment on the quorum cluster.
   *
   * @throws Failure if no deployment has the group, or the name is ambiguous
   */
  public static String ofGroup(Connection clusters, Site quorum, GroupName name) {
    String named = clusters.deployment;
    List<JsonNode> ownerships =
        quorum.api().list(ResourceKind.GROUP_OWNERSHIP, named == null ? null : "dr-" + named);
    List<String> owners = deployments(ownerships.stream().filter(one -> groupOf(one).equals(name)));
    if (owners.isEmpty()) {
      throw new Failure(Failure.Kind.NOT_FOUND, "group " + name + " not found on " + quorum.name());
    }
    if (owners.size() > 1) {
      throw ambiguous(name.toString(), owners);
    }
    boolean sitesWereQueried = quorum.role() == Site.Role.QUORUM && !clusters.workloads().isEmpty();
    if (named == null
        && sitesWereQueried
        && deployments(Stream.concat(ownerships.stream(), zones(quorum))).size() > 1) {
      throw new Failure(
          Failure.Kind.CONFLICT,
          ("%s was not found at any reachable site. Deployment %s has a group with this name,"
                  + " but it may manage other clusters. If it is yours, add --deployment %2$s")
              .formatted(name, owners.getFirst()));
    }
    return owners.getFirst();
  }

  /** The deployment that covers a namespace, preferring deployments of the user's own clusters. */
  public static Optional<Zone> ofNamespace(
      Connection clusters, ApiServer quorum, String namespace) {
    String named = clusters.deployment;
    List<Zone> all =
        quorum.list(ResourceKind.PROTECTION_ZONE, named == null ? null : "dr-" + named).stream()
            .map(Zone::new)
            .toList();
    List<Zone> own =
        all.stream().filter(zone -> clusters.workloads().stream().anyMatch(zone::names)).toList();
    List<Zone> covering =
        (own.isEmpty() ? all : own).stream().filter(zone -> zone.covers(namespace)).toList();
    if (covering.size() > 1) {
      throw ambiguous("namespace " + namespace, covering.stream().map(Zone::deployment).toList());
    }
    return covering.stream().findFirst();
  }

  /**
   * The deployment named in the fencing token of the group's first VM. For display only, because
   * users can edit the token.
   */
  public static Optional<String> inToken(ApiServer site, Group group) {
    try {
      return group.names().stream()
          .findFirst()
          .map(vm -> site.get(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm)))
          .flatMap(vm -> GroupTokens.of(vm.path("metadata"), group))
          .map(FencingAnnotation::deployment);
    } catch (Failure e) {
      // The user may be allowed to fail groups over but not to read VMs.
      return Optional.empty();
    }
  }

  private static GroupName groupOf(JsonNode ownership) {
    GroupOwnershipSpec spec = LenientRecords.spec(ownership, GroupOwnershipSpec.class);
    return new GroupName(spec.namespace(), spec.group());
  }

  private static Stream<JsonNode> zones(Site quorum) {
    return quorum.api().list(ResourceKind.PROTECTION_ZONE, null).stream();
  }

  private static List<String> deployments(Stream<JsonNode> objects) {
    return objects
        .map(one -> one.at("/metadata/namespace").asText().replaceFirst("^dr-", ""))
        .distinct()
        .sorted()
        .toList();
  }

  public static Failure ambiguous(String what, List<String> deployments) {
    return new Failure(
        Failure.Kind.CONFLICT,
        "%s is ambiguous: it exists in deployments %s. Select one with --deployment NAME"
            .formatted(what, UserText.names(deployments, one -> one)));
  }

  private DeploymentChoice() {}
}
