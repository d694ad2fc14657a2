package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.VmSelector;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import io.siterecovery.pgctl.connection.Site;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One ProtectionGroup object: the original, a copy of it, or the alias it was created from. */
public record StoredGroup(Site site, ResourceKind kind, Group group) {

  /** The generation of the alias from which this object last received its spec. */
  private static final String FOLLOWS_GENERATION = ApiGroups.PREFIX + "follows-generation";

  /** GitOps tools, by the prefix of the labels or annotations that they set. */
  private static final Map<String, String> MANAGERS =
      Map.of(
          "argocd.argoproj.io/", "Argo CD",
          "kustomize.toolkit.fluxcd.io/", "Flux",
          "meta.helm.sh/", "Helm");

  /** Empty if the cluster has no such object. */
  static Optional<StoredGroup> read(Site site, ResourceKind kind, String namespace, String name) {
    return site.api()
        .find(ApiServer.path(kind, namespace, name))
        .map(found -> new StoredGroup(site, kind, new Group(site.name(), found)));
  }

  public JsonNode metadata() {
    return group.resource().path("metadata");
  }

  public String uid() {
    return metadata().path("uid").asText();
  }

  public String path() {
    return ApiServer.path(kind, group.namespace(), group.name());
  }

  /** Empty if it is not set. */
  public String annotation(String key) {
    return metadata().path("annotations").path(key).asText();
  }

  boolean isOriginal() {
    return annotation(ApiGroups.COPY_OF).isEmpty();
  }

  boolean isCopyOfQuorumObject() {
    return !isOriginal() && annotation(ApiGroups.COPIED_FROM).startsWith("quorum/");
  }

  /** False for an object in {@code dr-<d>}, whose VMs are on other clusters. */
  public boolean isWithItsVms() {
    return vmNamespace().equals(group.namespace());
  }

  String vmNamespace() {
    return group.spec().virtualMachines().stream()
        .findFirst()
        .map(ProtectionGroupSpec.Member::namespace)
        .or(() -> Optional.ofNullable(group.spec().selector()).map(VmSelector::namespace))
        .orElse(group.namespace());
  }

  /** The {@code dr.linstor.io} object that this one was created from. */
  public Optional<StoredGroup> alias() {
    String uid = annotation(ApiGroups.ALIAS_OF);
    return uid.isEmpty()
        ? Optional.empty()
        : read(site, ResourceKind.ALIAS_PROTECTION_GROUP, group.namespace(), group.name())
            .filter(alias -> alias.uid().equals(uid));
  }

  /** The GitOps tool that would undo a change. */
  Optional<String> manager() {
    JsonNode metadata = alias().orElse(this).metadata();
    return Stream.of("labels", "annotations")
        .flatMap(field -> metadata.path(field).propertyStream())
        .map(mark -> mark.getKey().replaceFirst("/.*", "/"))
        .flatMap(prefix -> Stream.ofNullable(MANAGERS.get(prefix)))
        .findFirst();
  }

  /**
   * Changes the spec of this object and of its alias.
   *
   * @param change is applied again after a conflict, so it must be idempotent
   */
  public void edit(Consumer<ObjectNode> change) {
    alias().ifPresent(alias -> alias.write(object -> editAlias(object, change)));
    write(object -> change.accept(object.withObject("/spec")));
  }

  /** A changed alias overwrites this object's whole spec, so it first takes over later edits. */
  private void editAlias(ObjectNode alias, Consumer<ObjectNode> change) {
    if (alias.at("/metadata/generation").asText().equals(annotation(FOLLOWS_GENERATION))) {
      alias.set("spec", group.resource().path("spec").deepCopy());
    }
    change.accept(alias.withObject("/spec"));
  }

  private void write(Consumer<ObjectNode> change) {
    ObjectEdits.edit(
        site.api(),
        path(),
        latest -> {
          if (!latest.at("/metadata/uid").asText().equals(uid())) {
            throw new Failure(
                Failure.Kind.CONFLICT,
                "group %s was re-created on %s in the meantime. Run the command again"
                    .formatted(group.id(), site.name()));
          }
          new StoredGroup(site, kind, new Group(site.name(), latest)).requireIdle();
          change.accept(latest);
        },
        _ -> false);
  }

  /** A failover works with the members that the group had when it started. */
  public void requireIdle() {
    if (group.isInFailover() || group.reason(Group.READY).equals("InOperation")) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "a failover of group %s is in progress. Wait until it has finished: pgctl get failovers -A"
              .formatted(group.id()));
    }
  }
}
