package io.siterecovery.pgctl.deployment.verify;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.UserRequests;
import io.siterecovery.pgctl.resource.Zone;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One run of {@code pgctl deployment verify}: where its objects are, and how they are recognized.
 * Its requests are all created in {@code dr-<deployment>}, where a tenant administrator may delete
 * them again.
 *
 * @param namespace of the VM
 * @param name of the PVC, the VM and the group
 */
record VerifyRun(
    Zone zone,
    ApiServer quorum,
    ApiServer primary,
    ApiServer dr,
    Settings settings,
    String namespace,
    String name) {

  /** Holds the run's name. */
  static final String LABEL = ApiGroups.PREFIX + "verify";

  static final String NAMESPACE_LABEL = ApiGroups.PREFIX + "verify-namespace";

  private static final int SUFFIX_LENGTH = 6;

  /** The letters of Kubernetes' own suffixes, which spell no words. */
  private static final String SUFFIX_LETTERS = "bcdfghjklmnpqrstvwxz2456789";

  static String newName() {
    StringBuilder name = new StringBuilder(ApiGroups.VERIFY_PREFIX);
    new SecureRandom()
        .ints(SUFFIX_LENGTH, 0, SUFFIX_LETTERS.length())
        .forEach(index -> name.append(SUFFIX_LETTERS.charAt(index)));
    return name.toString();
  }

  /** The run that an object belongs to, if it is one that a run may delete. */
  static Optional<String> nameOf(JsonNode metadata) {
    String object = metadata.path("name").asText();
    int length = ApiGroups.VERIFY_PREFIX.length() + SUFFIX_LENGTH;
    if (!object.startsWith(ApiGroups.VERIFY_PREFIX) || object.length() < length) {
      return Optional.empty();
    }
    // The DRBD Operator creates the replica's PVC without our labels, and never deletes it.
    return Optional.of(object.substring(0, length))
        .filter(run ->
            metadata.path("labels").path(LABEL).asText().equals(run)
                || object.equals(run + "-backing"));
  }

  VerifyRun named(String other) {
    return new VerifyRun(zone, quorum, primary, dr, settings, namespace, other);
  }

  boolean usesOperator() {
    return zone.usesOperator();
  }

  List<ApiServer> sites() {
    return List.of(primary, dr);
  }

  Map<String, String> labels() {
    return Map.of(LABEL, name, NAMESPACE_LABEL, namespace);
  }

  /** The path of one of the run's objects on the quorum cluster. */
  String path(ResourceKind kind, String object) {
    return ApiServer.path(kind, zone.namespace(), object);
  }

  Group group() {
    return new Group(quorum.name(), quorum.get(path(ResourceKind.PROTECTION_GROUP, name)));
  }

  Optional<GroupOwnershipSpec> ownership() {
    return quorum
        .find(path(ResourceKind.GROUP_OWNERSHIP, namespace + "." + name))
        .map(found -> LenientRecords.spec(found, GroupOwnershipSpec.class));
  }

  /** Creates an object on the quorum cluster, and returns its path. */
  String request(ResourceKind kind, String object, JsonNode spec) {
    Map<String, String> timeouts =
        kind.equals(ResourceKind.FAILOVER) ? UserRequests.timeouts(settings) : Map.of();
    ObjectNode manifest = UserRequests.manifest(kind, zone.namespace(), object, timeouts, spec);
    labels().forEach(manifest.withObject("/metadata/labels")::put);
    UserRequests.create(quorum, kind, manifest);
    return path(kind, object);
  }

  /** Requests a planned failover to the site with this role, and returns its path. */
  String failOver(Site.Role target) {
    var request =
        new FailoverRequest(target.value(), false, false, false, false, "pgctl deployment verify");
    return request(
        ResourceKind.FAILOVER,
        UserRequests.generateName(name, "to-" + target.value()),
        ResourceJson.write(request.spec(new GroupName(namespace, name), true)));
  }
}
