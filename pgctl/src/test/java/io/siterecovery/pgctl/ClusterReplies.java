package io.siterecovery.pgctl;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.connection.Site.Role;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.Zone;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the replies of three clusters. */
public final class ClusterReplies {

  public static final Site PRIMARY = site(Role.PRIMARY, "cluster1");
  public static final Site DR = site(Role.DR, "cluster2");
  public static final Site QUORUM = site(Role.QUORUM, "cluster3");

  /** A ProtectionGroup in the namespace {@code staging}. */
  public record Draft(ObjectNode json) {

    public Draft vm(String name, String state, String disk) {
      json.withArray("/spec/virtualMachines").addObject().put("name", name);
      json.withArray("/status/virtualMachines")
          .addObject()
          .put("name", name)
          .put("state", state)
          .putArray("volumes")
          .addObject()
          .put("pvc", name + "-disk")
          .put("localDisk", disk);
      return this;
    }

    public Draft vm(String state) {
      return vm("vm", state, "UpToDate");
    }

    public Draft with(String type, String status, String reason) {
      json.withArray("/status/conditions")
          .addObject()
          .put("type", type)
          .put("status", status)
          .put("reason", reason)
          .put("message", "why\nNext: details");
      return this;
    }

    public Draft finding(Finding finding) {
      json.withArray("/status/findings").add(ResourceJson.write(finding));
      return this;
    }

    public Draft ready() {
      json.withArray("/status/findings");
      return with(Group.READY, "True", "Ready");
    }

    public Draft set(String field, String value) {
      json.withObject("/status").put(field, value);
      return this;
    }
  }

  /**
   * @param active the group's active site; empty for none
   */
  public static Draft group(String name, String active) {
    Draft draft = new Draft(ResourceJson.mapper().createObjectNode());
    draft.json().putObject("metadata").put("namespace", "staging").put("name", name);
    return active.isEmpty() ? draft : draft.set("activeCluster", active);
  }

  public static Overview overview(ClusterReply... replies) {
    return new Overview(List.of(replies));
  }

  public static ClusterReply reachable(Site site, Draft... groups) {
    return reachable(site, List.of(), groups);
  }

  public static ClusterReply reachable(Site site, List<JsonNode> failovers, Draft... groups) {
    List<Group> all =
        List.of(groups).stream().map(draft -> new Group(site.name(), draft.json())).toList();
    return new ClusterReply(site, Optional.empty(), all, List.of(), failovers);
  }

  public static ClusterReply unreachable(Site site) {
    return new ClusterReply(
        site, Optional.of(connectionFailure(site.name())), List.of(), List.of(), List.of());
  }

  /** The quorum cluster, with one deployment. */
  public static ClusterReply quorum(String primary, String dr) {
    return quorum(zone("prod", "cluster1", primary, "cluster2", dr));
  }

  public static ClusterReply quorum(Zone... zones) {
    return new ClusterReply(QUORUM, Optional.empty(), List.of(), List.of(zones), List.of());
  }

  public static Zone zone(
      String name, String primary, String primaryStatus, String dr, String drStatus) {
    return new Zone(
        json(
            """
            {"metadata": {"namespace": "dr-%1$s"},
             "spec": {"primary": {"name": "%2$s"}, "dr": {"name": "%4$s"}},
             "status": {"sites": [
               {"name": "%2$s", "verdict": "%3$s", "witnesses": ["API unreachable"]},
               {"name": "%4$s", "verdict": "%5$s", "witnesses": ["API unreachable"]}]}}
            """
                .formatted(name, primary, primaryStatus, dr, drStatus)));
  }

  public static Zone reporting(Zone zone, Finding... findings) {
    ObjectNode status =
        zone.object().json().withObject("/status").put("reportedAt", zone.readAt().toString());
    Stream.of(findings).map(ResourceJson::write).forEach(status.putArray("findings")::add);
    return zone;
  }

  /** An emergency failover that has not ended. */
  public static JsonNode failover(String group, String message) {
    return json(
        """
        {"metadata": {"namespace": "staging", "name": "%1$s-1"},
         "spec": {"protectionGroup": "%1$s", "failoverType": "emergency"},
         "status": {"message": "%2$s", "targetCluster": "cluster2"}}
        """
            .formatted(group, message));
  }

  static Site site(Role role, String name) {
    return new Site(
        role,
        name,
        () -> {
          throw connectionFailure(name);
        });
  }

  private static Failure connectionFailure(String name) {
    return new Failure(Failure.Kind.UNREACHABLE, name + " is unreachable");
  }

  public static JsonNode json(String text) {
    try {
      return ResourceJson.mapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private ClusterReplies() {}
}
